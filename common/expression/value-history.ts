import type { Tolerance } from '@/common/base/baseline/baseline-state';
import type { Verdict } from '@/common/base/baseline/observe';
import type { Missing } from './values';

export interface Comparison {
  readonly name: string;
  readonly value: number;
  readonly tolerance: Tolerance;
  /** The value of a new item before it was listed; null if unknown. */
  readonly initial: number | null;
  readonly isReady: boolean;
}

/** The past values of one check or item. A comparison changes nothing, so it can be repeated. */
export interface ValueHistory {
  compare(comparison: Comparison): Verdict | Missing;
}
