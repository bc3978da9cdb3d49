import type { Clock } from '@/common/base/clock';
import type { Database } from '@/server/db/database';
import { expireSamples, type Retention, samplesBeginMs } from './retention';
import { expireSeries } from './series-expiry';

interface SampleExpiryDeps {
  readonly database: Database;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly retention: Retention;
}

/** Deletes what is too old, or too much, and knows since when there are samples. */
export class SampleExpiry {
  readonly #deps: SampleExpiryDeps;
  /** Samples from before it were deleted, at the latest by then. */
  #cutMs = 0;

  constructor(deps: SampleExpiryDeps) {
    this.#deps = deps;
  }

  async open(): Promise<void> {
    const { database, clock, retention } = this.#deps;
    this.#cutMs = await samplesBeginMs(database, clock.wallMs(), retention);
  }

  /** @see SampleStore.beginMs */
  beginMs(): number {
    const { clock, retention } = this.#deps;
    return Math.max(this.#cutMs, clock.wallMs() - retention.samples.ageMsMax);
  }

  /** @returns nodes and sources of which series were deleted */
  async expire(): Promise<ReadonlySet<string>> {
    const { database, clock, retention } = this.#deps;
    const nowMs = clock.wallMs();
    await expireSamples(database, nowMs, retention);
    await this.open();
    const { samples, rollUps } = retention;
    return expireSeries(database, nowMs - Math.max(samples.ageMsMax, rollUps.ageMsMax));
  }
}
