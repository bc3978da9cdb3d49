import { join } from 'node:path';
import { z } from 'zod';
import { StoredState } from '@/agent/platform/stored-state';
import { MINUTE_MS } from '@/common/base/duration';
import type { Log } from '@/common/base/log';
import { type Change, interruptedBy } from '../planning/change';

export interface BudgetLimits {
  /** Maximum changes per minute on this host. */
  readonly changesMax: number;
  /** The minimum time between interruptions of a service. */
  readonly interruptionMs: number;
}

const BUDGET: BudgetLimits = { changesMax: 10, interruptionMs: 600_000 };
/** A rule that has not asked again for this long leaves the queue. */
const QUEUE_MS = 30_000;

const state = z.object({
  version: z.literal(1),
  /** What each change interrupted, and when. */
  made: z.array(z.object({ interrupted: z.string().array().readonly(), atMs: z.number() })),
});
type Made = z.output<typeof state>['made'][number];

export interface ChangeBudgetDeps {
  readonly log: Log;
  /** Persists the budget, so that restarts do not reset it. */
  readonly directory: string;
  readonly limits?: BudgetLimits | undefined;
}

/** Rate-limits changes and service interruptions. All times are wall-clock times. */
export class ChangeBudget {
  readonly #limits: BudgetLimits;
  readonly #stored: StoredState<z.output<typeof state>>;
  /** When each waiting rule last asked, in the order of their first refusal. */
  readonly #waiting = new Map<string, number>();
  #made: readonly Made[];

  constructor({ log, directory, limits = BUDGET }: ChangeBudgetDeps) {
    this.#limits = limits;
    this.#stored = new StoredState({ log, path: join(directory, 'budget.json'), form: state });
    this.#made = this.#stored.read()?.made ?? [];
  }

  /**
   * Why a rule has to wait. Waiting rules are served in order, so a busy one cannot starve them.
   * @param rule omitted for a preview, which does not join the queue
   */
  refusal(wallMs: number, rule?: string): string | undefined {
    const { changesMax } = this.#limits;
    for (const [other, askedMs] of this.#waiting)
      if (Math.abs(wallMs - askedMs) > QUEUE_MS) this.#waiting.delete(other);
    if (rule !== undefined) this.#waiting.set(rule, wallMs);
    const ahead = Math.max(0, [...this.#waiting.keys()].indexOf(rule ?? ''));
    if (this.#madeWithin(MINUTE_MS, wallMs).length + ahead >= changesMax)
      return `limit of ${changesMax} changes per minute reached; continuing when it allows`;
    this.#waiting.delete(rule ?? '');
    return undefined;
  }

  /** Why a service may not be interrupted again yet. Also applies to post-commands. */
  interruption(change: Change, wallMs: number): string | undefined {
    const { interruptionMs } = this.#limits;
    const recent = this.#madeWithin(interruptionMs, wallMs).flatMap((made) => made.interrupted);
    const again = interruptedBy(change).find((object) => recent.includes(object));
    if (again === undefined) return undefined;
    return `${again} was interrupted recently; the minimum interval is ${interruptionMs / MINUTE_MS} minutes`;
  }

  /** Whether something happened within the minimum time between interruptions. */
  isRecent(atMs: number | undefined, wallMs: number): boolean {
    return atMs !== undefined && atMs <= wallMs && wallMs - atMs < this.#limits.interruptionMs;
  }

  record(change: Change, wallMs: number): void {
    const retentionMs = Math.max(this.#limits.interruptionMs, MINUTE_MS);
    const made = { interrupted: interruptedBy(change), atMs: wallMs };
    this.#made = [...this.#madeWithin(retentionMs, wallMs), made];
    this.#stored.write({ version: 1, made: [...this.#made] });
  }

  /** Ignores future entries, left after the clock was set back. */
  #madeWithin(spanMs: number, wallMs: number): readonly Made[] {
    return this.#made.filter(({ atMs }) => atMs <= wallMs && wallMs - atMs < spanMs);
  }
}
