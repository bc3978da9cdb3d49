import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import {
  advanceRetentionTime,
  type RetentionTime,
  retentionTime,
  retentionTimeAt,
} from '@/common/base/retention-time';
import type { Sql } from '@/server/db/database';
import type { Claim } from './claims';
import { jobStateStore } from './job-state-store';
import { findLastActivityMs } from './last-activity-queries';
import type { Lifecycle } from './lifecycle';
import { repeat } from './repeat';

export interface RetentionJobDeps {
  readonly database: Sql;
  readonly clock: Clock;
  readonly log: Log;
  readonly claim: Pick<Claim, 'isHeld'>;
  readonly lifecycle: Lifecycle;
}

const POLL_INTERVAL_MS = 60_000;
const RUN_INTERVAL_MS = 3_600_000;
const DAY_MS = 86_400_000;
/** A shorter gap is probably downtime, and is only logged. */
const SUSPICIOUS_GAP_MS = 30 * DAY_MS;

const store = jobStateStore('retention', retentionTime);

/** The time by which data expires, as of the last hourly run. */
export async function findRetentionMs(sql: Sql, wallMs: number): Promise<number> {
  return Math.min(wallMs, (await readTime(sql, wallMs)).trustedMs);
}

async function readTime(sql: Sql, wallMs: number): Promise<RetentionTime> {
  const stored = await store.find(sql);
  if (stored !== undefined) return stored;
  const first = retentionTimeAt((await findLastActivityMs(sql)) ?? wallMs);
  await store.save(sql, first);
  return first;
}

/** Applies every topic's retention each hour, by a time that a wrong clock does not advance. */
export class RetentionJob {
  readonly #deps: RetentionJobDeps;
  #advancedMs: number;
  #dueMs = 0;
  #gapMs = 0;

  constructor(deps: RetentionJobDeps) {
    this.#deps = deps;
    this.#advancedMs = deps.clock.nowMs();
  }

  /** Call before this run stores reports, whose times may be wrong. */
  async start(): Promise<void> {
    const { database, clock, lifecycle } = this.#deps;
    await this.#attempt('retention time', () => readTime(database, clock.wallMs()));
    lifecycle.onStop(repeat(clock, POLL_INTERVAL_MS, () => this.poll()));
  }

  /** Runs if due. After a failure, it is due again at once. */
  async poll(): Promise<void> {
    const { claim, clock, lifecycle } = this.#deps;
    if (!claim.isHeld) {
      // The holder counts this time.
      this.#advancedMs = clock.nowMs();
      this.#gapMs = 0;
      return;
    }
    if (clock.nowMs() < this.#dueMs) return;
    this.#dueMs = clock.nowMs() + RUN_INTERVAL_MS;
    await this.#attempt('retention time', async () => {
      const nowMs = await this.#advance();
      for (const [data, expire] of lifecycle.expiries)
        await this.#attempt(data, () => expire(nowMs));
    });
  }

  problems(): string[] {
    if (this.#gapMs < SUSPICIOUS_GAP_MS) return [];
    return [
      `The clock is ${Math.round(this.#gapMs / DAY_MS)} days ahead of the server's earlier activity. If it is wrong, correct it: after seven days, data expires by the new time.`,
    ];
  }

  async #advance(): Promise<number> {
    const { database, clock, log } = this.#deps;
    const [nowMs, wallMs] = [clock.nowMs(), clock.wallMs()];
    const before = await readTime(database, wallMs);
    const time = advanceRetentionTime(before, wallMs, nowMs - this.#advancedMs);
    this.#advancedMs = nowMs;
    await store.save(database, time);
    this.#gapMs = time.gapMs;
    if (time.gapMs !== 0 && time.heldMs === 0) {
      log.info('downtime or clock change, retention follows running time', { gapMs: time.gapMs });
    }
    return Math.min(wallMs, time.trustedMs);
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
