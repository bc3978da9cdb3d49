import { spanOf, type TimeRange } from '../chart/time-range';

/**
 * Builds a permalink, converting a relative time range to the absolute range now shown.
 * @param path includes the query string
 * @param time chart range; null if the page has no charts
 */
export function pageLink(
  origin: string,
  path: string,
  time: TimeRange | null,
  nowMs: number,
): string {
  const link = new URL(path, origin);
  if (time !== null) {
    const { fromMs, toMs } = spanOf(time, nowMs);
    link.searchParams.delete('range');
    link.searchParams.set('from', String(Math.round(fromMs)));
    link.searchParams.set('to', String(Math.round(toMs)));
  }
  return link.href.replace(/\?$/, '');
}
