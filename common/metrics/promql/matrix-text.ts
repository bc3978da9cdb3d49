import type { Steps } from './evaluate-query';
import type { VectorSeries } from './vector';

/** `,[seconds,"value"]`; no double takes more than 25 characters. */
const POINT_BYTES_MAX = 56;
const ZERO = 0x30;
const DIGITS_MAX = 2 ** 31;

/** Formats a value as Prometheus does. */
export function numberText(value: number): string {
  if (Number.isFinite(value) || Number.isNaN(value)) return String(value);
  return value > 0 ? '+Inf' : '-Inf';
}

/** The `data` of a `query_range` response, as JSON. */
export function matrixText(series: readonly VectorSeries[], steps: Steps): string {
  const { startMs, stepMs, count } = steps;
  const points = new PointWriter(count);
  const result = series.map(({ labels, values }) => {
    for (let step = 0; step < count; step++) {
      const value = values[step];
      if (value !== undefined) points.add((startMs + step * stepMs) / 1_000, value);
    }
    return `{"metric":${JSON.stringify(labels)},"values":[${points.take()}]}`;
  });
  return `{"resultType":"matrix","result":[${result.join(',')}]}`;
}

/** Writes bytes directly, since creating number strings would dominate a one-day query. */
class PointWriter {
  readonly #bytes: Uint8Array;
  readonly #decoder = new TextDecoder();
  #end = 0;

  constructor(pointsMax: number) {
    this.#bytes = new Uint8Array(pointsMax * POINT_BYTES_MAX);
  }

  add(seconds: number, value: number): void {
    this.#text(this.#end === 0 ? '[' : ',[');
    this.#number(seconds);
    this.#text(',"');
    this.#number(value);
    this.#text('"]');
  }

  /** Returns the text added since the last call. */
  take(): string {
    const text = this.#decoder.decode(this.#bytes.subarray(0, this.#end));
    this.#end = 0;
    return text;
  }

  /** Equivalent to `numberText`, with a fast path for the common case of at most three decimals. */
  #number(value: number): void {
    const thousandths = Math.round(value * 1_000);
    if (value < 0 || value >= DIGITS_MAX || thousandths / 1_000 !== value) {
      this.#text(numberText(value));
      return;
    }
    const whole = value | 0;
    this.#digits(whole);
    let rest = (thousandths - whole * 1_000) | 0;
    if (rest > 0) this.#text('.');
    for (; rest > 0; rest = (rest % 100) * 10) this.#bytes[this.#end++] = ZERO + ((rest / 100) | 0);
  }

  #digits(whole: number): void {
    const start = this.#end;
    for (let power = 10; power <= whole; power *= 10) this.#end += 1;
    for (let at = this.#end++, rest = whole; at >= start; at--, rest = (rest / 10) | 0) {
      this.#bytes[at] = ZERO + (rest % 10);
    }
  }

  #text(ascii: string): void {
    for (let at = 0; at < ascii.length; at++) this.#bytes[this.#end++] = ascii.charCodeAt(at);
  }
}
