import type { CollectedData } from '@/agent/collectors/collector-lifecycle';
import type { CollectorValues } from '@/agent/monitoring/expression/collector-scope';
import type { Clock } from '@/common/base/clock';
import type { Json } from '@/common/base/json';
import { collectedOfTree } from './collected-tree-json';

/** How often each of them finds again what was recorded. */
export const COLLECT_MS = 10_000;

/** Collectors that return recorded data on each run. */
export class RecordedCollectors implements CollectorValues {
  readonly #clock: Clock;
  readonly #trees = new Map<string, Json>();
  readonly #data = new Map<string, CollectedData>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** From now on they find this; null is nothing, and who is not named finds what it did before. */
  record(collected: Readonly<Record<string, Json>>): void {
    for (const [name, tree] of Object.entries(collected)) {
      this.#trees.set(name, tree);
      if (tree === null) this.#data.delete(name);
    }
  }

  /** @returns who ran */
  run(): readonly string[] {
    for (const [name, tree] of this.#trees) {
      if (tree !== null) this.#data.set(name, collectedOfTree(name, tree, this.#clock.wallMs()));
    }
    return [...this.#trees.keys()];
  }

  names(): readonly string[] {
    return [...this.#trees.keys()];
  }

  /** Every collector is there: this node had no data of those that were not recorded. */
  report(name: string) {
    const state = this.#data.has(name) ? ('ok' as const) : ('not-eligible' as const);
    return {
      state,
      reason: `the recording has no data for ${name}`,
      intervalMs: COLLECT_MS,
      pack: '',
    };
  }

  data(name: string): CollectedData | undefined {
    return this.#data.get(name);
  }
}
