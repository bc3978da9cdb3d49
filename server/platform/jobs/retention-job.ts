import { z } from 'zod';
import { formatDuration } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import {
  advanceRetentionTime,
  retentionTime,
  retentionTimeAt,
  TOLERANCE_MS,
} from '@/common/base/retention-time';
import type { Sql } from '@/server/db/database';
import type { Claim } from './claims';
import { jobStateStore } from './job-state-store';
import { findLastActivityMs } from './last-activity-queries';
import type { Lifecycle } from './lifecycle';
import { saveMisdatedRange, trimMisdatedRanges } from './misdated-store';
import { repeat } from './repeat';
import type { ClockPeriod, WatchedClock } from './watched-clock';

export interface RetentionJobDeps {
  readonly database: Sql;
  /** The clock that dates all stored data. */
  readonly clock: WatchedClock;
  readonly log: Log;
  readonly claim: Pick<Claim, 'isHeld'>;
  readonly lifecycle: Lifecycle;
}

const POLL_INTERVAL_MS = 60_000;
const RUN_INTERVAL_MS = 3_600_000;
const DAY_MS = 86_400_000;
/** A shorter gap is probably downtime, and is only logged. */
const SUSPICIOUS_GAP_MS = 30 * DAY_MS;
/** Downtime cannot explain a clock that is behind, so a smaller gap is reported. */
const SUSPICIOUS_BEHIND_MS = 3_600_000;
/** Data is dated before its arrival: by a week of agent backlog, and to the start of its week. */
const BACKDATED_MS_MAX = 14 * DAY_MS;

const retentionState = retentionTime.extend({
  /** The total running time, by which misdated data ages. */
  runningMs: z.number().optional(),
  /** Like `trustedMs`, but never set back. A clock before it may still be corrected. */
  expectedMs: z.number().optional(),
});

type RetentionState = z.infer<typeof retentionState>;

const store = jobStateStore('retention', retentionState);

/** The time by which data expires, as of the last hourly run. */
export async function findRetentionMs(sql: Sql, wallMs: number): Promise<number> {
  return Math.min(wallMs, (await readTime(sql, wallMs)).trustedMs);
}

async function readTime(sql: Sql, wallMs: number): Promise<RetentionState> {
  const stored = await store.find(sql);
  if (stored !== undefined) return stored;
  const first = retentionTimeAt((await findLastActivityMs(sql)) ?? wallMs);
  await store.save(sql, first);
  return first;
}

/**
 * Applies every topic's retention each hour, by a time that a wrong clock does not advance. Records
 * the dates of a clock that is behind, so that its correction does not expire their data.
 */
export class RetentionJob {
  readonly #deps: RetentionJobDeps;
  #advancedMs: number;
  #dueMs = 0;
  #gapMs = 0;
  #behindMs = 0;
  /** Ended clock periods that are not yet recorded. */
  readonly #ended: ClockPeriod[] = [];
  /** The tail of the queue that serialises access to the stored state. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(deps: RetentionJobDeps) {
    this.#deps = deps;
    this.#advancedMs = deps.clock.nowMs();
  }

  /** Call before this run stores reports, whose times may be wrong. */
  async start(): Promise<void> {
    const { clock, lifecycle } = this.#deps;
    clock.onStep((ended) => {
      this.#ended.push(ended);
      void this.#checkClock();
    });
    lifecycle.onStop(async () => {
      clock.onStep(() => undefined);
      await this.#queue;
    });
    await this.#checkClock();
    lifecycle.onStop(repeat(clock, POLL_INTERVAL_MS, () => this.poll()));
  }

  /** Runs if due. After a failure, it is due again at once. */
  async poll(): Promise<void> {
    const { claim, clock, database, lifecycle } = this.#deps;
    if (!claim.isHeld) {
      // The holder counts this time.
      this.#advancedMs = clock.nowMs();
      this.#gapMs = 0;
    }
    if (!claim.isHeld || clock.nowMs() < this.#dueMs) return this.#checkClock();
    this.#dueMs = clock.nowMs() + RUN_INTERVAL_MS;
    await this.#attempt('retention time', async () => {
      const nowMs = await this.#exclusive(() => this.#advance());
      for (const [data, expire] of lifecycle.expiries)
        await this.#attempt(data, () => expire(nowMs));
      await trimMisdatedRanges(database);
    });
  }

  problems(): string[] {
    if (this.#behindMs >= SUSPICIOUS_BEHIND_MS) {
      const days = Math.round(this.#behindMs / DAY_MS);
      const gap = days > 1 ? `${days} days` : formatDuration(this.#behindMs);
      return [
        `The clock is ${gap} behind the server's earlier activity. If it is wrong, correct it and check time synchronisation (NTP): until then, new data is stored under the wrong date.`,
      ];
    }
    if (this.#gapMs < SUSPICIOUS_GAP_MS) return [];
    return [
      `The clock is ${Math.round(this.#gapMs / DAY_MS)} days ahead of the server's earlier activity. If it is wrong, correct it: after seven days, data expires by the new time.`,
    ];
  }

  async #advance(): Promise<number> {
    const { database, clock, log } = this.#deps;
    const [nowMs, wallMs] = [clock.nowMs(), clock.wallMs()];
    const before = await this.#recordMisdated();
    const elapsedMs = nowMs - this.#advancedMs;
    const time = advanceRetentionTime(before, wallMs, elapsedMs);
    const expectedMs = (before.expectedMs ?? before.trustedMs) + elapsedMs;
    this.#advancedMs = nowMs;
    await store.save(database, {
      ...time,
      runningMs: (before.runningMs ?? 0) + elapsedMs,
      expectedMs: expectedMs - time.trustedMs > TOLERANCE_MS ? expectedMs : time.trustedMs,
    });
    this.#gapMs = time.gapMs;
    if (time.gapMs !== 0 && time.heldMs === 0) {
      log.info('downtime or clock change, retention follows running time', { gapMs: time.gapMs });
    }
    return Math.min(wallMs, time.trustedMs);
  }

  #checkClock(): Promise<void> {
    return this.#attempt('retention time', () => this.#exclusive(() => this.#recordMisdated()));
  }

  /** Records the clock periods that were or may be behind, and returns the stored state. */
  async #recordMisdated(): Promise<RetentionState> {
    const { database, clock } = this.#deps;
    const current = clock.period();
    const periods = [...this.#ended, current];
    const state = await readTime(database, current.toMs);
    const { trustedMs, expectedMs = trustedMs, runningMs = 0 } = state;
    this.#behindMs = trustedMs - (this.#advancedMs + current.originMs);
    for (const { id, fromMs, toMs, originMs, isSuspect } of periods) {
      const advancedWallMs = this.#advancedMs + originMs;
      if (!isSuspect && expectedMs - advancedWallMs <= TOLERANCE_MS) continue;
      // The extra interval covers writes until a crash, and the age of another server's state.
      await saveMisdatedRange(database, id, {
        fromMs: fromMs - BACKDATED_MS_MAX,
        toMs: toMs + RUN_INTERVAL_MS,
        offsetMs: runningMs + RUN_INTERVAL_MS - advancedWallMs,
      });
    }
    this.#ended.splice(0, periods.length - 1);
    return state;
  }

  #exclusive<Result>(work: () => Promise<Result>): Promise<Result> {
    const done = this.#queue.then(work);
    this.#queue = done.catch(() => undefined);
    return done;
  }

  async #attempt(data: string, work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#dueMs = 0;
      this.#deps.log.error('retention failed', { data, reason: messageOf(error) });
    }
  }
}
