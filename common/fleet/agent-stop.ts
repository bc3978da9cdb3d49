import type { SuspicionReport } from './member';

/** Ends the text of an `agent-stopped` event if the whole host is shutting down. */
export const HOST_SHUTDOWN = 'host shutdown';

export const AGENT_REFUSED_TEXT =
  'the agent is not running; its host was still reachable when it stopped';

/** Whether every peer that probed the member found its host up and the agent's port closed. */
export function isOnlyAgentDown(suspicions: readonly Pick<SuspicionReport, 'failure'>[]): boolean {
  const failures = new Set(suspicions.map(({ failure }) => failure));
  return failures.has('refused') && !failures.has('no-answer');
}
