import { type Condition, isOtherVariant, isWorse, type Severity } from '../alert';

/** What a channel knows about an incident. Only differences from this are sent. */
export interface NotifiedIncident {
  readonly channelId: string;
  readonly incidentId: string;
  /** Number of notifications sent. */
  readonly messages: number;
  readonly lastMs: number;
  /** Who had acknowledged the incident as of the last notification; null if unacknowledged. */
  readonly takenBy: string | null;
  /** By subject key; `ok` after the recovery was sent. */
  readonly subjects: Readonly<Record<string, NotifiedSubject>>;
  /** The channel rejected an agent's notification, or has accepted none of the server's. */
  readonly isUndelivered?: boolean;
}

export interface NotifiedSubject {
  readonly severity: Severity | 'ok';
  readonly isFlapping: boolean;
  readonly isMissing?: boolean;
  readonly variant?: string;
  /** For a channel that rings: whether this subject is a reason to. */
  readonly isRinging?: boolean;
  /** Another message, which opened or ended it, may have been the last to arrive. */
  readonly isUnconfirmed?: boolean;
  /** The time of the last message about this subject. Earlier versions omit it. */
  readonly notifiedMs?: number;
}

export function notifiedAs(condition: Condition, notifiedMs: number): NotifiedSubject {
  const { severity, isFlapping, isMissing, variant } = condition;
  const traits = { ...(isMissing && { isMissing }), ...(variant && { variant }) };
  return { severity, isFlapping, ...traits, notifiedMs };
}

/** Changes the time of a subject's last message, if it has one. */
export function withAdjustedTime(
  subject: NotifiedSubject,
  adjust: (notifiedMs: number) => number,
): NotifiedSubject {
  const { notifiedMs } = subject;
  return notifiedMs === undefined ? subject : { ...subject, notifiedMs: adjust(notifiedMs) };
}

/** Marks the subjects that are failing in only one of two logs. They keep their state in `notified`. */
export function withUnconfirmed(
  notified: NotifiedIncident,
  other: NotifiedIncident,
): NotifiedIncident {
  const subjects = { ...notified.subjects };
  const notifiedMs = Math.max(notified.lastMs, other.lastMs);
  for (const [key, { severity }] of Object.entries(other.subjects)) {
    const own = subjects[key] ?? { severity: 'ok', isFlapping: false };
    if ((own.severity === 'ok') !== (severity === 'ok'))
      subjects[key] = { ...own, isUnconfirmed: true, notifiedMs };
  }
  return { ...notified, subjects };
}

/** Whether a condition is new or worse to a channel that was last notified of `from`. */
export function isNewFailure(condition: Condition, from: NotifiedSubject | undefined): boolean {
  if (condition.severity === 'ok') return false;
  if (from === undefined || isWorse(condition.severity, from.severity)) return true;
  return (condition.isMissing === true && !from.isMissing) || isOtherVariant(condition, from);
}

/** A channel's recent sends, for its hourly limit. */
export interface NotifiedChannel {
  readonly channelId: string;
  /** Send times, oldest first. They cover at least the last hour. */
  readonly sentMs: readonly number[];
}
