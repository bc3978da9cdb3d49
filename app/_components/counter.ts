import type { CheckCounts } from '@/common/base/check-counts';
import { PROBLEM_STATES, sumOfCounts } from '@/common/base/check-counts';
import { formatCount } from '@/common/base/format';
import type { StatusKind } from './ui/status';

export interface Counter {
  readonly failing: number;

  readonly total: number;
  /** Undefined if there is nothing to count. Zero is OK only if there are results behind it. */
  readonly kind: StatusKind | undefined;
  /** `2 critical, 1 warning` */
  readonly text: string;
}

/** How every counter and badge presents a set of states. */
export function counterOf(counts: CheckCounts): Counter {
  const states = PROBLEM_STATES.filter((state) => counts[state] > 0);
  const failing = sumOfCounts(counts, PROBLEM_STATES);
  const named = counts.pending > 0 ? [...states, 'pending' as const] : states;
  return {
    failing,
    total: sumOfCounts(counts),
    kind: states[0] ?? (['ok', 'pending'] as const).find((state) => counts[state] > 0),
    text: named.map((state) => `${formatCount(counts[state])} ${state}`).join(', '),
  };
}
