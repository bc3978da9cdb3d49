import type { Samples } from '@/common/metrics/series/samples';
import { OpenSamples } from './open-samples';
import type { SeriesFrame } from './sample-store';
import { SealedCache } from './sealed-cache';

/** The sealed chunk cache size: a day of a few thousand series. */
const SEALED_BYTES_MAX = 64_000_000;

/** Unsealed samples, which stay readable during a rebuild, and cached sealed chunks. */
export class SampleMemory {
  readonly sealed = new SealedCache(SEALED_BYTES_MAX);
  readonly open: OpenSamples;
  /** The replacement during a rebuild. */
  #fresh: OpenSamples | undefined;

  /** @param onFirst called when a series without open samples gets one */
  constructor(onFirst: (seriesId: number) => void) {
    this.open = new OpenSamples({
      onFirst,
      // Released samples were just sealed, so the cached chunk lacks them.
      onRelease: ({ hour, seriesId }) => this.sealed.forget(hour, seriesId),
    });
  }

  /**
   * Appends a locally committed frame.
   * @returns the number of samples dropped
   */
  append(frame: SeriesFrame): number {
    this.#fresh?.append(frame);
    return this.open.append(frame);
  }

  /**
   * Appends a frame from the journal.
   * @returns whether it is readable now
   */
  readBack(frame: SeriesFrame): boolean {
    (this.#fresh ?? this.open).append(frame);
    return this.#fresh === undefined;
  }

  restore(seriesId: number, samples: Samples): void {
    (this.#fresh ?? this.open).restore(seriesId, samples);
  }

  /** @param read replays the whole journal */
  async renew(read: () => Promise<void>): Promise<void> {
    // An interrupted checkpoint duplicates every sample, which must not displace the newest.
    const fresh = new OpenSamples({ hourSamplesMax: Number.POSITIVE_INFINITY });
    this.#fresh = fresh;
    try {
      await read();
      this.sealed.clear();
      this.open.takeOver(fresh);
    } finally {
      this.#fresh = undefined;
    }
  }
}
