import type { CollectedData } from '@/agent/collectors/collector-lifecycle';
import type { CollectorValues } from '@/agent/monitoring/expression/collector-scope';
import type { Clock } from '@/common/base/clock';
import type { Json } from '@/common/base/json';
import { collectedOfTree } from './collected-tree-json';

/** The interval at which the recorded data is collected again. */
export const COLLECT_MS = 10_000;

/** Collectors that return recorded data on each run. */
export class RecordedCollectors implements CollectorValues {
  readonly #clock: Clock;
  readonly #trees = new Map<string, Json>();
  readonly #data = new Map<string, CollectedData>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Sets the data to return. Null means no data; unlisted collectors keep their previous data. */
  record(collected: Readonly<Record<string, Json>>): void {
    for (const [name, tree] of Object.entries(collected)) {
      this.#trees.set(name, tree);
      if (tree === null) this.#data.delete(name);
    }
  }

  /** @returns the collectors that ran */
  run(): readonly string[] {
    for (const [name, tree] of this.#trees) {
      if (tree !== null) this.#data.set(name, collectedOfTree(name, tree, this.#clock.wallMs()));
    }
    return [...this.#trees.keys()];
  }

  names(): readonly string[] {
    return [...this.#trees.keys()];
  }

  /** Every collector exists. Those missing from the recording had no data on the node. */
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
