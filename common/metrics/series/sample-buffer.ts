import { NO_SAMPLES, normalizeSamples, type Samples } from './samples';

const CAPACITY_MIN = 1_024;

/**
 * Reusable sample memory, since allocating two arrays per series costs more than decoding. The
 * result of `all` is valid until `clear`; copy it to keep it.
 */
export class SampleBuffer {
  #times = new Float64Array(CAPACITY_MIN);
  #values = new Float64Array(CAPACITY_MIN);
  #count = 0;
  /** The latest view from the start. Consecutive series usually have the same length. */
  #head = NO_SAMPLES;
  /** Where each added part after the first starts. */
  readonly #starts: number[] = [];

  get count(): number {
    return this.#count;
  }

  /** Reserves space for `count` more samples. */
  readonly add = (count: number): Samples => {
    const start = this.#count;
    const end = start + count;
    if (end > this.#times.length) this.#grow(end);
    this.#count = end;
    if (start === 0) return this.all();
    if (count > 0) this.#starts.push(start);
    return this.#view(start);
  };

  all(): Samples {
    if (this.#head.times.length !== this.#count) this.#head = this.#view(0);
    return this.#head;
  }

  /** Sorted and deduplicated, provided that each added part is. Later parts win. */
  merged(): Samples {
    const times = this.#times;
    for (const start of this.#starts) {
      if ((times[start] as number) <= (times[start - 1] as number))
        return normalizeSamples(this.all());
    }
    return this.all();
  }

  /** Discards all but the first `count` samples. */
  clear(count = 0): void {
    this.#count = count;
    while ((this.#starts.at(-1) ?? -1) >= count) this.#starts.pop();
  }

  #view(start: number): Samples {
    const end = this.#count;
    return { times: this.#times.subarray(start, end), values: this.#values.subarray(start, end) };
  }

  #grow(count: number): void {
    const capacity = Math.max(count, this.#times.length * 2);
    const [times, values] = [new Float64Array(capacity), new Float64Array(capacity)];
    times.set(this.#times.subarray(0, this.#count));
    values.set(this.#values.subarray(0, this.#count));
    this.#times = times;
    this.#values = values;
    this.#head = NO_SAMPLES;
  }
}
