import type { Clock } from '@/common/base/clock';
import type { CollectorState } from '@/common/fleet/collector';
import type { CheckResult } from '@/common/monitoring/check';
import type { CheckEntry } from './check-entry';
import type { ItemRun } from './run-items';

/** Enough time for every working collector to run, twice for rates. */
const WARM_UP_MS = 60_000;

export type CollectorStateOf = (name: string) => CollectorState | undefined;

/**
 * The period after startup in which collectors have no data. Restored states are kept meanwhile, so
 * that a restart neither resolves nor raises a problem. It lasts longer for the checks of a collector
 * whose first run ends late, as on a starved host.
 */
export class WarmUp {
  readonly #clock: Clock;
  readonly #stateOf: CollectorStateOf;
  readonly #endMs: number;
  readonly #runs = new Map<string, { readonly count: number; readonly firstMs: number }>();

  constructor(clock: Clock, stateOf: CollectorStateOf = () => undefined) {
    this.#stateOf = stateOf;
    this.#clock = clock;
    this.#endMs = clock.nowMs() + WARM_UP_MS;
  }

  collectorRan(name: string): void {
    const { count = 0, firstMs = this.#clock.nowMs() } = this.#runs.get(name) ?? {};
    this.#runs.set(name, { count: count + 1, firstMs });
  }

  /** Whether any data that the check reads is still pending. */
  lacksData(entry: CheckEntry): boolean {
    // With no state to keep, waiting would only count a check as pending that does not apply.
    if (entry.life.state === 'pending' && entry.life.last === null && !entry.expectsItems)
      return false;
    const hasResult = entry.life.hasWorked || !entry.isSettled;
    if (hasResult && this.#hasPendingCollector(entry)) return true;
    return (this.#holds(entry) && this.#fewestRuns(entry) === 0) || this.awaitsRates(entry);
  }

  /** Whether a restored problem could be resolved only because a first collector run has no rates. */
  awaitsRates(entry: CheckEntry): boolean {
    const {
      items,
      condition,
      definition: { source },
    } = entry.check;
    if (!this.#holds(entry) || items !== null || entry.life.problem === null) return false;
    const ignoresMissing = source.kind === 'evaluated' && !source.unknownIfMissing;
    return (ignoresMissing || condition !== null) && this.#fewestRuns(entry) === 1;
  }

  remainingMs({ check }: CheckEntry): number {
    const ends = [...check.collectors].map(
      (name) => (this.#runs.get(name)?.firstMs ?? Number.NEGATIVE_INFINITY) + WARM_UP_MS,
    );
    return Math.max(0, Math.max(this.#endMs, ...ends) - this.#clock.nowMs());
  }

  /** Whether a result only reflects pending data. */
  isNothing(entry: CheckEntry, found: CheckResult | ItemRun): boolean {
    const isEvaluated = entry.check.definition.source.kind === 'evaluated';
    if (!this.#holds(entry))
      return !('outcomes' in found) && found.state === 'unknown' && this.#isEarly(entry);
    if (!('outcomes' in found))
      return found.state === 'unknown' && (isEvaluated || entry.check.items !== null);
    return (
      isEvaluated &&
      found.outcomes.some(
        (one) =>
          one.is === 'present' &&
          one.result.state === 'unknown' &&
          entry.items.find(one.name)?.life.state !== 'unknown',
      )
    );
  }

  /** Whether a check without a state has run before one of its collectors. */
  #isEarly(entry: CheckEntry): boolean {
    if (entry.life.state !== 'pending' || this.remainingMs(entry) === 0) return false;
    return this.#hasPendingCollector(entry);
  }

  #hasPendingCollector({ check }: CheckEntry): boolean {
    return [...check.collectors].some((name) => this.#stateOf(name) === 'pending');
  }

  #fewestRuns({ check }: CheckEntry): number {
    return Math.min(...[...check.collectors].map((name) => this.#runs.get(name)?.count ?? 0));
  }

  #holds(entry: CheckEntry): boolean {
    return !entry.isSettled && this.remainingMs(entry) > 0;
  }
}
