import { STARVED_COLLECTORS } from '@/common/fleet/collector';
import type { CheckResult } from '@/common/monitoring/check';
import type { CheckLifecycle } from '@/common/monitoring/check-lifecycle';
import type { CheckEntry } from './check-entry';
import type { ItemRun } from './run-items';

/**
 * Rules, queries and programs also time out while the agent gets too little CPU time. Names that
 * cause in the results that become unknown meanwhile, so that they join its one alert.
 */
export function withStarvation(
  { check, life, items }: CheckEntry,
  found: CheckResult | ItemRun,
): CheckResult | ItemRun {
  if (check.definition.source.kind === 'passive') return found;
  if (!('outcomes' in found)) return attributed(found, life);
  const outcomes = found.outcomes.map((outcome) =>
    'result' in outcome
      ? { ...outcome, result: attributed(outcome.result, items.find(outcome.name)?.life) }
      : outcome,
  );
  return { ...found, outcomes };
}

/** Starvation does not explain what was unknown before it, or has never had a result. */
function attributed(result: CheckResult, life: CheckLifecycle | undefined): CheckResult {
  const last = life?.last;
  if (result.state !== 'unknown' || result.failedCollector !== undefined || !last) return result;
  const isNew = last.state !== 'unknown' || last.failedCollector === STARVED_COLLECTORS;
  return isNew ? { ...result, failedCollector: STARVED_COLLECTORS } : result;
}
