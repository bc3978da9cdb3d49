import type { ResultState } from '@/common/base/check-state';
import { FLAP_RESULTS } from '@/common/monitoring/check-flapping';
import {
  afterResult,
  type CheckPolicy,
  newCheckLifecycle,
} from '@/common/monitoring/check-lifecycle';
import {
  type AlertSubject,
  type Condition,
  isWorse,
  type Severity,
  severityOfCheck,
} from '../alert';

/** A run of identical historical or simulated results. */
export interface BacktestRun {
  readonly state: ResultState;
  /** True if a separate recovery condition was not met. */
  readonly holds: boolean;
  readonly firstMs: number;
  /** Time of the last result, which may also be the first. */
  readonly lastMs: number;
}

export interface BacktestCheck {
  /** The check on one node. */
  readonly subject: AlertSubject;
  readonly policy: CheckPolicy;
  /** Interval between results. */
  readonly intervalMs: number;
}

/**
 * Replays state changes with the production logic. The state is unchanged across gaps.
 * @param runs oldest first
 */
export function replay(
  runs: readonly BacktestRun[],
  { subject, policy, intervalMs }: BacktestCheck,
): readonly Condition[] {
  const firstMs = runs[0]?.firstMs ?? 0;
  let life = newCheckLifecycle({ nowMs: firstMs, wallMs: firstMs });
  let lastMs = firstMs;
  const conditions: Condition[] = [];
  // After this long, further identical results have no effect.
  const enoughMs = Math.max(
    FLAP_RESULTS * intervalMs,
    policy.attempts * intervalMs,
    policy.forMs + intervalMs,
    (policy.delay?.maxMs ?? 0) + intervalMs,
  );
  for (const { state, holds, firstMs: runMs, lastMs: endMs } of runs) {
    if (runMs - lastMs > policy.staleAfterMs) life = { ...life, soft: null };
    lastMs = endMs;
    const result = { state, holds, output: '', perfdata: [], durationMs: 0 };
    for (let atMs = runMs; atMs <= Math.min(endMs, runMs + enoughMs); atMs += intervalMs) {
      life = afterResult(life, result, policy, { nowMs: atMs, wallMs: atMs }).life;
      const severity = severityOfCheck(life.state);
      const { isFlapping } = life;
      const before = conditions.at(-1) ?? { severity: 'ok', isFlapping: false };
      if (severity === before.severity && isFlapping === before.isFlapping) continue;
      conditions.push({ ...subject, severity, isFlapping, sinceMs: atMs, text: '' });
    }
  }
  return conditions;
}

export interface BacktestProblem {
  /** Peak severity. */
  readonly severity: Severity;
  readonly startMs: number;
  /** Null if ongoing. */
  readonly endMs: number | null;
}

/**
 * Extracts the periods from failure to recovery.
 * @param conditions one subject's conditions, oldest first
 */
export function problemsOf(conditions: readonly Condition[]): readonly BacktestProblem[] {
  const problems: BacktestProblem[] = [];
  let open: BacktestProblem | undefined;
  for (const { severity, sinceMs } of conditions) {
    if (severity === 'ok') {
      if (open !== undefined) problems.push({ ...open, endMs: sinceMs });
      open = undefined;
    } else if (open === undefined) open = { severity, startMs: sinceMs, endMs: null };
    else if (isWorse(severity, open.severity)) open = { ...open, severity };
  }
  return open === undefined ? problems : [...problems, open];
}

/** Simulates a longer minimum problem duration. */
export function delayed(
  conditions: readonly Condition[],
  byMs: number,
  endMs: number,
): readonly Condition[] {
  if (byMs <= 0) return conditions;
  const problems = problemsOf(conditions);
  const counted = problems.filter((one) => (one.endMs ?? endMs) - one.startMs >= byMs);
  return conditions.flatMap((condition) => {
    const { sinceMs, severity } = condition;
    const problem = counted.find(({ startMs, endMs: overMs }) => {
      return startMs <= sinceMs && sinceMs <= (overMs ?? endMs);
    });
    if (problem === undefined) return [];
    if (severity === 'ok') return [condition];
    return [{ ...condition, sinceMs: Math.max(sinceMs, problem.startMs + byMs) }];
  });
}
