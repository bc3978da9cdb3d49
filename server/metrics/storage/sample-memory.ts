import type { Samples } from '@/common/metrics/series/samples';
import { OpenSamples } from './open-samples';
import type { SeriesFrame } from './sample-store';
import { SealedCache } from './sealed-cache';

/** Memory for sealed chunks that were read: a day of some thousand series. */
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
      // What is let go of was sealed: the chunk that was read before lacks it.
      onRelease: ({ hour, seriesId }) => this.sealed.forget(hour, seriesId),
    });
  }

  /** Takes in what was committed here. @returns how many samples had no room. */
  append(frame: SeriesFrame): number {
    this.#fresh?.append(frame);
    return this.open.append(frame);
  }

  /** Takes in what is read from the journal. @returns whether it is readable now. */
  readBack(frame: SeriesFrame): boolean {
    (this.#fresh ?? this.open).append(frame);
    return this.#fresh === undefined;
  }

  restore(seriesId: number, samples: Samples): void {
    (this.#fresh ?? this.open).restore(seriesId, samples);
  }

  /** @param read has everything read back that there is. */
  async renew(read: () => Promise<void>): Promise<void> {
    // A checkpoint that was cut off leaves each sample twice: that must not crowd out the newest.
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
