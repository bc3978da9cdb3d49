import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { CHECK_STATES, RESULT_STATES } from '@/common/base/check-state';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { moment } from '@/common/base/moment';
import { checkResult } from '@/common/monitoring/check';
import { FLAP_RESULTS } from '@/common/monitoring/check-flapping';
import type { CheckLifecycle } from '@/common/monitoring/check-lifecycle';
import { type CheckHistoryEntry, checkHistoryEntry } from '@/common/monitoring/check-report';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';

/** A check's lifecycle on disk. Monotonic times are not valid across runs. */
const storedLife = z.object({
  state: z.enum(CHECK_STATES),
  sinceMs: moment,
  soft: z
    .object({ state: z.enum(RESULT_STATES), attempt: z.int().min(1), lastedMs: z.number().min(0) })
    .nullable(),
  turn: z
    .object({
      state: z.enum(RESULT_STATES),
      growth: z.number().min(0),
      countsInMs: z.number(),
      calmInMs: z.number(),
    })
    .nullable()
    .default(null),
  problem: z.enum(['warning', 'critical']).nullable(),
  isFlapping: z.boolean(),
  recent: z.array(z.enum(RESULT_STATES)).max(FLAP_RESULTS),
  last: checkResult.extend({ atMs: moment }).nullable(),
});

const file = z.object({
  version: z.literal(1),
  checks: z.record(z.string(), z.unknown()),
  history: z.array(z.unknown()),
});

/** All persisted check state. */
export interface StoredChecks {
  readonly lives: ReadonlyMap<string, CheckLifecycle>;
  /** Oldest first. */
  readonly history: readonly CheckHistoryEntry[];
}

const NOTHING: StoredChecks = { lives: new Map(), history: [] };

/** Persists check states in one atomically replaced file. */
export class CheckStore {
  readonly #path: string;
  readonly #log: Log;

  constructor(path: string, log: Log) {
    this.#path = path;
    this.#log = log;
  }

  /** Skips damaged entries and keeps the rest. */
  read(nowMs: number): StoredChecks {
    try {
      const { checks, history } = file.parse(JSON.parse(readFileSync(this.#path, 'utf8')));
      const lives = new Map<string, CheckLifecycle>();
      for (const [id, stored] of Object.entries(checks)) {
        const read = storedLife.safeParse(stored);
        if (read.success) lives.set(id, revived(read.data, nowMs));
        else this.#log.warn('invalid stored check state', { check: id });
      }
      const entries = history.flatMap((entry) => checkHistoryEntry.safeParse(entry).data ?? []);
      return { lives, history: entries };
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) {
        const fields = { path: this.#path, reason: messageOf(error) };
        this.#log.warn('invalid stored check states, resetting', fields);
      }
      return NOTHING;
    }
  }

  /** A failed write logs a warning and does not affect checks. */
  write({ lives, history }: StoredChecks, nowMs: number): void {
    const checks = Object.fromEntries([...lives].map(([id, life]) => [id, saved(life, nowMs)]));
    try {
      writeFileAtomic(this.#path, `${JSON.stringify({ version: 1, checks, history })}\n`);
    } catch (error) {
      this.#log.warn('failed to save check states', { path: this.#path, reason: messageOf(error) });
    }
  }
}

function saved({ soft, turn, ...life }: CheckLifecycle, nowMs: number): z.input<typeof storedLife> {
  return {
    ...life,
    recent: [...life.recent],
    soft: soft && {
      state: soft.state,
      attempt: soft.attempt,
      lastedMs: Math.max(0, nowMs - soft.sinceNowMs),
    },
    turn: turn && {
      state: turn.state,
      growth: turn.growth,
      countsInMs: turn.countsNowMs - nowMs,
      calmInMs: turn.calmNowMs - nowMs,
    },
  };
}

function revived(
  { soft, turn, ...life }: z.output<typeof storedLife>,
  nowMs: number,
): CheckLifecycle {
  return {
    ...life,
    soft: soft && { state: soft.state, attempt: soft.attempt, sinceNowMs: nowMs - soft.lastedMs },
    turn: turn && {
      state: turn.state,
      growth: turn.growth,
      countsNowMs: nowMs + turn.countsInMs,
      calmNowMs: nowMs + turn.calmInMs,
    },
  };
}
