import type { Condition } from '../alert';
import type { AlertRoute } from '../alert-route';
import { declaredTraits, failedCollectorOf } from '../condition-meaning';
import type { CoveredAlert } from './alert-settings';
import { isCollectorCause } from './cause';
import { lostResultsMsOf } from './lost-results';
import type { Subject } from './open-incident';
import { dueMsOf, type Recipient, type Routing } from './routing';
import { catchUpMsOf, covers } from './symptoms';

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
 * @returns Infinity while the channel already knows about its fault
 */
export function notifiableMs(
  subject: Subject,
  recipient: Recipient,
  { routing: { covered }, nowMs }: { readonly routing: Routing; readonly nowMs: number },
): number {
  const { condition, changedMs, incident } = subject;
  const stepMs = Math.max(
    dueMsOf(recipient, incident?.waitingMs ?? nowMs),
    coveredUntilMs(subject, recipient),
    coveredElsewhereUntilMs(covered, condition, recipient),
  );
  // Each agent gets its own time to start again, so that a rolling restart sends nothing.
  if (condition.isAgentStopped) return Math.max(stepMs, changedMs + nodeWaitMs(recipient.route));
  const isOfCollector =
    isCollectorCause(incident?.cause ?? '') && failedCollectorOf(condition) !== undefined;
  const log = isOfCollector ? incident?.ledgers.get(recipient.channelId) : undefined;
  if (log !== undefined && log.open > 0) return Number.POSITIVE_INFINITY;
  // After a collector recovers, its checks need time to run again.
  const isCatchingUp = log !== undefined && condition.severity === 'unknown';
  if (!recipient.isForLostResults && !isCatchingUp) return stepMs;
  return Math.max(stepMs, Math.max(changedMs, log?.lastMs ?? 0) + lostResultsMsOf(condition));
}

/**
 * A comparison with the past confirms a departure after five minutes or more. If that follows the
 * other problem more closely than this, the departure came first, and is news of its own.
 */
const DELAYED_LAG_MS_MIN = 120_000;
/** Only its timing links a departure to its cause, so a long alert must not hide it for good. */
const DELAYED_COVER_MS = 7_200_000;

function predates(symptom: Subject, { condition, changedMs }: Subject): boolean {
  if (!declaredTraits(symptom.condition).isDelayed || declaredTraits(condition).isDelayed)
    return false;
  return condition.severity !== 'ok' && symptom.changedMs < changedMs + DELAYED_LAG_MS_MIN;
}

/** A symptom is not news while the channel knows its fault, or until it has had time to end too. */
function coveredUntilMs(subject: Subject, { channelId }: Recipient): number {
  const { condition, incident } = subject;
  const log = incident?.ledgers.get(channelId);
  const { isDelayed } = declaredTraits(condition);
  const times = (incident?.symptomsLike(condition) ?? []).map((other) => {
    if (predates(subject, other)) return 0;
    const { key } = other.condition;
    // A comparison with the past may confirm a departure just after its cause has recovered.
    const hasEnded = isDelayed && other.condition.severity === 'ok' && log?.subjects.has(key);
    const severity = hasEnded ? other.worst : log?.openOf(key)?.severity;
    if (severity === undefined || !covers({ ...other.condition, severity }, condition)) return 0;
    if (other.condition.severity === 'ok') return other.changedMs + catchUpMsOf(condition);
    return isDelayed ? subject.changedMs + DELAYED_COVER_MS : Number.POSITIVE_INFINITY;
  });
  return Math.max(0, ...times);
}

function coveredElsewhereUntilMs(
  covered: CoveredAlert | undefined,
  { key }: Condition,
  { channelId }: Recipient,
): number {
  if (covered?.key !== key || !covered.channelIds.includes(channelId)) return 0;
  return covered.untilMs ?? Number.POSITIVE_INFINITY;
}
