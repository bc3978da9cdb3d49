import { normalizeSamples, type Samples } from '@/common/metrics/series/samples';

/** Merges samples from several files. The later file wins for duplicate timestamps. */
export class SampleParts {
  readonly #fromMs: number;
  readonly #toMs: number;
  readonly #parts = new Map<number, Samples[]>();

  /** Keeps only samples with `fromMs <= time < toMs`. */
  constructor(fromMs: number, toMs: number) {
    this.#fromMs = fromMs;
    this.#toMs = toMs;
  }

  /** @param samples sorted and deduplicated */
  add(slot: number, samples: Samples): void {
    const part = within(samples, this.#fromMs, this.#toMs);
    if (part.times.length === 0) return;
    const parts = this.#parts.get(slot);
    if (parts === undefined) this.#parts.set(slot, [part]);
    else parts.push(part);
  }

  joined(): Map<number, Samples> {
    return new Map([...this.#parts].map(([slot, parts]) => [slot, joined(parts)]));
  }
}

function within({ times, values }: Samples, fromMs: number, toMs: number): Samples {
  if ((times[0] ?? 0) >= fromMs && (times.at(-1) ?? 0) < toMs) return { times, values };
  let start = 0;
  while (start < times.length && (times[start] as number) < fromMs) start += 1;
  let end = times.length;
  while (end > start && (times[end - 1] as number) >= toMs) end -= 1;
  return { times: times.subarray(start, end), values: values.subarray(start, end) };
}

function joined(parts: readonly Samples[]): Samples {
  const [only] = parts;
  if (parts.length === 1 && only !== undefined) return only;
  const length = parts.reduce((sum, { times }) => sum + times.length, 0);
  const all = { times: new Float64Array(length), values: new Float64Array(length) };
  let end = 0;
  for (const { times, values } of parts) {
    all.times.set(times, end);
    all.values.set(values, end);
    end += times.length;
  }
  return normalizeSamples(all);
}
