import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import type { Database } from '@/server/db/database';
import { jobStateStore } from '@/server/platform/jobs/job-state-store';
import { expireSamples, type Retention, sizeCutMs } from './retention';
import { expireSeries } from './series-expiry';

/** The end of the deleted samples, which a longer retention does not bring back. */
const deletedUntilMs = jobStateStore('sample-expiry', z.number());

interface SampleExpiryDeps {
  readonly database: Database;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly retention: Retention;
}

/** Applies retention limits and tracks the start of raw samples. */
export class SampleExpiry {
  readonly #deps: SampleExpiryDeps;
  /** Samples before this time have been deleted. */
  #cutMs = 0;

  constructor(deps: SampleExpiryDeps) {
    this.#deps = deps;
  }

  async open(): Promise<void> {
    const { database, retention } = this.#deps;
    const savedMs = (await deletedUntilMs.find(database)) ?? 0;
    this.#cutMs = Math.max(savedMs, await sizeCutMs(database, retention));
  }

  /** @see SampleStore.beginMs */
  beginMs(): number {
    const { clock, retention } = this.#deps;
    const wallMs = clock.wallMs();
    // A clock that is behind dates new samples before the cut.
    const cutMs = this.#cutMs <= wallMs ? this.#cutMs : 0;
    return Math.max(cutMs, wallMs - retention.samples.ageMsMax);
  }

  /** @returns the nodes and sources whose series were deleted */
  async expire(nowMs: number): Promise<ReadonlySet<string>> {
    const { database, retention } = this.#deps;
    const untilMs = await expireSamples(database, nowMs, retention);
    if (untilMs > ((await deletedUntilMs.find(database)) ?? 0))
      await deletedUntilMs.save(database, untilMs);
    await this.open();
    const { samples, rollUps } = retention;
    return expireSeries(database, nowMs, Math.max(samples.ageMsMax, rollUps.ageMsMax));
  }
}
