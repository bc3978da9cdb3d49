import type { SilencePreview } from '@/common/alerting/silence-view';
import { formatPlural } from '@/common/base/format';
import { isKnownTimeZone, localTimeZone } from '@/common/base/time-zone';
import { spanText } from './span-text';

/**
 * Summarises the current problems that a silence suppresses. A future silence suppresses none yet.
 */
export function effectText(
  { nodes, monitors, metricRules, conditionsTotal, windows }: SilencePreview,
  nowMs: number,
): string {
  const covered = Object.entries({ node: nodes, monitor: monitors, 'metric rule': metricRules })
    .filter(([, count]) => count > 0)
    .map(([name, count]) => formatPlural(count, name));
  const scope = covered.length === 0 ? '' : `Applies to ${covered.join(', ')}. `;
  if (conditionsTotal === 0) return `${scope}Matches no current problems.`;
  const problems = `${formatPlural(conditionsTotal, 'current problem')}:`;
  const holdsNow = windows.some(({ startMs }) => startMs <= nowMs);
  return `${scope}${holdsNow ? 'Suppresses' : 'Starts later; matches'} ${problems}`;
}

/**
 * Lists a silence's windows, such as `Thu 24 Dec 02:00–04:00; Fri 25 Dec 02:00–04:00`.
 * @param timeZone zone of a recurring silence; defaults to the browser's
 */
export function windowText({ windows }: SilencePreview, timeZone: string | undefined): string {
  if (windows.length === 0) return 'This silence would never be active.';
  // A partly typed time zone may be invalid.
  const zone = timeZone !== undefined && isKnownTimeZone(timeZone) ? timeZone : localTimeZone();
  const spans = windows.map(({ startMs, endMs }) => spanText(startMs, endMs, zone)).join('; ');
  const more = windows.length > 1 ? ' …' : '';
  return `Active ${spans}${more} (${zone})`;
}
