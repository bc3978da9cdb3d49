import type { SilencePreview } from '@/common/alerting/silence-view';
import { formatPlural } from '@/common/base/format';
import { isTimeZone, spanText } from './span-text';

/** `Holds back 2 problems of now, on 3 nodes:`; one that begins later holds back nothing yet. */
export function effectText(
  { nodes, conditionsTotal, windows }: SilencePreview,
  nowMs: number,
): string {
  const where = formatPlural(nodes, 'node');
  if (conditionsTotal === 0) return `Matches no current problems. Applies to ${where}.`;
  const problems = `${formatPlural(conditionsTotal, 'problem')} currently firing on ${where}:`;
  const holdsNow = windows.some(({ startMs }) => startMs <= nowMs);
  return holdsNow ? `Suppresses ${problems}` : `Starts later; matches ${problems}`;
}

/**
 * `Holds Thu 24 Dec 02:00–04:00; Fri 25 Dec 02:00–04:00 …, by the clocks of Europe/Paris`
 * @param timeZone of one that comes again; else the reader's own clocks count
 */
export function windowText({ windows }: SilencePreview, timeZone: string | undefined): string {
  if (windows.length === 0) return 'This silence would never be active.';
  // A partly typed time zone may be invalid.
  const zone = timeZone !== undefined && isTimeZone(timeZone) ? timeZone : undefined;
  const spans = windows.map(({ startMs, endMs }) => spanText(startMs, endMs, zone)).join('; ');
  const more = windows.length > 1 ? ' …' : '';
  return `Active ${spans}${more}${zone === undefined ? '' : ` (${zone})`}`;
}
