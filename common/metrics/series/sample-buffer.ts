import type { Samples } from './samples';

const CAPACITY_MIN = 1_024;

/**
 * Reusable sample memory, since allocating two arrays per series costs more than decoding. The
 * result of `all` is valid until `clear`; copy it to keep it.
 */
export class SampleBuffer {
  #times = new Float64Array(CAPACITY_MIN);
  #values = new Float64Array(CAPACITY_MIN);
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** Reserves space for `count` more samples. */
  readonly add = (count: number): Samples => {
    const start = this.#count;
    const end = start + count;
    if (end > this.#times.length) this.#grow(end);
    this.#count = end;
    return { times: this.#times.subarray(start, end), values: this.#values.subarray(start, end) };
  };

  all(): Samples {
    return {
      times: this.#times.subarray(0, this.#count),
      values: this.#values.subarray(0, this.#count),
    };
  }

  /** Discards all but the first `count` samples. */
  clear(count = 0): void {
    this.#count = count;
  }

  #grow(count: number): void {
    const capacity = Math.max(count, this.#times.length * 2);
    const [times, values] = [new Float64Array(capacity), new Float64Array(capacity)];
    times.set(this.#times.subarray(0, this.#count));
    values.set(this.#values.subarray(0, this.#count));
    this.#times = times;
    this.#values = values;
  }
}
