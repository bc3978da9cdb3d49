import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import { DAY_MS, MINUTE_MS } from '@/common/base/duration';
import { CHECK_OUTPUT_LENGTH, type CheckResult, checkResult } from '@/common/monitoring/check';
import type { CheckLifecycle } from '@/common/monitoring/check-lifecycle';
import { resultCodes } from '@/common/monitoring/check-traits';
import type { CheckEntry } from './check-entry';
import type { ItemOutcome } from './item-registry';
import type { ItemRun } from './run-items';
import type { CollectorStateOf } from './warm-up';

/** The collector whose fact `synchronized` vouches for the clock. */
export const CLOCK_COLLECTOR = 'clock_sync';

const STEP_MS_MIN = MINUTE_MS;
/** After this long, a stepped clock is accepted without evidence. */
const DOUBT_MS_MAX = DAY_MS;
const NOTE = '; the clock was set back, so a recovery cannot be confirmed yet';
/** The key of a check without items. */
const WHOLE = '';

/** The hold on disk. It uses only the wall clock, because a reboot resets the monotonic one. */
export const storedClockStep = z.object({
  /** The time of the write, without a step that was not yet detected. */
  wallMs: z.number(),
  /** How far the clock is behind the accepted time; negative if it is ahead. */
  behindMs: z.number(),
  sinceStepMs: z.number().min(0),
  /** By check: its items, and the results to repeat. */
  held: z.record(z.string(), z.array(z.tuple([z.string(), checkResult.extend(resultCodes.shape)]))),
});

export type StoredClockStep = z.output<typeof storedClockStep>;

interface ClockStepHoldDeps {
  readonly clock: Clock;
  readonly entries: () => Iterable<CheckEntry>;
  readonly collectorState: CollectorStateOf | undefined;
  readonly isSynchronized: () => boolean;
}

/**
 * Keeps problems open that may only seem to end because the wall clock was set back, such as an old
 * queue or an expiring certificate. Any check may depend on the clock, so this covers all of them.
 * A problem that is found again after the step does not depend on it, and can end as usual.
 */
export class ClockStepHold {
  readonly #deps: ClockStepHoldDeps;
  /** The wall clock minus the monotonic one. */
  #offsetMs: number;
  #acceptedOffsetMs: number;
  /** Data from before this monotonic time may be based on a wrong clock. */
  #changedNowMs = Number.NEGATIVE_INFINITY;
  /** When the last run of each collector began. */
  readonly #begunNowMs = new Map<string, number>();
  /** The results to repeat, by check and item. */
  readonly #held = new Map<string, Map<string, CheckResult>>();

  constructor(deps: ClockStepHoldDeps, stored?: StoredClockStep) {
    const [wallMs, nowMs] = [deps.clock.wallMs(), deps.clock.nowMs()];
    this.#deps = deps;
    // If the clock shows an earlier time than at the last write, the first look detects a step.
    this.#offsetMs = Math.max(wallMs, stored?.wallMs ?? wallMs) - nowMs;
    this.#acceptedOffsetMs = this.#offsetMs + (stored?.behindMs ?? 0);
    if (stored === undefined) return;
    const downtimeMs = Math.max(0, wallMs - stored.wallMs);
    this.#changedNowMs = nowMs - downtimeMs - stored.sinceStepMs;
    for (const [id, held] of Object.entries(stored.held)) this.#held.set(id, new Map(held));
  }

  /** Saved with the check states. A step needs no write, because an older record reveals it too. */
  get stored(): StoredClockStep {
    const nowMs = this.#deps.clock.nowMs();
    return {
      wallMs: nowMs + this.#offsetMs,
      behindMs: this.#acceptedOffsetMs - this.#offsetMs,
      sinceStepMs: Math.min(nowMs - this.#changedNowMs, DOUBT_MS_MAX),
      held: Object.fromEntries([...this.#held].map(([id, held]) => [id, [...held]])),
    };
  }

  /** Forgets the problems of checks that were removed. */
  keepOnly(isLoaded: (id: string) => boolean): void {
    for (const id of this.#held.keys()) if (!isLoaded(id)) this.#held.delete(id);
  }

  /** Detects a step. Call it regularly, once the checks are loaded. */
  look(): void {
    const { clock, entries } = this.#deps;
    const nowMs = clock.nowMs();
    const stepMs = clock.wallMs() - nowMs - this.#offsetMs;
    if (Math.abs(stepMs) >= STEP_MS_MIN) {
      this.#offsetMs += stepMs;
      this.#changedNowMs = nowMs;
      if (stepMs < 0 && this.#isBehind) for (const entry of entries()) this.#hold(entry);
    }
    const behindMs = this.#acceptedOffsetMs - this.#offsetMs;
    // Once the clock has caught up, every age is at least what it was before the step.
    const doubtMs = behindMs > 0 ? Math.min(behindMs, DOUBT_MS_MAX) : DOUBT_MS_MAX;
    if (behindMs === 0 || nowMs - this.#changedNowMs < doubtMs) return;
    this.#acceptedOffsetMs = this.#offsetMs;
    this.#changedNowMs = nowMs;
  }

  collectorRan(name: string, durationMs = 0): void {
    const { clock, collectorState, isSynchronized } = this.#deps;
    this.look();
    this.#begunNowMs.set(name, clock.nowMs() - durationMs);
    if (name !== CLOCK_COLLECTOR || this.#acceptedOffsetMs === this.#offsetMs) return;
    if (collectorState?.(name) === 'ok' && this.#isCurrent(name) && isSynchronized())
      this.#acceptedOffsetMs = this.#offsetMs;
  }

  /** Whether the check has a problem that must not end now. */
  holds(entry: CheckEntry): boolean {
    return this.#heldOf(entry) !== undefined;
  }

  /** Replaces each recovery that the step may explain with the last result before the step. */
  review(entry: CheckEntry, found: CheckResult | ItemRun): CheckResult | ItemRun {
    const held = this.#heldOf(entry);
    if (held === undefined) return found;
    const isCurrent = this.#hasCurrentData(entry);
    const repeated = (name: string, result?: CheckResult): CheckResult | undefined => {
      const before = held.get(name);
      if (result === undefined || result.state === 'ok') return before;
      if (isCurrent && ['critical', before?.state].includes(result.state)) held.delete(name);
      return undefined;
    };
    if (!('outcomes' in found)) {
      const result = repeated(WHOLE, found);
      return result ? { ...result, perfdata: found.perfdata } : found;
    }
    const reviewed = (outcome: ItemOutcome): ItemOutcome => {
      const { name } = outcome;
      if ('result' in outcome)
        return { ...outcome, result: repeated(name, outcome.result) ?? outcome.result };
      const result = outcome.is === 'ended' ? repeated(name) : undefined;
      return result ? { is: 'absent', name, result } : outcome;
    };
    return { ...found, outcomes: found.outcomes.map(reviewed) };
  }

  get #isBehind(): boolean {
    return this.#acceptedOffsetMs - this.#offsetMs >= STEP_MS_MIN;
  }

  #hold({ check, items, life }: CheckEntry): void {
    if (check.definition.source.kind === 'passive') return;
    const held = this.#held.get(check.id) ?? new Map<string, CheckResult>();
    for (const one of check.items ? items.all() : [{ name: WHOLE, life }]) {
      const result = resultToRepeat(one.life);
      if (result !== undefined && !held.has(one.name)) held.set(one.name, result);
    }
    if (held.size > 0) this.#held.set(check.id, held);
  }

  #heldOf(entry: CheckEntry): Map<string, CheckResult> | undefined {
    this.look();
    const held = this.#held.get(entry.check.id);
    if (held === undefined) return undefined;
    // An operator may have forgotten an item or disabled the check.
    for (const name of held.keys()) {
      const life = name === WHOLE ? entry.life : entry.items.find(name)?.life;
      if (life === undefined || life.state === 'pending') held.delete(name);
    }
    if (held.size > 0 && (this.#isBehind || !this.#hasCurrentData(entry))) return held;
    this.#held.delete(entry.check.id);
    return undefined;
  }

  #hasCurrentData({ check }: CheckEntry): boolean {
    const { collectorState } = this.#deps;
    return [...check.collectors].every(
      (name) => collectorState?.(name) !== 'ok' || this.#isCurrent(name),
    );
  }

  #isCurrent(collector: string): boolean {
    return (this.#begunNowMs.get(collector) ?? Number.NEGATIVE_INFINITY) >= this.#changedNowMs;
  }
}

/** A failed collector says nothing about an age, but an unknown result of the check itself may. */
function resultToRepeat({ state, problem, last }: CheckLifecycle): CheckResult | undefined {
  const isOwnDoubt = state === 'unknown' && last?.failedCollector === undefined;
  if (last === null || (problem === null && !isOwnDoubt)) return undefined;
  const { atMs: _atMs, failedCollector: _collector, ...result } = last;
  const output = `${last.output.slice(0, CHECK_OUTPUT_LENGTH - NOTE.length)}${NOTE}`;
  return { ...result, state: problem ?? 'unknown', output };
}
