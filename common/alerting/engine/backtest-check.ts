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

/** Results of the past that were all alike, or would have been. */
export interface BacktestRun {
  readonly state: ResultState;
  /** A separate condition of recovery did not hold. */
  readonly holds: boolean;
  readonly firstMs: number;
  /** Of the last result, which may be the first. */
  readonly lastMs: number;
}

export interface BacktestCheck {
  /** The check on one node. */
  readonly subject: AlertSubject;
  readonly policy: CheckPolicy;
  /** Between two results. */
  readonly intervalMs: number;
}

/**
 * Each change of a check, by the same steps as in earnest. Where there are no results nothing was
 * known, and it stands as it stood.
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
  // After so many results that are alike, further ones change nothing.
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
  /** The worst that it came to. */
  readonly severity: Severity;
  readonly startMs: number;
  /** Null when it lasts still. */
  readonly endMs: number | null;
}

/** From not well until well again. @param conditions of one subject, oldest first */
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

/** The same, had each problem had to last so much longer until it counts. */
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
