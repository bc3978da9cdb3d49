import type { Condition } from '../alert';
import type { Subject } from './open-incident';
import type { Routing } from './routing';
import type { Suppression } from './suppression';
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
  readonly dueMsOf: (channelId: string, incidentId: string) => number | undefined;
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
  const dues = seats
    .filter(({ channelId }) => !incident?.ledgers.get(channelId)?.openOf(condition.key))
    .map((seat) => {
      const stepMs = notifiableMs(subject, seat, nowMs);
      return Math.max(stepMs, dueMsOf(seat.channelId, incident?.id ?? '') ?? 0);
    });
  if (dues.length === 0) return null;
  const untilMs = Math.min(...dues);
  return Number.isFinite(untilMs) ? { by: 'gathering', untilMs } : { by: 'collector' };
}
