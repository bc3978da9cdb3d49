import { QueryError } from '../graphite/query-error';
import { copyOfSamples, type Samples, within } from '../series/samples';
import { fromStoredValue, hasMarkers, STALE_MARKER } from '../series/stale-marker';
import { absent } from './absent';
import { aggregateVector, countValues } from './aggregate-vector';
import { BARE_RANGE } from './check-types';
import type { InstantFunction } from './instant-function';
import { INSTANT_FUNCTIONS } from './instant-functions';
import { operate } from './operate';
import { RANGE_FUNCTIONS, type RangeFunction, slide } from './range-functions';
import type {
  Aggregation,
  Call,
  Expression,
  Matcher,
  Milliseconds,
  QueryRange,
  Selector,
  Subquery,
} from './syntax';
import {
  type Column,
  distinct,
  type Labels,
  type Outcome,
  type VectorSeries,
  vectorOf,
  withFinalLabels,
} from './vector';

/** A sample counts for five minutes, unless a newer one or a stale marker follows. */
const LOOK_BACK_MS = 300_000;

/** The step of a subquery without one: Prometheus' default evaluation interval. */
const SUBQUERY_STEP_MS = 60_000;
const SUBQUERY_STEPS_MAX = 200_000;

/** Samples and values that one query may process: about a second's work. */
const WORK_MAX = 10_000_000;

/** The times at which a query is evaluated. */
export interface Steps {
  readonly startMs: number;
  /** 0 for an instant query. */
  readonly stepMs: number;
  readonly count: number;
}

export interface LabelledSamples {
  readonly labels: Labels;
  readonly samples: Samples;
  readonly dropsName?: boolean | undefined;
}

export type InstantOutcome =
  | Outcome
  | { readonly kind: 'string'; readonly value: string }
  | { readonly kind: 'matrix'; readonly series: readonly LabelledSamples[] };

/**
 * Yields the matching series with their stored samples in [fromMs, toMs], and possibly others around
 * them. The samples of a series are valid until the next series is read.
 */
export type Select = (
  matchers: readonly Matcher[],
  fromMs: number,
  toMs: number,
) => Promise<Iterable<LabelledSamples>>;

type Times = readonly number[];

/** The window of each step, and the series to read. */
interface Windows {
  readonly rangeMs: number;
  readonly endsMs: Times;
  readonly series: Iterable<LabelledSamples>;
}

const LATEST: RangeFunction = {
  keepsName: true,
  apply({ values, end }) {
    const value = values[end - 1] as number;
    return value === STALE_MARKER ? undefined : fromStoredValue(value);
  },
};

const LATEST_TIME: RangeFunction = {
  apply: ({ times, values, end }) =>
    values[end - 1] === STALE_MARKER ? undefined : (times[end - 1] as number) / 1_000,
};

/** Evaluates a parsed query for all steps at once. */
export class QueryEvaluation {
  readonly #select: Select;
  readonly #query: QueryRange;
  readonly #timesMs: Times;
  #work = 0;

  constructor(select: Select, steps: Steps) {
    const { startMs, stepMs, count } = steps;
    this.#select = select;
    this.#query = { startMs, endMs: startMs + stepMs * (count - 1), stepMs };
    this.#timesMs = timesOf(steps);
  }

  /** @throws {QueryError} with the position of the failing part */
  async evaluate(expression: Expression): Promise<Outcome> {
    const outcome = await this.#evaluate(expression, this.#timesMs);
    return outcome.kind === 'vector' ? vectorOf(withFinalLabels(outcome.series)) : outcome;
  }

  /** For a single step, where a string and a range vector are valid results too. */
  async evaluateInstant(expression: Expression): Promise<InstantOutcome> {
    if (expression.kind === 'string') return { kind: 'string', value: expression.value };
    if (!isRange(expression)) return this.evaluate(expression);
    const { rangeMs, endsMs, series } = await this.#windows(expression, this.#timesMs);
    const endMs = endsMs[0] as number;
    const found: LabelledSamples[] = [];
    for (const { labels, samples: all, dropsName } of series) {
      const samples = copyOfSamples(within(all, endMs - rangeMs + 1, endMs + 1));
      this.#spend(samples.times.length);
      const { __name__: _, ...nameless } = labels;
      if (samples.times.length > 0) found.push({ labels: dropsName ? nameless : labels, samples });
    }
    return { kind: 'matrix', series: found };
  }

  async #evaluate(expression: Expression, timesMs: Times): Promise<Outcome> {
    try {
      const outcome = await this.#evaluateNode(expression, timesMs);
      const columns = outcome.kind === 'vector' ? outcome.series.length : 1;
      // Selectors have already charged for their values.
      if (expression.kind !== 'selector') this.#spend((columns * timesMs.length) / 4);
      return outcome;
    } catch (error) {
      if (!(error instanceof QueryError) || error.at !== undefined) throw error;
      throw new QueryError(error.message, expression.at);
    }
  }

  async #evaluateNode(expression: Expression, timesMs: Times): Promise<Outcome> {
    switch (expression.kind) {
      case 'number':
        return { kind: 'scalar', values: timesMs.map(() => expression.value) };
      case 'string':
        throw new QueryError('Expected a number or a metric');
      case 'subquery':
        throw new QueryError(BARE_RANGE);
      case 'selector':
        if (isRange(expression)) throw new QueryError(BARE_RANGE);
        return this.#overWindows(expression, timesMs, LATEST);
      case 'call':
        return this.#call(expression, timesMs);
      case 'aggregation':
        return this.#aggregation(expression, timesMs);
      case 'operation': {
        const left = await this.#evaluate(expression.left, timesMs);
        return operate(
          expression,
          left,
          await this.#evaluate(expression.right, timesMs),
          this.#spend,
        );
      }
    }
  }

  async #call(call: Call, timesMs: Times): Promise<Outcome> {
    const { name, arguments: given } = call;
    const first = given[0] as Expression;
    if (name === 'absent') return absent(first, await this.#series(first, timesMs), timesMs);
    if (name === 'absent_over_time') {
      return absent(
        first,
        await this.#series({ ...call, name: 'present_over_time' }, timesMs),
        timesMs,
      );
    }
    if (name === 'timestamp' && first.kind === 'selector')
      return this.#overWindows(first, timesMs, LATEST_TIME);
    const outcomes: Outcome[] = [];
    for (const argument of given) {
      if (argument.kind !== 'string' && !isRange(argument))
        outcomes.push(await this.#evaluate(argument, timesMs));
    }
    const numbers = outcomes.flatMap((one) => (one.kind === 'scalar' ? [one.values] : []));
    const range = given.find(isRange);
    if (range !== undefined) {
      return this.#overWindows(range, timesMs, RANGE_FUNCTIONS.get(name) as RangeFunction, numbers);
    }
    return (INSTANT_FUNCTIONS.get(name) as InstantFunction).apply({
      series: outcomes.find((one) => one.kind === 'vector')?.series,
      numbers,
      texts: given.flatMap((one) => (one.kind === 'string' ? [one.value] : [])),
      timesMs,
      query: this.#query,
    });
  }

  async #aggregation(
    { name, parameter, of, by, at }: Aggregation,
    timesMs: Times,
  ): Promise<Outcome> {
    const series = await this.#series(of, timesMs);
    this.#spend(series.length * timesMs.length);
    if (parameter?.kind === 'string') return countValues(series, parameter.value, by, this.#spend);
    const given = parameter && (await this.#evaluate(parameter, timesMs));
    return aggregateVector(series, {
      name,
      by,
      counts: given?.kind === 'scalar' ? given.values : [],
      at,
    });
  }

  async #series(expression: Expression, timesMs: Times): Promise<readonly VectorSeries[]> {
    const outcome = await this.#evaluate(expression, timesMs);
    return outcome.kind === 'vector' ? outcome.series : [];
  }

  async #overWindows(
    source: Selector | Subquery,
    timesMs: Times,
    { apply, keepsName, cost = 1 }: RangeFunction,
    [first = [], second = []]: readonly (readonly number[])[] = [],
  ): Promise<Outcome> {
    const { rangeMs, endsMs, series } = await this.#windows(source, timesMs);
    const found: VectorSeries[] = [];
    for (const { labels, samples, dropsName } of series) {
      const values: (number | undefined)[] = [];
      // One object for all steps, to avoid garbage.
      const window = {
        times: samples.times,
        values: samples.values,
        begin: 0,
        end: 0,
        startMs: 0,
        endMs: 0,
        timeMs: 0,
      };
      for (let step = 0; step < timesMs.length; step++) {
        const endMs = endsMs[step] as number;
        slide(window, endMs - rangeMs, endMs);
        window.timeMs = timesMs[step] as number;
        const length = window.end - window.begin;
        this.#spend(1 + (length * cost) / 16);
        values.push(length === 0 ? undefined : apply(window, first[step] ?? 0, second[step] ?? 0));
      }
      found.push(
        dropsName || !keepsName ? { labels, values, dropsName: true } : { labels, values },
      );
    }
    return vectorOf(distinct(found));
  }

  async #windows(source: Selector | Subquery, timesMs: Times): Promise<Windows> {
    const rangeMs = this.#duration(source.rangeMs ?? LOOK_BACK_MS);
    const offsetMs = this.#resolve(source.offsetMs);
    const pinnedMs = source.pinnedMs === undefined ? undefined : this.#resolve(source.pinnedMs);
    const endsMs = timesMs.map((timeMs) => (pinnedMs ?? timeMs) - offsetMs);
    const [fromMs, toMs] = [(endsMs[0] as number) - rangeMs, endsMs.at(-1) as number];
    if (source.kind === 'subquery')
      return { rangeMs, endsMs, series: await this.#subquery(source, fromMs, toMs) };
    const stored = await this.#select(source.matchers, fromMs, toMs);
    return { rangeMs, endsMs, series: isRange(source) ? withoutStaleMarkers(stored) : stored };
  }

  /** Evaluates at the multiples of the subquery's step in (fromMs, toMs]. */
  async #subquery(
    { of, stepMs: step }: Subquery,
    fromMs: number,
    toMs: number,
  ): Promise<LabelledSamples[]> {
    const stepMs = this.#duration(step ?? SUBQUERY_STEP_MS);
    const first = Math.floor(fromMs / stepMs) + 1;
    const count = Math.floor(toMs / stepMs) - first + 1;
    if (count < 1) return [];
    if (count > SUBQUERY_STEPS_MAX) {
      throw new QueryError(
        `The subquery has ${count} steps, exceeding the limit of ${SUBQUERY_STEPS_MAX}: increase its step`,
      );
    }
    const timesMs = timesOf({ startMs: first * stepMs, stepMs, count });
    const series = await this.#series(of, timesMs);
    return series.map(({ values, ...rest }) => ({ ...rest, samples: samplesOf(values, timesMs) }));
  }

  #resolve(value: Milliseconds): number {
    return typeof value === 'number' ? value : value(this.#query);
  }

  #duration(value: Milliseconds): number {
    const durationMs = this.#resolve(value);
    if (durationMs > 0) return durationMs;
    throw new QueryError('Expected a duration greater than 0, such as 5m');
  }

  readonly #spend = (values: number): void => {
    this.#work += values;
    if (this.#work <= WORK_MAX) return;
    throw new QueryError(
      'Query is too expensive: use fewer metrics, a shorter time range or a larger step',
    );
  };
}

function timesOf({ startMs, stepMs, count }: Steps): Times {
  return Array.from({ length: count }, (_, step) => startMs + step * stepMs);
}

type Range = Subquery | (Selector & { readonly rangeMs: Milliseconds });

function isRange(expression: Expression): expression is Range {
  return 'rangeMs' in expression && expression.rangeMs !== undefined;
}

function samplesOf(column: Column, timesMs: Times): Samples {
  return {
    times: Float64Array.from(timesMs.filter((_, step) => column[step] !== undefined)),
    values: Float64Array.from(column.filter((value) => value !== undefined)),
  };
}

/** Also restores NaN and infinities. */
function* withoutStaleMarkers(stored: Iterable<LabelledSamples>): Generator<LabelledSamples> {
  for (const one of stored) {
    if (!hasMarkers(one.samples)) {
      yield one;
      continue;
    }
    const { times, values } = one.samples;
    const samples = {
      times: times.filter((_, index) => values[index] !== STALE_MARKER),
      values: values.filter((value) => value !== STALE_MARKER).map(fromStoredValue),
    };
    yield { labels: one.labels, samples };
  }
}
