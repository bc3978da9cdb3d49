import { RECURRENCE_PRESETS } from '@/common/alerting/engine/recurrence-presets';
import type { SilenceEdit } from '@/common/alerting/silence';
import { readTime } from '@/common/base/read-time';
import { requireTimeZone, timeZoneWarnings } from '@/common/base/time-zone';
import { UsageError } from './usage-error';

export interface SilenceTimes {
  /** Undefined to start immediately. */
  readonly startsMs: number | undefined;
  readonly recurrence: SilenceEdit['recurrence'];
}

interface TimeOptions {
  /** `2027-01-03 22:00` */
  readonly from: string | undefined;
  /** `weekly`, or a rule of RFC 5545. */
  readonly repeat: string | undefined;
  /** The time zone of `from` and `repeat`. */
  readonly timeZone: string;
}

/**
 * A silence's start and recurrence. The server validates the recurrence rule.
 * @throws {UsageError} for an invalid time; {AppError} INVALID for an unknown time zone
 */
export function silenceTimes({
  from,
  repeat,
  timeZone,
}: TimeOptions): SilenceTimes & { readonly warnings: readonly string[] } {
  requireTimeZone(timeZone);
  const usual: Readonly<Record<string, string>> = RECURRENCE_PRESETS;
  const rule = repeat === undefined ? undefined : (usual[repeat.toLowerCase()] ?? repeat);
  const start =
    from === undefined ? undefined : readTime(from, timeZone, rule ? 'refuse' : 'shift');
  if (start?.problem !== undefined) throw new UsageError(`--from: ${start.problem}.`);
  return {
    startsMs: start?.atMs,
    recurrence: rule === undefined ? null : { rule, timeZone },
    warnings:
      start === undefined
        ? []
        : [...timeZoneWarnings(timeZone), ...(start.warning ? [`--from: ${start.warning}.`] : [])],
  };
}
