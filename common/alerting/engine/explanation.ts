import type { Condition } from '../alert';
import { isCollectorCause } from './cause';
import type { DueTimes } from './channel-queue';
import { isNewFailure } from './notified';
import type { Subject } from './open-incident';
import type { Recipient, Routing } from './routing';
import type { Suppression, Withheld } from './suppression';
import { notifiableMs } from './waits';

/** An open problem and its notification status. */
export interface OpenProblem {
  readonly condition: Condition;
  /** Null while hidden by a failed node or relay. It joins an incident once visible. */
  readonly incidentId: string | null;
  /** Channels already notified. */
  readonly notifiedChannelIds: readonly string[];
  /** Why notifications are suppressed; null if they are not. */
  readonly hold: Suppression | null;
}

interface Reasons {
  readonly routing: Routing;
  readonly holdOf: (subject: Subject) => Suppression | null;
  /** When the channel's next notification is due; undefined if it is up to date. */
  readonly dueMsOf: (channelId: string, incidentId: string) => DueTimes | undefined;
  readonly nowMs: number;
}

export function explain(subject: Subject, reasons: Reasons): OpenProblem {
  const { condition, incident } = subject;
  const notified = [...(incident?.ledgers.values() ?? [])].filter((ledger) =>
    ledger.openOf(condition.key),
  );
  return {
    condition,
    incidentId: incident?.id ?? null,
    notifiedChannelIds: notified.map(({ channelId }) => channelId),
    hold: reasons.holdOf(subject) ?? unsentReason(subject, reasons),
  };
}

function unsentReason(subject: Subject, reasons: Reasons): Suppression | null {
  const { condition } = subject;
  const { routing } = reasons;
  const seats = routing.recipientsOf(condition, condition.severity);
  if (seats.length === 0) {
    if (condition.neverWorked) return { by: isOfFailingCollector(subject) ? 'collector' : 'setup' };
    if (routing.missingChannels) return { by: 'no-route', channels: routing.missingChannels };
    if (routing.routesOf(condition, condition.severity).length > 0) return { by: 'no-channel' };
    return { by: routing.hasLater(condition, condition.severity) ? 'other-hours' : 'no-route' };
  }
  return waitReason(seats.flatMap((seat) => waitOf(subject, seat, reasons) ?? []));
}

/** A check that has never had a result is no set-up task while its collector has an outage. */
function isOfFailingCollector({ incident }: Subject): boolean {
  if (incident === null || !isCollectorCause(incident.cause)) return false;
  return [...incident.subjects.values()].some(
    ({ condition }) => condition.severity !== 'ok' && !condition.neverWorked,
  );
}

interface Wait {
  readonly untilMs: number;
  /** Set if the hourly limit determines the time. */
  readonly withheld?: Withheld;
}

function waitReason(waits: readonly Wait[]): Suppression | null {
  if (waits.length === 0) return null;
  const untilMs = Math.min(...waits.map((wait) => wait.untilMs));
  if (!Number.isFinite(untilMs)) return { by: 'collector' };
  const withheld = waits.flatMap((wait) => wait.withheld ?? []);
  return { by: 'gathering', untilMs, ...(withheld.length > 0 && { withheld }) };
}

/** How long a recipient waits for a new problem, or for a worsened one that its limit withholds. */
function waitOf(subject: Subject, seat: Recipient, reasons: Reasons): Wait | undefined {
  const { condition, incident } = subject;
  const { routing, dueMsOf, nowMs } = reasons;
  const { channelId } = seat;
  const notified = incident?.ledgers.get(channelId)?.openOf(condition.key);
  if (!isNewFailure(condition, notified)) return undefined;
  const stepMs = notified === undefined ? notifiableMs(subject, seat, reasons) : 0;
  const { dueMs = 0, releaseMs = 0 } = dueMsOf(channelId, incident?.id ?? '') ?? {};
  const hourlyMax = routing.termsOf(channelId)?.hourlyMax;
  if (hourlyMax !== undefined && stepMs <= nowMs && releaseMs > Math.max(dueMs, nowMs)) {
    return { untilMs: releaseMs, withheld: { channelId, hourlyMax, untilMs: releaseMs } };
  }
  return notified === undefined ? { untilMs: Math.max(stepMs, dueMs) } : undefined;
}
