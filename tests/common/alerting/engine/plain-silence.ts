import type { Condition } from '@/common/alerting/alert';
import { alertMatcher } from '@/common/alerting/alert-matcher';
import type { Silence } from '@/common/alerting/silence';
import { HOUR, MINUTE, silenceOf } from './fleet';
import type { SilenceTimes } from './story';

const DAY = 24 * HOUR;

/** The 2026 DST transitions in Paris, in local time. */
const SUMMER = [Date.UTC(2026, 2, 29, 3), Date.UTC(2026, 9, 25, 3)] as const;

const OVER = [
  { matcher: {}, holds: () => true },
  { matcher: { nodeIds: ['n1'] }, holds: ({ nodeId }: Condition) => nodeId === 'n1' },
  { matcher: { checks: ['linux.*'] }, holds: ({ check }: Condition) => check !== null },
  { matcher: { group: 'db' }, holds: ({ groups }: Condition) => groups.includes('db') },
] as const;

/** A silence and a simple, independent reference model of it. */
export interface PlainSilence {
  silence: Silence;
  readonly holds: (condition: Condition, nowMs: number) => boolean;
}

export function plainSilence(
  over: number,
  times: SilenceTimes,
  id: string,
  nowMs: number,
): PlainSilence {
  const { matcher, holds } = OVER[over] ?? OVER[0];
  const made = (edit: Parameters<typeof silenceOf>[0]) =>
    silenceOf({ id, matcher: alertMatcher.parse(matcher), startsMs: nowMs, ...edit });
  if (times === 'an-hour' || times === 'until-well') {
    const endsWhenWell = times === 'until-well';
    const durationMs = endsWhenWell ? 2 * DAY : HOUR;
    return {
      silence: made({ endsWhenWell, durationMs }),
      holds: (condition, atMs) => atMs >= nowMs && atMs < nowMs + durationMs && holds(condition),
    };
  }
  const isDaily = times === 'daily-0230';
  const timeOfDayMs = isDaily ? 2.5 * HOUR : 1.5 * HOUR;
  const durationMs = isDaily ? HOUR : 3 * HOUR;
  const tomorrow = Math.floor(nowMs / DAY) + 1;
  // A recurring silence cannot start in the DST gap.
  const firstDay = isLeftOut(tomorrow * DAY + timeOfDayMs) ? tomorrow + 1 : tomorrow;
  const rule = isDaily ? 'FREQ=DAILY' : 'FREQ=WEEKLY;BYDAY=SU';
  return {
    silence: made({
      startsMs: parisMs(firstDay * DAY + timeOfDayMs),
      durationMs,
      recurrence: { rule, timeZone: 'Europe/Paris' },
    }),
    holds: (condition, atMs) => {
      const today = Math.floor(atMs / DAY);
      return [today - 1, today, today + 1].some((day) => {
        const startMs = parisMs(day * DAY + timeOfDayMs);
        const isItsDay = isDaily || new Date(day * DAY).getUTCDay() === 0;
        const isOn = isItsDay && day >= firstDay && startMs <= atMs && atMs < startMs + durationMs;
        return isOn && holds(condition);
      });
    },
  };
}

/** Whether Paris time is between 02:30 and 14:30. */
export function isParisDay(atMs: number): boolean {
  const today = Math.floor(atMs / DAY) * DAY;
  return atMs >= parisMs(today + 2.5 * HOUR) && atMs < parisMs(today + 14.5 * HOUR);
}

/** Whether this Paris time falls in the 2026 DST gap. */
function isLeftOut(wallMs: number): boolean {
  return wallMs >= SUMMER[0] - HOUR && wallMs < SUMMER[0];
}

/** The instant of this Paris time in 2026; the first one if it is ambiguous. */
function parisMs(wallMs: number): number {
  const isSummer = wallMs >= SUMMER[0] && wallMs < SUMMER[1];
  return wallMs - (isSummer ? 120 : 60) * MINUTE;
}
