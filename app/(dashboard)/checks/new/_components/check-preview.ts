import type { CustomCheck } from '@/common/monitoring/custom-check';

export type Thresholds = Pick<CustomCheck, 'direction' | 'warning' | 'critical'>;

/** The state that a value would have; undefined while the thresholds are empty or not numbers. */
export function previewState(
  value: number,
  { direction, warning, critical }: Thresholds,
): 'ok' | 'warning' | 'critical' | 'unknown' | undefined {
  const limits = [warning, critical].filter((limit) => limit !== null);
  if (limits.length === 0 || !limits.every(Number.isFinite)) return undefined;
  if (Number.isNaN(value)) return 'unknown';
  const sign = direction === 'above' ? 1 : -1;
  const isBeyond = (limit: number | null) => limit !== null && sign * value > sign * limit;
  if (isBeyond(critical)) return 'critical';
  return isBeyond(warning) ? 'warning' : 'ok';
}

/** `1 firing, 2 pending`. An alert is pending until its condition has held long enough. */
export function ruleAlertsText(alerts: readonly { readonly state: string }[]): string {
  const count = (wanted: string) => alerts.filter(({ state }) => state === wanted).length;
  const pending = count('pending');
  return `${count('firing')} firing${pending === 0 ? '' : `, ${pending} pending`}`;
}
