import type { Condition } from '../alert';
import type { DueTimes } from './channel-queue';
import { isNewFailure } from './notified';
import type { Subject } from './open-incident';
import type { Routing } from './routing';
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

function unsentReason(subject: Subject, { routing, dueMsOf, nowMs }: Reasons): Suppression | null {
  const { condition, incident } = subject;
  const seats = routing.recipientsOf(condition, condition.severity);
  if (seats.length === 0) {
    if (condition.neverWorked) return { by: 'setup' };
    if (routing.routesOf(condition, condition.severity).length > 0) return { by: 'no-channel' };
    return { by: routing.hasLater(condition, condition.severity) ? 'other-hours' : 'no-route' };
  }
  const dues: number[] = [];
  const withheld = new Map<string, Withheld>();
  for (const seat of seats) {
    const { channelId } = seat;
    const notified = incident?.ledgers.get(channelId)?.openOf(condition.key);
    if (!isNewFailure(condition, notified)) continue;
    const stepMs = notified === undefined ? notifiableMs(subject, seat, nowMs) : 0;
    const { dueMs = 0, releaseMs = 0 } = dueMsOf(channelId, incident?.id ?? '') ?? {};
    const hourlyMax = routing.termsOf(channelId)?.hourlyMax;
    if (hourlyMax !== undefined && stepMs <= nowMs && releaseMs > Math.max(dueMs, nowMs)) {
      withheld.set(channelId, { channelId, hourlyMax, untilMs: releaseMs });
      dues.push(releaseMs);
    } else if (notified === undefined) dues.push(Math.max(stepMs, dueMs));
  }
  if (dues.length === 0) return null;
  const untilMs = Math.min(...dues);
  if (!Number.isFinite(untilMs)) return { by: 'collector' };
  return {
    by: 'gathering',
    untilMs,
    ...(withheld.size > 0 && { withheld: [...withheld.values()] }),
  };
}
