import { z } from 'zod';
import { moment } from '@/common/base/moment';
import { alertMatcher } from './alert-matcher';

const YEAR_MS = 31_622_400_000;
const line = z.string().trim().max(512);

/**
 * An RFC 5545 recurrence in an IANA time zone. It keeps its local time across daylight saving
 * changes.
 */
const recurrence = z.strictObject({
  /** `FREQ=WEEKLY;BYDAY=SU` */
  rule: z.string().min(1).max(256),
  timeZone: z.string().min(1).max(64),
});

/**
 * Suppresses notifications for a period. History continues, and remaining problems are notified at
 * the end. `maintenance` marks planned work.
 */
export const silenceEdit = z.strictObject({
  kind: z.enum(['silence', 'maintenance']).default('silence'),
  matcher: alertMatcher,
  reason: line.min(1),
  /** A link to a ticket, or empty. */
  ticket: z.union([z.literal(''), z.url({ protocol: /^https?$/ }).max(2_048)]).default(''),
  startsMs: moment,
  durationMs: z.number().int().min(60_000).max(YEAR_MS),
  recurrence: recurrence.nullable().default(null),
  /** Expire once all suppressed alerts resolve. Not for recurring silences. */
  endsWhenWell: z.boolean().default(false),
});

export type SilenceEdit = z.infer<typeof silenceEdit>;

export interface Silence extends SilenceEdit {
  readonly id: string;
  readonly createdBy: string;
  readonly createdMs: number;
  /** When it was expired manually; otherwise null. */
  readonly endedMs: number | null;
}

/** A recurring silence's duration before it was changed. */
export const formerDuration = z.object({
  /** Applies to occurrences that began before this time. */
  untilMs: moment,
  durationMs: z.number().int().min(0),
});

export type FormerDuration = z.infer<typeof formerDuration>;

/** An acknowledgement stops escalation and limits reminders to one a week. */
export const acknowledgement = z.strictObject({
  by: z.string().min(1).max(128),
  atMs: moment,
  comment: line,
  /** Null for as long as the incident is open. */
  untilMs: moment.nullable(),
  /** Keep the acknowledgement when the incident worsens or gains subjects. */
  isSticky: z.boolean(),
});

export type Acknowledgement = z.infer<typeof acknowledgement>;
