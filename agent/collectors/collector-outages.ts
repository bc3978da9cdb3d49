import { z } from 'zod';
import { isServiceDown } from './collector-lifecycle';
import type { CollectorMemory } from './collector-memory';
import type { CollectorRunner } from './runner';

export interface CollectorOutagesDeps {
  readonly memory: CollectorMemory;
  readonly runner: Pick<CollectorRunner, 'has' | 'hasCredentials' | 'report' | 'status' | 'tree'>;
}

const MEMORY_KEY = 'outages';

/** The problem of a collector that has worked: empty after a recovery, null if it never had one. */
type Problem = string | null;

/** A failure differs from missing set-up if the collector has worked, or was given credentials. */
export class CollectorOutages {
  readonly #runner: CollectorOutagesDeps['runner'];
  readonly #memory: CollectorMemory;
  readonly #problems: Map<string, Problem>;
  /** Collectors whose previous run failed. */
  readonly #failed = new Set<string>();

  constructor({ memory, runner }: CollectorOutagesDeps) {
    this.#runner = runner;
    const form = z.record(z.string(), z.string().nullable());
    this.#memory = memory;
    this.#problems = new Map(Object.entries(memory.get(MEMORY_KEY, form) ?? {}));
  }

  /** Records the outcome of a run. */
  note(name: string): void {
    if (!this.#runner.has(name)) return;
    const before = this.#problems.get(name);
    const problem = this.#problemAfterRun(name, before);
    if (problem === undefined || problem === before) return;
    this.#problems.set(name, problem);
    // A reason may change with every run, which is not worth an immediate write.
    const isUrgent = !(before && problem);
    this.#memory.set(MEMORY_KEY, Object.fromEntries(this.#problems), { isUrgent });
  }

  /** The applicable collectors that have had an outage. `problem` is empty once it is over. */
  list(): { name: string; problem: string }[] {
    return [...this.#problems].flatMap(([name, problem]) => {
      if (problem === null || !this.#runner.has(name)) return [];
      return this.#runner.status(name)?.state === 'not-eligible' ? [] : [{ name, problem }];
    });
  }

  #problemAfterRun(name: string, before: Problem | undefined): Problem | undefined {
    // A report is built on every call, whereas the status is cached.
    const state = this.#runner.status(name)?.state;
    const isRepeated = this.#failed.delete(name);
    if (state === 'ok') return this.#problemAfterData(name, before);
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
