import { RECURRENCE_PRESETS } from '@/common/alerting/engine/recurrence-presets';
import type { SilenceEdit } from '@/common/alerting/silence';
import { isSkippedWallTime, momentOf } from '@/common/base/zoned-time';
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

const MOMENT = /^(\d{4}-\d{2}-\d{2})[ T](\d{2}:\d{2})$/;

/**
 * A silence's start and recurrence. The server validates the recurrence rule.
 * @throws {UsageError} for an invalid time; {AppError} INVALID for an unknown time zone
 */
export function silenceTimes({ from, repeat, timeZone }: TimeOptions): SilenceTimes {
  const usual: Readonly<Record<string, string>> = RECURRENCE_PRESETS;
  const rule = repeat === undefined ? undefined : (usual[repeat.toLowerCase()] ?? repeat);
  return {
    startsMs: from === undefined ? undefined : parseMoment(from, timeZone, rule !== undefined),
    recurrence: rule === undefined ? null : { rule, timeZone },
  };
}

function parseMoment(text: string, timeZone: string, comesAgain: boolean): number {
  const [, day, time] = MOMENT.exec(text.trim()) ?? [];
  const wallMs = Date.parse(`${day}T${time}Z`);
  if (Number.isNaN(wallMs)) {
    throw new UsageError(`--from: expected a date and a time such as "2027-01-03 22:00".`);
  }
  if (comesAgain && isSkippedWallTime(wallMs, timeZone)) {
    throw new UsageError(
      `--from: ${time} on ${day} does not exist in ${timeZone} because of a clock change. Choose another start day.`,
    );
  }
  return momentOf(wallMs, timeZone);
}
