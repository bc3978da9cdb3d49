import { isProblem } from '@/common/base/check-state';
import { CHECK_OUTPUT_LENGTH, type CheckResult } from '@/common/monitoring/check';
import {
  afterResult,
  type CheckLifecycle,
  type CheckStep,
  type Instant,
} from '@/common/monitoring/check-lifecycle';
import type { CompiledCheck } from './compiled-check';
import type { TrackedItem } from './item-registry';

const PROBLEMS_NAMED = 10;
const HEALTHY_NAMED = 3;

/**
 * Sets a check to the worst state of its items, which have already waited for their attempts.
 * @param items worst first
 */
export function afterItems(
  { life, check }: { readonly life: CheckLifecycle; readonly check: CompiledCheck },
  items: readonly TrackedItem[],
  { perfdata, durationMs }: Pick<CheckResult, 'perfdata' | 'durationMs'>,
  at: Instant,
): CheckStep {
  const worst = items[0]?.life.state ?? 'ok';
  const state = worst === 'pending' || worst === 'stale' ? 'ok' : worst;
  const soft = items.find((item) => item.life.soft !== null)?.life.soft ?? null;
  const output = outputOf(items, check).slice(0, CHECK_OUTPUT_LENGTH);
  const result = { state, output, perfdata, durationMs, holds: false };
  if (life.state === 'pending' && worst === 'pending')
    return { life: { ...life, soft, last: { ...result, atMs: at.wallMs } }, events: [] };
  const step = afterResult(
    life,
    result,
    { ...check.policy, attempts: 1, forMs: 0, delay: null },
    at,
  );
  return { ...step, life: { ...step.life, soft: state === 'ok' ? soft : null } };
}

function outputOf(items: readonly TrackedItem[], check: CompiledCheck): string {
  const joined = (some: readonly TrackedItem[]) =>
    some.map(({ life }) => life.last?.output).join('; ');
  const failing = items.filter(({ life }) => isProblem(life.state) || life.soft !== null);
  const more = failing.length - PROBLEMS_NAMED;
  if (more > 0) return `${joined(failing.slice(0, PROBLEMS_NAMED))}; and ${more} more`;
  if (failing.length > 0) return joined(failing);
  if (check.items?.whenMissing === 'ok') return 'no problems found';
  if (items.length === 0) return 'nothing to check';
  return items.length > HEALTHY_NAMED ? `all ${items.length} items are OK` : joined(items);
}
