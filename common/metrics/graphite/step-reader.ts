import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { NO_SAMPLES, type Samples } from '../series/samples';
import type { RollUps, SeriesRollUps } from '../series/week-roll-ups';
import type { QueryRange } from './define-function';
import type { MetricSource as FoundSource } from './metric-tree';
import { emptyRollUps, GAP, type RollUpColumns, withGaps } from './rolled-up';
import { inSteps, type Steps, stepsOf, usualStep, widerStep } from './samples-in-steps';

const HOUR_SECONDS = 3_600;
const DAY_SECONDS = 24 * HOUR_SECONDS;

/**
 * Ranges up to this length use raw resolution; longer ones use steps of five minutes or slightly
 * more.
 */
const FINE_SECONDS_MAX = 2 * DAY_SECONDS;
const MEDIUM_STEP_SECONDS = 300;

/** A longer window either has coarse steps or is too large to read at raw resolution. */
const WINDOW_SECONDS_MAX = 3 * HOUR_SECONDS;

/** The step used if no metric has two samples. */
const STEP_SECONDS = 60;

/** Per-request limits on sample chunks and hourly averages: about a second's work. */
const CHUNKS_MAX = 20_000;
const HOURS_MAX = 2_000_000;

/** Limit per statement, since the embedded database blocks other queries meanwhile. */
const CHUNKS_AT_ONCE = 4_000;
const HOURS_AT_ONCE = 120_000;

/** Extra time read before the range, to infer the collection step. */
const LEAD_SECONDS = 900;

/** Recent hours may not be sealed yet, and have no rollups until then. */
const UNSEALED_SECONDS = 3 * HOUR_SECONDS;

type MetricSource = Pick<FoundSource, 'seriesId' | 'isCounter'>;

export interface StepReaderDeps {
  readonly clock: Clock;
  /** Start of raw sample retention. Older data comes from hourly rollups. */
  readonly beginMs: () => number;
  /** With `fromMs <= time < toMs`. */
  samples(
    seriesIds: readonly number[],
    fromMs: number,
    toMs: number,
  ): Promise<ReadonlyMap<number, Samples>>;
  /** Rollups with `first <= hour < end`, unordered. Each part is valid until the next is read. */
  hours(seriesIds: readonly number[], first: number, end: number): Promise<Iterable<SeriesRollUps>>;
}

/** Reads metrics at fixed steps within a per-request budget. */
export class StepReader {
  readonly #deps: StepReaderDeps;
  /** Fraction of the read budget used. */
  #spent = 0;

  constructor(deps: StepReaderDeps) {
    this.#deps = deps;
  }

  /**
   * Results are in `sources` order. Uses hourly averages if the range starts before raw retention.
   * @throws {AppError} INVALID if the budget is exceeded
   */
  async read(sources: readonly MetricSource[], range: QueryRange): Promise<Steps[]> {
    const { fromSeconds, untilSeconds } = range;
    // Allow an extra hour, so that "the last 7 days" is still within retention on arrival.
    const isCoarse = shownFrom(range) < this.#deps.beginMs() / 1_000 - HOUR_SECONDS;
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
    const isLong = untilSeconds - shownFrom(range) > FINE_SECONDS_MAX;
    const samples = await this.#deps.samples(
      sources.map(({ seriesId }) => seriesId),
      (fromSeconds - LEAD_SECONDS) * 1_000,
      (untilSeconds + (isLong ? HOUR_SECONDS : MEDIUM_STEP_SECONDS)) * 1_000,
    );
    const usual = new Map([...samples].map(([id, found]) => [id, usualStep(found)]));
    // Empty series must not coarsen the step of those they are combined with.
    const others = Math.min(...[...usual.values()].filter((step) => step !== undefined));
    return sources.map(({ seriesId, isCounter }) => {
      const known = usual.get(seriesId) ?? (Number.isFinite(others) ? others : STEP_SECONDS);
      const stepSeconds = isLong ? widerStep(known, MEDIUM_STEP_SECONDS) : known;
      const wanted = { ...range, stepSeconds, isUsual: stepSeconds === known, isCounter };
      return inSteps(samples.get(seriesId) ?? NO_SAMPLES, wanted);
    });
  }

  async #hourly(sources: readonly MetricSource[], range: QueryRange): Promise<Steps[]> {
    const { startSeconds, stepSeconds, count } = stepsOf(range, HOUR_SECONDS);
    const first = startSeconds / HOUR_SECONDS;
    const ids = sources.map(({ seriesId }) => seriesId);
    const found = new Map<number, Hourly>(
      sources.map(({ seriesId, isCounter }) => [
        seriesId,
        { ...emptyRollUps(count), values: new Float64Array(count).fill(GAP), isCounter },
      ]),
    );
    await this.#addUnsealed(range, found);
    for (const { seriesId, rollUps } of await this.#deps.hours(ids, first, first + count)) {
      const hourly = found.get(seriesId);
      if (hourly !== undefined) addHours(hourly, rollUps, first);
    }
    return ids.map((id) => {
      const { sum, min, max, ...hourly } = found.get(id) as Hourly;
      const values = withGaps(hourly.values);
      return { startSeconds, stepSeconds, values, rolledUp: { values, sum, min, max } };
    });
  }

  /** Fills in the latest hours from raw samples. */
  async #addUnsealed(
    { untilSeconds, fromSeconds }: QueryRange,
    found: ReadonlyMap<number, Hourly>,
  ): Promise<void> {
    const nowSeconds = this.#deps.clock.wallMs() / 1_000;
    const from = Math.max(fromSeconds, nowSeconds - UNSEALED_SECONDS);
    if (from >= untilSeconds) return;
    const range = { fromSeconds: from, untilSeconds };
    const { startSeconds, count } = stepsOf(range, HOUR_SECONDS);
    const samples = await this.#deps.samples(
      [...found.keys()],
      startSeconds * 1_000,
      (startSeconds + count * HOUR_SECONDS) * 1_000,
    );
    for (const [seriesId, { isCounter, ...to }] of found) {
      const wanted = { ...range, stepSeconds: HOUR_SECONDS, isUsual: false, isCounter };
      const { values, rolledUp } = inSteps(samples.get(seriesId) ?? NO_SAMPLES, wanted);
      const place = to.values.length - count;
      to.values.set(
        values.map((value) => value ?? GAP),
        place,
      );
      for (const how of ['sum', 'min', 'max'] as const) to[how].set(rolledUp?.[how] ?? [], place);
    }
  }

  #spend(share: number): void {
    this.#spent += share;
    if (this.#spent <= 1) return;
    throw new AppError(
      'INVALID',
      'The request exceeds the read limit: request fewer metrics or a shorter time range.',
    );
  }
}

function shownFrom({ fromSeconds, windowSeconds = 0 }: QueryRange): number {
  return fromSeconds + Math.min(windowSeconds, WINDOW_SECONDS_MAX);
}

/** One series with a slot per hour. */
interface Hourly extends RollUpColumns {
  readonly values: Float64Array;
  readonly isCounter: boolean;
}

function addHours(to: Hourly, { hours, sum, min, max, count, last }: RollUps, first: number): void {
  for (let index = 0; index < hours.length; index++) {
    const place = (hours[index] as number) - first;
    // Values computed from raw samples are newer.
    if (!Number.isNaN(to.values[place])) continue;
    to.values[place] = to.isCounter
      ? (last[index] as number)
      : (sum[index] as number) / (count[index] as number);
    to.sum[place] = (to.isCounter ? last : sum)[index] as number;
    to.min[place] = min[index] as number;
    to.max[place] = max[index] as number;
  }
}
