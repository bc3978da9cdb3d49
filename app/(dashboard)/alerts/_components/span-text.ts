/**
 * `Sun 22 Nov 02:00–04:00`, `Sun 22 Nov 23:00 – Mon 23 Nov 01:00`. Defaults to the browser's time
 * zone.
 */
export function spanText(startMs: number, endMs: number, timeZone?: string): string {
  const { day, time } = formatsOf(timeZone);
  const isOneDay = day.format(startMs) === day.format(endMs);
  const start = momentText(startMs, timeZone);
  return isOneDay ? `${start}–${time.format(endMs)}` : `${start} – ${momentText(endMs, timeZone)}`;
}

/** `Sun 22 Nov 02:00` */
export function momentText(atMs: number, timeZone?: string): string {
  const { day, time } = formatsOf(timeZone);
  return `${day.format(atMs).replace(',', '')} ${time.format(atMs)}`;
}

interface Formats {
  readonly day: Intl.DateTimeFormat;
  readonly time: Intl.DateTimeFormat;
}

/** Cached, because creating a formatter costs 50 times as much as using it. */
const known = new Map<string | undefined, Formats>();

function formatsOf(timeZone: string | undefined): Formats {
  const made = known.get(timeZone);
  if (made !== undefined) return made;
  const zone = timeZone === undefined ? {} : { timeZone };
  const formats = {
    day: new Intl.DateTimeFormat('en-GB', {
      weekday: 'short',
      day: 'numeric',
      month: 'short',
      ...zone,
    }),
    time: new Intl.DateTimeFormat('en-GB', {
      hour: '2-digit',
      minute: '2-digit',
      hourCycle: 'h23',
      ...zone,
    }),
  };
  known.set(timeZone, formats);
  return formats;
}
