import type { CheckState } from '../base/check-state';
import type { RuleStatus } from '../metrics/rules/rule-status';
import { byWorst } from './alert';
import { severityOf } from './severity-label';

/** The worst severity that a rule fires with. A rule that cannot be evaluated is never OK. */
export function metricRuleState({
  alerts,
  health,
}: Pick<RuleStatus, 'alerts' | 'health'>): CheckState {
  const [worst] = alerts
    .filter(({ state }) => state === 'firing')
    .map(({ labels }) => severityOf(labels.severity ?? ''))
    .sort(byWorst);
  return worst ?? ({ ok: 'ok', err: 'unknown', unknown: 'pending' } as const)[health];
}
