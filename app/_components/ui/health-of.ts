import { PROBLEM_STATES } from '@/common/base/check-counts';
import type { NodeRow } from '@/common/fleet/node';
import { CHECK_STATUS } from './check-status';
import type { StatusKind } from './status';

export type HealthSigns = Pick<
  NodeRow,
  'checks' | 'serverAlert' | 'collectorsFailing' | 'collectorsUnconfigured'
>;

interface Health {
  readonly kind: StatusKind;
  readonly word: string;
  /** Where the user finds the reason. */
  readonly source: 'checks' | 'alerts' | 'collectors';
}

/** The health of a reporting node; undefined if it has neither checks nor problems. */
export function healthOf({
  checks,
  serverAlert,
  collectorsFailing,
  collectorsUnconfigured,
}: HealthSigns): Health | undefined {
  const worst = PROBLEM_STATES.find((state) => checks[state] > 0 || state === serverAlert);
  if (worst !== undefined)
    return { ...CHECK_STATUS[worst], source: checks[worst] > 0 ? 'checks' : 'alerts' };
  if (collectorsFailing > 0) {
    return collectorsUnconfigured >= collectorsFailing
      ? { kind: 'unknown', word: 'Needs set-up', source: 'collectors' }
      : { kind: 'warning', word: 'Collector failing', source: 'collectors' };
  }
  if (checks.ok > 0) return { kind: 'ok', word: 'Healthy', source: 'checks' };
  return checks.pending > 0 ? { ...CHECK_STATUS.pending, source: 'checks' } : undefined;
}
