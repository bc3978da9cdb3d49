import { z } from 'zod';
import { WEEKDAYS } from './engine/recurrence';

const timeOfDay = z
  .string()
  .regex(/^([01]\d|2[0-3]):[0-5]\d$/, 'expected a time from 00:00 to 23:59, such as 08:00');

/** A route's active days and hours in a time zone. */
export const routeHours = z.strictObject({
  /** Days on which the hours start; empty for every day. */
  weekdays: z.array(z.enum(WEEKDAYS)).max(WEEKDAYS.length).default([]),
  from: timeOfDay.default('00:00'),
  /** End time, exclusive. It is on the next day unless it is after `from`. */
  until: timeOfDay.default('00:00'),
  /** IANA time zone, such as `Europe/Paris`. Daylight saving time applies. */
  timeZone: z.string().trim().min(1).max(64),
});

export type RouteHours = z.infer<typeof routeHours>;

/** Display names, starting with Monday. */
export const WEEKDAY_NAMES = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'] as const;

/** `Mon–Fri 08:00–18:00 in Europe/Paris`, `Sat, Sun in UTC` */
export function hoursText({ weekdays, from, until, timeZone }: RouteHours): string {
  const days = WEEKDAYS.flatMap((day, place) => (weekdays.includes(day) ? [place] : []));
  const [first = 0, last = 0] = [days[0], days.at(-1)];
  const isRun = days.length > 2 && last - first === days.length - 1;
  const named = isRun
    ? `${WEEKDAY_NAMES[first]}–${WEEKDAY_NAMES[last]}`
    : days.map((day) => WEEKDAY_NAMES[day]).join(', ');
  const isWhole = days.length === 0 || days.length === WEEKDAYS.length;
  const hours = from === until && from === '00:00' ? '' : `${from}–${until}`;
  const times = [isWhole ? '' : named, hours].filter((part) => part !== '').join(' ');
  return `${times === '' ? 'always' : times} in ${timeZone}`;
}
