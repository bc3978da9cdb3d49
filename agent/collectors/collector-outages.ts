import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import { STARVED_COLLECTORS } from '@/common/fleet/collector';
import { isServiceDown } from './collector-lifecycle';
import type { CollectorMemory } from './collector-memory';
import type { CollectorRunner } from './runner';
import { STARVATION_FIX, STARVATION_TEXT } from './starvation-watch';

export interface CollectorOutagesDeps {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly memory: CollectorMemory;
  readonly runner: Pick<
    CollectorRunner,
    'has' | 'hasCredentials' | 'isStarved' | 'report' | 'status' | 'tree'
  >;
}

const MEMORY_KEY = 'outages';
/** Starvation that has lasted this long ends only after as long without a timeout. */
const STARVATION_SETTLE_MS = 120_000;

/** The problem of a collector that has worked: empty after a recovery, null if it never had one. */
type Problem = string | null;

/** A failure differs from missing set-up if the collector has worked, or was given credentials. */
export class CollectorOutages {
  readonly #clock: CollectorOutagesDeps['clock'];
  readonly #runner: CollectorOutagesDeps['runner'];
  readonly #memory: CollectorMemory;
  readonly #problems: Map<string, Problem>;
  /** Collectors whose previous run failed. */
  readonly #failed = new Set<string>();
  /** Those whose last run was starved, and whether the run before it was too. */
  readonly #starved = new Map<string, boolean>();
  /** When a collector was first and last seen starved, ignoring short gaps. */
  #starvation: { readonly firstMs: number; readonly lastMs: number } | undefined;

  constructor({ clock, memory, runner }: CollectorOutagesDeps) {
    this.#clock = clock;
    this.#runner = runner;
    const form = z.record(z.string(), z.string().nullable());
    this.#memory = memory;
    this.#problems = new Map(Object.entries(memory.get(MEMORY_KEY, form) ?? {}));
  }

  /** Whether the agent gets too little CPU time, or did a moment ago. */
  get isStarved(): boolean {
    return this.#starvation !== undefined;
  }

  /** Records the outcome of a run. */
  note(name: string): void {
    if (!this.#runner.has(name)) return;
    if (this.#runner.isStarved(name)) this.#starved.set(name, this.#starved.has(name));
    else {
      this.#starved.delete(name);
      this.#record(name, this.#problemAfterRun(name, this.#problems.get(name)));
    }
    this.#noteStarvation();
  }

  /** One problem stands for all starved collectors. A lucky run does not end a lasting one. */
  #noteStarvation(): void {
    const before = this.#problems.get(STARVED_COLLECTORS);
    if (!before && this.#starved.size === 0 && !this.isStarved) return;
    const names = [...this.#starved.keys()].filter((name) => this.#runner.isStarved(name)).sort();
    const isLasting = this.#followStarvation(names.length > 0);
    const problem = `${STARVATION_TEXT}, so these collectors time out: ${names.join(', ')}. ${STARVATION_FIX}`;
    if (names.length === 0) this.#record(STARVED_COLLECTORS, isLasting ? before : before && '');
    else if (before || names.some((name) => this.#starved.get(name)))
      this.#record(STARVED_COLLECTORS, problem);
  }

  /** @returns whether the current starvation has lasted */
  #followStarvation(isSeen: boolean): boolean {
    const nowMs = this.#clock.nowMs();
    const { firstMs = nowMs, lastMs = nowMs } = this.#starvation ?? {};
    if (isSeen) this.#starvation = { firstMs, lastMs: nowMs };
    else if (nowMs - lastMs >= STARVATION_SETTLE_MS) this.#starvation = undefined;
    return this.isStarved && lastMs - firstMs >= STARVATION_SETTLE_MS;
  }

  #record(name: string, problem: Problem | undefined): void {
    const before = this.#problems.get(name);
    if (problem === undefined || problem === before) return;
    this.#problems.set(name, problem);
    // A reason may change with every run, which is not worth an immediate write.
    const isUrgent = !(before && problem);
    this.#memory.set(MEMORY_KEY, Object.fromEntries(this.#problems), { isUrgent });
  }

  /** The applicable collectors that have had an outage. `problem` is empty once it is over. */
  list(): { name: string; problem: string }[] {
    return [...this.#problems].flatMap(([name, problem]) => {
      if (problem === null || !(this.#runner.has(name) || name === STARVED_COLLECTORS)) return [];
      return this.#runner.status(name)?.state === 'not-eligible' ? [] : [{ name, problem }];
    });
  }

  #problemAfterRun(name: string, before: Problem | undefined): Problem | undefined {
    // A report is built on every call, whereas the status is cached.
    const state = this.#runner.status(name)?.state;
    const isRepeated = this.#failed.delete(name);
    // The checks that lack a value report the failure of a part.
    const isPartial =
      state === 'error' && this.#runner.status(name)?.reason === this.#runner.tree(name)?.failure;
    if (state === 'ok' || isPartial) return this.#problemAfterData(name, before);
    const isExpected = before !== undefined || this.#runner.hasCredentials(name);
    if (!isExpected || state === 'pending') return before;
    if (state === 'not-eligible') return before === undefined ? undefined : null;
    this.#failed.add(name);
    const { reason, fix, hanging } = this.#runner.report(name);
    // One failed run of an hourly collector is not an outage.
    return isRepeated || hanging ? `${reason}\n${fix}`.trim() || state : before;
  }

  #problemAfterData(name: string, before: Problem | undefined): Problem | undefined {
    if (before === null || before === '') return before;
    // Finding a service down does not show that the collector can read it.
    if (isServiceDown(name, this.#runner.tree(name))) return before;
    return before === undefined ? null : '';
  }
}
