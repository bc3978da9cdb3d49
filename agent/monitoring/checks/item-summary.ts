import { isProblem } from '@/common/base/check-state';
import { CHECK_OUTPUT_LENGTH, type CheckResult } from '@/common/monitoring/check';
import {
  afterPending,
  afterResult,
  type CheckLifecycle,
  type CheckStep,
  type Instant,
} from '@/common/monitoring/check-lifecycle';
import type { CompiledCheck } from './compiled-check';
import type { TrackedItem } from './item-registry';

const PROBLEMS_NAMED = 10;
const OTHERS_NAMED = 3;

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
  // A new item whose failure is not yet confirmed leaves an OK check as it is.
  if (worst === 'pending' && (life.state === 'pending' || items.some(isWaiting)))
    return afterPending({ ...life, soft }, result, at);
  const step = afterResult(
    life,
    result,
    { ...check.policy, attempts: 1, forMs: 0, delay: null },
    at,
  );
  return { ...step, life: { ...step.life, soft: state === 'ok' ? soft : null } };
}

function isWaiting({ life }: TrackedItem): boolean {
  return life.state === 'pending' && life.soft === null;
}

function outputOf(items: readonly TrackedItem[], check: CompiledCheck): string {
  const joined = (some: readonly TrackedItem[]) =>
    some.map(({ life }) => life.last?.output).join('; ');
  const failing = items.filter(({ life }) => isProblem(life.state) || life.soft !== null);
  const [named, most] =
    failing.length > 0 ? [failing, PROBLEMS_NAMED] : [items.filter(isWaiting), OTHERS_NAMED];
  const more = named.length - most;
  if (more > 0) return `${joined(named.slice(0, most))}; and ${more} more`;
  if (named.length > 0) return joined(named);
  if (check.items?.whenMissing === 'ok') return 'no problems found';
  if (items.length === 0) return 'nothing to check';
  return items.length > OTHERS_NAMED ? `all ${items.length} items are OK` : joined(items);
}
