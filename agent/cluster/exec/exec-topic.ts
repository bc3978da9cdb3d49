import { isContainerAgent, unavailableInContainer } from '@/agent/platform/container';

export const EXEC_TOPIC = 'exec';

/** The response of a node on which the module is not running. */
export const EXEC_DISABLED: string = isContainerAgent
  ? `${unavailableInContainer('Remote execution')} To read logs, run "opsbro agent allow logs" in its container and restart it.`
  : 'Remote execution and logs are not enabled on this node. Run "opsbro agent allow logs" or "opsbro agent allow commands" on the host.';

export const EXEC_DISABLED_CODE: string = isContainerAgent
  ? 'exec-disabled-in-container'
  : 'exec-disabled';
