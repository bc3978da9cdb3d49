import type { Clock } from '../clock';
import { AppError } from '../errors';
import { NO_SAMPLES, type Samples } from '../series/samples';
import type { RollUps, SeriesRollUps } from '../series/week-roll-ups';
import type { QueryRange } from './define-function';
import type { MetricSource as FoundSource } from './metric-tree';
import { inSteps, type Steps, stepsOf, usualStep } from './samples-in-steps';
import type { Value } from './time-series';

const HOUR_SECONDS = 3_600;
const DAY_SECONDS = 24 * HOUR_SECONDS;

/** Ranges up to here come as collected, longer ones in steps of five minutes. */
const FINE_SECONDS_MAX = 2 * DAY_SECONDS;
const MEDIUM_STEP_SECONDS = 300;

/** Where no metric has two samples to tell. */
const STEP_SECONDS = 60;

/** Chunks of samples, and hourly averages, that one request may have read: a second's work or so. */
const CHUNKS_MAX = 20_000;
const HOURS_MAX = 2_000_000;

/** Of one statement: others wait for the embedded database meanwhile. */
const CHUNKS_AT_ONCE = 4_000;
const HOURS_AT_ONCE = 120_000;

/** Before the range, to see in what steps a metric is collected. */
const LEAD_SECONDS = 900;

/** Hours that are over may not be sealed yet, and have no averages until then. */
const UNSEALED_SECONDS = 3 * HOUR_SECONDS;

type MetricSource = Pick<FoundSource, 'seriesId' | 'isCounter'>;

export interface StepReaderDeps {
  readonly clock: Clock;
  /** Since when there are samples; what is older is answered by hours. */
  readonly beginMs: () => number;
  /** With `fromMs <= time < toMs`. */
  samples(
    seriesIds: readonly number[],
    fromMs: number,
    toMs: number,
  ): Promise<ReadonlyMap<number, Samples>>;
  /** With `first <= hour < end`, in no order; each part holds until the next is taken. */
  hours(seriesIds: readonly number[], first: number, end: number): Promise<Iterable<SeriesRollUps>>;
}

/** Reads metrics in steps, as much as one request may. */
export class StepReader {
  readonly #deps: StepReaderDeps;
  /** Share of what this request may have read. */
  #spent = 0;

  constructor(deps: StepReaderDeps) {
    this.#deps = deps;
  }

  /**
   * In the order of `sources`; hourly averages where the range begins before samples are kept.
   * @throws {AppError} INVALID when it is too much
   */
  async read(sources: readonly MetricSource[], range: QueryRange): Promise<Steps[]> {
    const { fromSeconds, untilSeconds } = range;
    // An hour more, so that "the last 7 days" are among them when they come in.
    const isCoarse = fromSeconds < this.#deps.beginMs() / 1_000 - HOUR_SECONDS;
    const hours = Math.ceil((untilSeconds - fromSeconds) / HOUR_SECONDS) + 1;
    this.#spend((sources.length * hours) / (isCoarse ? HOURS_MAX : CHUNKS_MAX));
    const atOnce = Math.max(1, Math.floor((isCoarse ? HOURS_AT_ONCE : CHUNKS_AT_ONCE) / hours));
    const parts: Steps[][] = [];
    let begun = 0;
    const lane = async () => {
      while (begun * atOnce < sources.length) {
        const part = begun++;
        const some = sources.slice(part * atOnce, begun * atOnce);
        parts[part] = await (isCoarse ? this.#hourly(some, range) : this.#fine(some, range));
      }
    };
    // The database reads one part while another is unpacked here.
    await Promise.all([lane(), lane()]);
    return parts.flat();
  }

  async #fine(sources: readonly MetricSource[], range: QueryRange): Promise<Steps[]> {
    const { fromSeconds, untilSeconds } = range;
    const isLong = untilSeconds - fromSeconds > FINE_SECONDS_MAX;
    const samples = await this.#deps.samples(
      sources.map(({ seriesId }) => seriesId),
      (fromSeconds - LEAD_SECONDS) * 1_000,
      (untilSeconds + MEDIUM_STEP_SECONDS) * 1_000,
    );
    const usual = new Map([...samples].map(([id, found]) => [id, usualStep(found)]));
    // Those without samples must not make the others coarser where they are combined.
    const others = Math.min(...[...usual.values()].filter((step) => step !== undefined));
    return sources.map(({ seriesId, isCounter }) => {
      const known = usual.get(seriesId) ?? (Number.isFinite(others) ? others : STEP_SECONDS);
      const stepSeconds = isLong ? Math.max(known, MEDIUM_STEP_SECONDS) : known;
      const wanted = { ...range, stepSeconds, isUsual: stepSeconds === known, isCounter };
      return inSteps(samples.get(seriesId) ?? NO_SAMPLES, wanted);
    });
  }

  async #hourly(sources: readonly MetricSource[], range: QueryRange): Promise<Steps[]> {
    const { startSeconds, stepSeconds, count } = stepsOf(range, HOUR_SECONDS);
    const first = startSeconds / HOUR_SECONDS;
    const ids = sources.map(({ seriesId }) => seriesId);
    const found = new Map(ids.map((id) => [id, new Float64Array(count).fill(GAP)]));
    await this.#addUnsealed(sources, range, found);
    const rolledUp = await this.#deps.hours(ids, first, first + count);
    const counters = new Set(sources.filter((one) => one.isCounter).map((one) => one.seriesId));
    for (const { seriesId, rollUps } of rolledUp) {
      const values = found.get(seriesId);
      if (values !== undefined)
        addHours(values, rollUps, { first, isCounter: counters.has(seriesId) });
    }
    return ids.map((id) => ({
      ...{ startSeconds, stepSeconds },
      values: withGaps(found.get(id) ?? NO_SAMPLES.values),
    }));
  }

  /** Puts the averages of the last hours in, from the samples themselves. */
  async #addUnsealed(
    sources: readonly MetricSource[],
    { untilSeconds, fromSeconds }: QueryRange,
    found: ReadonlyMap<number, Float64Array>,
  ): Promise<void> {
    const nowSeconds = this.#deps.clock.wallMs() / 1_000;
    const from = Math.max(fromSeconds, nowSeconds - UNSEALED_SECONDS);
    if (from >= untilSeconds) return;
    const range = { fromSeconds: from, untilSeconds };
    const { startSeconds, count } = stepsOf(range, HOUR_SECONDS);
    const samples = await this.#deps.samples(
      sources.map(({ seriesId }) => seriesId),
      startSeconds * 1_000,
      (startSeconds + count * HOUR_SECONDS) * 1_000,
    );
    for (const { seriesId, isCounter } of sources) {
      const values = found.get(seriesId) ?? NO_SAMPLES.values;
      const wanted = { ...range, stepSeconds: HOUR_SECONDS, isUsual: false, isCounter };
      const recent = inSteps(samples.get(seriesId) ?? NO_SAMPLES, wanted).values;
      for (const [index, value] of recent.entries()) {
        if (value !== null) values[values.length - count + index] = value;
      }
    }
  }

  #spend(share: number): void {
    this.#spent += share;
    if (this.#spent <= 1) return;
    throw new AppError(
      'INVALID',
      'This is more than one request may read: ask for fewer metrics or a shorter time.',
    );
  }
}

/** No sample is that, and so no average. */
const GAP = Number.NaN;

function addHours(
  values: Float64Array,
  { hours, sum, count, last }: RollUps,
  { first, isCounter }: { readonly first: number; readonly isCounter: boolean },
): void {
  for (let index = 0; index < hours.length; index++) {
    const place = (hours[index] as number) - first;
    // What was worked out from the samples themselves is newer.
    if (!Number.isNaN(values[place])) continue;
    values[place] = isCounter
      ? (last[index] as number)
      : (sum[index] as number) / (count[index] as number);
  }
}

function withGaps(column: Float64Array): Value[] {
  const values = new Array<Value>(column.length);
  for (let index = 0; index < column.length; index++) {
    const value = column[index] as number;
    values[index] = Number.isNaN(value) ? null : value;
  }
  return values;
}
