import { isProblem, type ResultState } from '@/common/base/check-state';
import { STARVED_COLLECTORS } from '@/common/fleet/collector';
import { CHECK_OUTPUT_LENGTH, type CheckEvent, type CheckResult } from './check';
import { type CheckDelay, nextTransition, type ResultTransition } from './check-delay';
import { changePercent, FLAP_RESULTS } from './check-flapping';
import type { CheckStatus, SoftStatus } from './check-status';

/** Rules for turning results into a confirmed state. */
export interface CheckPolicy {
  /** Consecutive failures needed to confirm a problem; 1 is immediate. */
  readonly attempts: number;
  /** Minimum failure duration, in addition to `attempts`. */
  readonly forMs: number;
  /** Replaces `attempts` and `forMs`, and also applies to recoveries; null for none. */
  readonly delay: CheckDelay | null;
  /** Time without a result before the check is stale; Infinity if no results are expected. */
  readonly staleAfterMs: number;
  readonly flapHighPercent: number;
  readonly flapLowPercent: number;
}

/** Both clocks at one moment. */
export interface Instant {
  /** Monotonic time for measuring, so that clock jumps cause no state changes. */
  readonly nowMs: number;
  /** For display. */
  readonly wallMs: number;
}

/** A check's state between results. */
export interface CheckLifecycle extends Pick<CheckStatus, 'state' | 'sinceMs' | 'isFlapping'> {
  /** Unconfirmed failures or, with a delay, unconfirmed recoveries. */
  readonly soft: SoftState | null;
  /** Null for a check without a delay. */
  readonly turn: ResultTransition | null;
  /** The problem that persists until a separate recovery condition is met. */
  readonly problem: 'warning' | 'critical' | null;
  /** Confirmed results and recoveries, oldest first. */
  readonly recent: readonly ResultState[];
  readonly last: (CheckResult & { readonly atMs: number }) | null;
  /** It has had a result other than unknown. */
  readonly hasWorked: boolean;
}

export interface SoftState extends SoftStatus {
  /** Monotonic time of the first of these results. */
  readonly sinceNowMs: number;
}

/** A check's next state and the resulting events. */
export interface CheckStep {
  readonly life: CheckLifecycle;
  readonly events: readonly CheckEvent[];
}

export function newCheckLifecycle({ wallMs }: Instant): CheckLifecycle {
  return {
    state: 'pending',
    sinceMs: wallMs,
    soft: null,
    turn: null,
    problem: null,
    isFlapping: false,
    recent: [],
    last: null,
    hasWorked: false,
  };
}

/**
 * Applies a result. Recoveries, changes between problem states and results that end staleness take
 * effect immediately. New problems wait for `attempts` and `forMs`. With a delay, every change from
 * a known state waits for it.
 */
export function afterResult(
  life: CheckLifecycle,
  result: CheckResult,
  policy: CheckPolicy,
  at: Instant,
): CheckStep {
  const found = effectiveState(life, result);
  const last = { ...result, atMs: at.wallMs };
  const hasWorked = life.hasWorked || found !== 'unknown';
  const turn = policy.delay && nextTransition(life.turn, found, policy.delay, at.nowMs);
  const soft = turn === null ? untilEnough(life, found, policy, at) : untilDue(life, turn, at);
  if (soft === null) return confirmed({ ...life, turn, last, hasWorked }, found, policy, at);
  const { state, attempt } = soft;
  const event = { kind: 'attempt', state, attempt, ...submitted(result, at) } as const;
  return { life: { ...life, turn, soft, last, hasWorked }, events: [event] };
}

/** @returns the soft state; null if the result is confirmed */
function untilEnough(
  life: CheckLifecycle,
  found: ResultState,
  policy: CheckPolicy,
  at: Instant,
): SoftState | null {
  if (found === 'ok' || isProblem(life.state)) return null;
  const soft = nextAttempt(life.soft, found, at);
  const isEnough = soft.attempt >= policy.attempts && at.nowMs - soft.sinceNowMs >= policy.forMs;
  return isEnough ? null : soft;
}

/** @returns the soft state of a check with a delay; null if the result is confirmed */
function untilDue(
  { state, soft }: CheckLifecycle,
  turn: ResultTransition,
  at: Instant,
): SoftState | null {
  const isChanged = state === 'stale' || (state === 'pending' && turn.state === 'ok');
  if (isChanged || turn.state === state || at.nowMs >= turn.countsNowMs) return null;
  return nextAttempt(soft?.state === turn.state ? soft : null, turn.state, at);
}

/** @param silentMs since the last result or the start of the wait */
export function afterStale(
  life: CheckLifecycle,
  silentMs: number,
  policy: CheckPolicy,
  at: Instant,
): CheckStep {
  if (life.state === 'stale' || silentMs <= policy.staleAfterMs) return { life, events: [] };
  const output = 'no result within the expected time; the last result is stale';
  const event: CheckEvent = {
    kind: 'state',
    from: life.state,
    to: 'stale',
    atMs: at.wallMs,
    output,
  };
  return {
    life: { ...life, state: 'stale', sinceMs: at.wallMs, soft: null },
    events: [event],
  };
}

/**
 * Ends a check that was removed or no longer applies. An open problem emits an event, since
 * consumers may be waiting for it to end.
 */
export function afterEnd(life: CheckLifecycle, reason: string, at: Instant): CheckStep {
  const about = { atMs: at.wallMs, output: `no longer checked: ${reason}` };
  const events: CheckEvent[] = [];
  if (life.isFlapping) events.push({ kind: 'flapping-ended', changePercent: 0, ...about });
  if (life.state !== 'pending') {
    events.push({ kind: 'state', from: life.state, to: 'pending', ...about });
  }
  return { life: { ...newCheckLifecycle(at), hasWorked: life.hasWorked }, events };
}

/** Applies a run without a verdict. It must not be used to end a problem that may persist. */
export function afterPending(life: CheckLifecycle, result: CheckResult, at: Instant): CheckStep {
  const next = { ...life, problem: null, last: { ...result, atMs: at.wallMs } };
  if (life.state === 'pending') return { life: next, events: [] };
  const about = {
    atMs: at.wallMs,
    output: `pending: ${result.output}`.slice(0, CHECK_OUTPUT_LENGTH),
  };
  return {
    life: { ...next, state: 'pending', sinceMs: at.wallMs },
    events: [{ kind: 'state', from: life.state, to: 'pending', ...about }],
  };
}

/** Whether a problem is a set-up task rather than a failure. */
export function neverWorked({ state, hasWorked }: CheckLifecycle): boolean {
  return isProblem(state) && !hasWorked;
}

/** An OK result keeps the problem state until the recovery condition is met. */
function effectiveState({ problem }: CheckLifecycle, { state, holds }: CheckResult): ResultState {
  return state === 'ok' && holds && problem !== null ? problem : state;
}

function nextAttempt(soft: SoftState | null, state: ResultState, { nowMs }: Instant): SoftState {
  if (soft === null) return { state, attempt: 1, sinceNowMs: nowMs };
  return { state, attempt: soft.attempt + 1, sinceNowMs: soft.sinceNowMs };
}

function confirmed(
  life: CheckLifecycle,
  found: ResultState,
  policy: CheckPolicy,
  at: Instant,
): CheckStep {
  const events: CheckEvent[] = [];
  const about = submitted(life.last, at);
  if (found !== life.state) events.push({ kind: 'state', from: life.state, to: found, ...about });
  // A starved agent loses results on and off, which says nothing about the check's subject.
  const isStarved = found === 'unknown' && life.last?.failedCollector === STARVED_COLLECTORS;
  const recent = isStarved ? life.recent : [...life.recent, found].slice(-FLAP_RESULTS);
  const percent = changePercent(recent);
  const isFlapping = flapsAt(percent, life.isFlapping, policy);
  if (isFlapping !== life.isFlapping) {
    const kind = isFlapping ? 'flapping-started' : 'flapping-ended';
    events.push({ kind, changePercent: percent, ...about });
  }
  const sinceMs = found === life.state ? life.sinceMs : at.wallMs;
  const problem = problemAfter(life.problem, found);
  return {
    life: { ...life, state: found, sinceMs, soft: null, problem, recent, isFlapping },
    events,
  };
}

/** An unknown result neither starts nor ends a problem. */
function problemAfter(
  problem: CheckLifecycle['problem'],
  found: ResultState,
): CheckLifecycle['problem'] {
  if (found === 'ok') return null;
  return found === 'unknown' ? problem : found;
}

/** Uses two thresholds for hysteresis. */
function flapsAt(percent: number, wasFlapping: boolean, policy: CheckPolicy): boolean {
  if (percent >= policy.flapHighPercent) return true;
  return wasFlapping && percent > policy.flapLowPercent;
}

function submitted(result: { readonly output: string } | null, { wallMs }: Instant) {
  return { atMs: wallMs, output: result?.output ?? '' };
}
