import type { Clock } from '@/common/base/clock';
import type { Database } from '@/server/db/database';
import { expireSamples, type Retention, samplesBeginMs } from './retention';
import { expireSeries } from './series-expiry';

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
    const { database, clock, retention } = this.#deps;
    this.#cutMs = await samplesBeginMs(database, clock.wallMs(), retention);
  }

  /** @see SampleStore.beginMs */
  beginMs(): number {
    const { clock, retention } = this.#deps;
    return Math.max(this.#cutMs, clock.wallMs() - retention.samples.ageMsMax);
  }

  /** @returns the nodes and sources whose series were deleted */
  async expire(): Promise<ReadonlySet<string>> {
    const { database, clock, retention } = this.#deps;
    const nowMs = clock.wallMs();
    await expireSamples(database, nowMs, retention);
    await this.open();
    const { samples, rollUps } = retention;
    return expireSeries(database, nowMs - Math.max(samples.ageMsMax, rollUps.ageMsMax));
  }
}
