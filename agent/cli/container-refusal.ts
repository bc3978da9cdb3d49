import { INSTALL_ON_HOST, unavailableInContainer } from '@/agent/platform/container';
import { HOST_PERMISSIONS, UPGRADE_KEYS } from '@/common/fleet/host-permissions';

/** Commands that change the host or the agent's installation. */
const HOST_COMMAND = /^(?:agent (?:service|dns)-\w+|patch (?:refresh|apply|return)|deploy)$/;

interface CommandInput {
  readonly options: Readonly<Record<string, unknown>>;
  readonly arguments: Readonly<Record<string, unknown>>;
}

/** Why an agent in a container does not run a command; `undefined` if it does. */
export function containerRefusal(path: string, input: CommandInput): string | undefined {
  if (HOST_COMMAND.test(path)) return unavailableInContainer(`"opsbro ${path}"`);
  if (path === 'agent uninstall')
    return 'An agent in a container cannot uninstall itself. Remove its container and volume, then remove its node in the dashboard.';
  if (path === 'agent upgrade')
    return 'An agent in a container cannot upgrade itself. Run "docker compose run --rm agent download", or replace its opsbro image, then restart it.';
  if (path === 'agent start' && input.options.daemon === true)
    return 'An agent in a container must run in the foreground. Omit --daemon.';
  if (path === 'agent allow' && input.options.revoke !== true && grantsChanges(input))
    return `An agent in a container supports only the logs permission. ${INSTALL_ON_HOST}`;
  return undefined;
}

function grantsChanges({ options, arguments: { permissions } }: CommandInput): boolean {
  const { logs: _logs, ...others } = HOST_PERMISSIONS;
  return Object.entries({ ...others, upgrades: { lists: [UPGRADE_KEYS] } }).some(
    ([name, { lists }]) =>
      (Array.isArray(permissions) && permissions.includes(name)) ||
      lists.some(({ option }) => options[option] !== undefined),
  );
}
