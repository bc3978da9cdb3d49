import type { Condition } from '../alert';
import type { AlertRoute } from '../alert-route';
import { isCollectorCause } from './cause';
import { failedCollectorOf, LOST_RESULTS_MS } from './lost-results';
import type { Subject } from './open-incident';
import { dueMsOf, type Recipient } from './routing';

/** Node failures are not confirmed by repeated attempts, and one outage reaches nodes gradually. */
const NODE_WAIT_MS = 30_000;
/** Keeps a deliberately short group wait short for nodes too. */
const NODE_WAIT_FACTOR = 3;

function nodeWaitMs({ gatherMs }: AlertRoute): number {
  return Math.min(NODE_WAIT_MS, NODE_WAIT_FACTOR * gatherMs);
}

/** The group wait of a new problem. */
export function groupWaitMs({ kind, isAgentStopped }: Condition, route: AlertRoute): number {
  return Math.max(route.gatherMs, kind === 'node' && !isAgentStopped ? nodeWaitMs(route) : 0);
}

/**
 * When a new problem enters a recipient's group wait.
 * @returns Infinity while the channel already knows about the collector that causes it
 */
export function notifiableMs(subject: Subject, recipient: Recipient, nowMs: number): number {
  const { condition, changedMs, incident } = subject;
  const stepMs = dueMsOf(recipient, incident?.waitingMs ?? nowMs);
  // Each agent gets its own time to start again, so that a rolling restart sends nothing.
  if (condition.isAgentStopped) return Math.max(stepMs, changedMs + nodeWaitMs(recipient.route));
  const isOfCollector =
    isCollectorCause(incident?.cause ?? '') && failedCollectorOf(condition) !== undefined;
  const log = isOfCollector ? incident?.ledgers.get(recipient.channelId) : undefined;
  if (log !== undefined && log.open > 0) return Number.POSITIVE_INFINITY;
  // After a collector recovers, its checks need time to run again.
  const isCatchingUp = log !== undefined && condition.severity === 'unknown';
  if (!recipient.isForLostResults && !isCatchingUp) return stepMs;
  return Math.max(stepMs, Math.max(changedMs, log?.lastMs ?? 0) + LOST_RESULTS_MS);
}
