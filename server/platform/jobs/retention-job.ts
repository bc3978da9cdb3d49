import { z } from 'zod';
import { formatDuration } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { advanceRetentionTime, retentionTime, retentionTimeAt } from '@/common/base/retention-time';
import type { Sql } from '@/server/db/database';
import type { Claim } from './claims';
import { saveClockReading, trimClockReadings } from './clock-reading-store';
import { jobStateStore } from './job-state-store';
import { findLastActivityMs } from './last-activity-queries';
import type { Lifecycle } from './lifecycle';
import type { WatchedClock } from './watched-clock';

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

const retentionState = retentionTime.extend({
  /** The total running time, by which data ages. Releases before 0.3.0 do not store it. */
  runningMs: z.number().optional(),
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
 * the clock against the running time, so that correcting the clock expires nothing.
 */
export class RetentionJob {
  readonly #deps: RetentionJobDeps;
  #advancedMs: number;
  #dueMs = 0;
  #gapMs = 0;
  #behindMs = 0;
  /** The tail of the queue that serialises access to the stored state. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(deps: RetentionJobDeps) {
    this.#deps = deps;
    this.#advancedMs = deps.clock.nowMs();
  }

  /** Call before this run stores data, whose dates may be wrong. */
  async watchClock(): Promise<void> {
    const { clock, lifecycle } = this.#deps;
    clock.onStep(() => void this.#checkClock());
    lifecycle.onStop(async () => {
      clock.onStep(() => undefined);
      await this.#queue;
    });
    await this.#checkClock();
  }

  /** Call once every topic has registered its expiry. */
  start(): void {
    const { clock, lifecycle } = this.#deps;
    const job = new Job({ clock, pauseMs: POLL_INTERVAL_MS, run: () => this.poll() }).start();
    lifecycle.onStop(() => job.stop());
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
      await trimClockReadings(database);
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
      `The clock is ${Math.round(this.#gapMs / DAY_MS)} days ahead of the server's earlier activity. If it is wrong, correct it and check time synchronisation (NTP): until then, new data is stored under the wrong date.`,
    ];
  }

  async #advance(): Promise<number> {
    const { database, clock, log } = this.#deps;
    await this.#recordClock();
    const [nowMs, wallMs] = [clock.nowMs(), clock.wallMs()];
    const before = await readTime(database, wallMs);
    const elapsedMs = nowMs - this.#advancedMs;
    const time = advanceRetentionTime(before, wallMs, elapsedMs);
    this.#advancedMs = nowMs;
    await store.save(database, { ...time, runningMs: (before.runningMs ?? 0) + elapsedMs });
    this.#gapMs = time.gapMs;
    if (time.gapMs !== 0 && time.heldMs === 0) {
      log.info('downtime or clock change, retention follows running time', { gapMs: time.gapMs });
    }
    return Math.min(wallMs, time.trustedMs);
  }

  #checkClock(): Promise<void> {
    return this.#attempt('retention time', () => this.#exclusive(() => this.#recordClock()));
  }

  #recordClock(): Promise<void> {
    const { database, clock, claim } = this.#deps;
    return clock.adopt(async (wallMs, nowMs) => {
      const { trustedMs, runningMs } = await readTime(database, wallMs);
      const elapsedMs = nowMs - this.#advancedMs;
      this.#behindMs = trustedMs + elapsedMs - wallMs;
      // What is already stored ages from the last activity.
      if (runningMs === undefined) await saveClockReading(database, trustedMs, 0);
      // Another server stores its running time once per interval.
      const unsavedMs = claim.isHeld ? elapsedMs : RUN_INTERVAL_MS;
      await saveClockReading(database, wallMs, (runningMs ?? 0) + unsavedMs);
    });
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
