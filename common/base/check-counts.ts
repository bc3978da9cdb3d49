import { CHECK_STATES, type CheckState, isProblem } from './check-state';
import { formatPlural } from './format';
import { HEALTH_STATES } from './health';

/** Worst first. The index is the stored rank. */
export const CHECK_STATES_BY_RANK: readonly CheckState[] = Object.keys(HEALTH_STATES).flatMap(
  (one) => CHECK_STATES.filter((state) => state === one),
);

/** States that need attention, worst first. */
export const PROBLEM_STATES: readonly CheckState[] = CHECK_STATES_BY_RANK.filter(isProblem);

/** Check counts by state. */
export type CheckCounts = Readonly<Record<CheckState, number>>;

export const NO_CHECKS: CheckCounts = countsOf([]);

export function rankOf(state: CheckState): number {
  return CHECK_STATES_BY_RANK.indexOf(state);
}

/** @param counts indexed by rank; missing entries are zero */
export function countsOf(counts: readonly number[]): CheckCounts {
  const entries = CHECK_STATES.map((state) => [state, counts[rankOf(state)] ?? 0]);
  return Object.fromEntries(entries) as CheckCounts;
}

export function sumOfCounts(
  counts: CheckCounts,
  states: readonly CheckState[] = CHECK_STATES,
): number {
  return states.reduce((sum, state) => sum + counts[state], 0);
}

/** `22 checks, 3 of them pending`. Until its first run, a check is pending even if it does not apply. */
export function checkCountText(total: number, pending: number): string {
  return formatPlural(total, 'check') + (pending > 0 ? `, ${pending} of them pending` : '');
}

/** A failing check, aggregated over reporting nodes. */
export interface CheckProblem {
  readonly check: string;
  /** The most severe state. */
  readonly state: CheckState;
  readonly nodes: number;
  /** The node that most recently reached that state. */
  readonly nodeId: string;
  readonly nodeName: string;
  readonly output: string;
  readonly sinceMs: number;
}
