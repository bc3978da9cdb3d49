import { expandFields, scheduleFields } from '@/common/base/crontab';
import { DAY_MS, MINUTE_MS } from '@/common/base/duration';

/**
 * Names the latest scheduled time. cron runs a job at a fixed hour once, even if a change of the
 * clock skips or repeats that hour, so its name is the local time. Other names are in UTC.
 * @param schedule one without a `scheduleError`, other than `@reboot`
 * @param offsetMs local time minus UTC
 */
export function cronPeriod(schedule: string, nowMs: number, offsetMs: number): string {
  const fields = scheduleFields(schedule);
  const [minutes = [], hours = [], days = [], months = [], weekdays = []] = expandFields(fields);
  const isAny = fields.map((field) => field.startsWith('*'));
  const isScheduled = (date: Date): boolean => {
    const matches = [days.includes(date.getUTCDate()), weekdays.includes(date.getUTCDay())];
    const isDay = isAny[2] || isAny[4] ? matches.every(Boolean) : matches.some(Boolean);
    return isDay && months.includes(date.getUTCMonth() + 1);
  };
  const timesMs = hours.flatMap((hour) =>
    minutes.map((minute) => (60 * hour + minute) * MINUTE_MS),
  );
  const textOf = (ms: number): string => new Date(ms).toISOString().slice(0, 16);
  const localMs = nowMs + offsetMs;
  for (let dayMs = localMs - (localMs % DAY_MS); ; dayMs -= DAY_MS) {
    const timeMs = timesMs.findLast((each) => dayMs + each <= localMs);
    if (timeMs === undefined || !isScheduled(new Date(dayMs))) continue;
    return isAny[0] || isAny[1] ? `${textOf(dayMs + timeMs - offsetMs)}Z` : textOf(dayMs + timeMs);
  }
}
