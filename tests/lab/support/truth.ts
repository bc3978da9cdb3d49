import type { NodeState } from '@/common/fleet/node';

/**
 * An agent's true condition. `up`: running and reporting. `unheard`: running, but reachable only by
 * peers. `gone`: killed or paused. `isolated`: fully partitioned; it keeps probing and reports the
 * results when it returns. `returning`: the fault has ended, but it has not reconnected yet.
 */
export type Condition = 'up' | 'unheard' | 'gone' | 'isolated' | 'returning';

/** Acceptable displayed states for each condition. */
const TRUE_OF: Readonly<Record<Condition, readonly NodeState[]>> = {
  up: ['live'],
  unheard: ['live', 'unreporting'],
  gone: ['down'],
  isolated: ['down'],
  returning: ['live', 'down', 'unreporting'],
};

/** Time until a change was shown, or its duration if it ended first. */
export interface Delay {
  readonly node: string;
  readonly by: string;
  readonly condition: Condition;
  readonly ms: number;
}

/** A wrong status shown after the correct one. */
export interface Lie extends Delay {
  readonly shown: NodeState;
  readonly atMs: number;
}

interface Era {
  readonly condition: Condition;
  readonly sinceMs: number;
}

interface Look {
  era: Era;
  isKnown: boolean;
  wrong: { readonly shown: NodeState; readonly sinceMs: number } | undefined;
}

/** Compares the injected faults with the displayed states. */
export class Truth {
  readonly delays: Delay[] = [];
  readonly lies: Lie[] = [];
  readonly #eras = new Map<string, Era[]>();
  /** Keyed by observer and node. */
  readonly #looks = new Map<string, Look>();

  now(node: string): Condition {
    return this.#eras.get(node)?.at(-1)?.condition ?? 'up';
  }

  /** @returns whether the condition held at any time from `fromMs` to `toMs` */
  was(node: string, condition: Condition, fromMs: number, toMs: number): boolean {
    const eras = this.#eras.get(node) ?? [];
    return eras.some((era, place) => {
      const endMs = eras[place + 1]?.sinceMs ?? Number.POSITIVE_INFINITY;
      return era.condition === condition && era.sinceMs <= toMs && endMs >= fromMs;
    });
  }

  change(node: string, condition: Condition, nowMs: number): void {
    const eras = this.#eras.get(node) ?? [];
    if (eras.at(-1)?.condition === condition) return;
    this.#eras.set(node, [...eras, { condition, sinceMs: nowMs }]);
  }

  /** @param by the observer: API or UI */
  see(by: string, node: string, shown: NodeState, nowMs: number): void {
    const era = this.#eras.get(node)?.at(-1);
    if (era === undefined) return;
    const look = this.#lookOf(by, node, era);
    const { condition, sinceMs } = era;
    if (!TRUE_OF[condition].includes(shown)) {
      if (look.isKnown) look.wrong ??= { shown, sinceMs: nowMs };
      return;
    }
    if (!look.isKnown) this.delays.push({ node, by, condition, ms: nowMs - sinceMs });
    look.isKnown = true;
    this.#endLie(by, node, look, nowMs);
  }

  /** Ends all open mismatches at `nowMs`. */
  close(nowMs: number): void {
    for (const [key, look] of this.#looks) {
      const [by = '', node = ''] = key.split(' ');
      this.#endEra(by, node, look, nowMs);
    }
    this.#looks.clear();
  }

  #lookOf(by: string, node: string, era: Era): Look {
    const key = `${by} ${node}`;
    const before = this.#looks.get(key);
    if (before?.era === era) return before;
    if (before !== undefined) this.#endEra(by, node, before, era.sinceMs);
    const look: Look = { era, isKnown: false, wrong: undefined };
    this.#looks.set(key, look);
    return look;
  }

  #endEra(by: string, node: string, look: Look, nowMs: number): void {
    const { condition, sinceMs } = look.era;
    if (!look.isKnown) this.delays.push({ node, by, condition, ms: nowMs - sinceMs });
    this.#endLie(by, node, look, nowMs);
  }

  #endLie(by: string, node: string, look: Look, nowMs: number): void {
    const { wrong, era } = look;
    look.wrong = undefined;
    if (wrong === undefined) return;
    const { shown, sinceMs } = wrong;
    this.lies.push({
      ...{ node, by, shown, condition: era.condition },
      ...{ atMs: sinceMs, ms: nowMs - sinceMs },
    });
  }
}
