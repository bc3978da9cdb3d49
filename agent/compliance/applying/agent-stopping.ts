import type { PassDeps } from '../planning/pass-deps';

/** Ends a pass without a failure. Its change stays open, and the next agent continues it. */
export class AgentStopping extends Error {}

/** @throws {AgentStopping} */
export function requireRunning({ isStopped }: Pick<PassDeps, 'isStopped'>): void {
  if (isStopped()) throw new AgentStopping('the agent is stopping');
}
