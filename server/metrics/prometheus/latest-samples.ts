import { STALE_MARKER } from '@/common/metrics/series/stale-marker';

/** Above the series of two full senders. Series that share a slot are not compared. */
const SLOTS = 2 ** 18;

/** The newest sample of each recently written series, to detect two values for one time. */
export class LatestSamples {
  /** Series ID, time and value. */
  readonly #slots = new Float64Array(3 * SLOTS);

  /** @returns false if the series already has another value at this time */
  admit(id: number, atMs: number, value: number): boolean {
    // Ending a series is deliberate.
    if (value === STALE_MARKER) return true;
    const slots = this.#slots;
    const at = 3 * (id % SLOTS);
    const latestMs = slots[at] === id ? (slots[at + 1] as number) : Number.NEGATIVE_INFINITY;
    if (atMs <= latestMs) return atMs < latestMs || slots[at + 2] === value;
    slots[at] = id;
    slots[at + 1] = atMs;
    slots[at + 2] = value;
    return true;
  }
}
