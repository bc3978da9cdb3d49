import { QueryError } from '../graphite/query-error';
import { copyOfSamples, type Samples, within } from '../series/samples';
import { fromStoredValue, hasMarkers, STALE_MARKER } from '../series/stale-marker';
import type { RollUps } from '../series/week-roll-ups';
import { absent } from './absent';
import { aggregateVector, countValues } from './aggregate-vector';
import { BARE_RANGE } from './check-types';
import { HOURLY_FUNCTIONS, hourlyLast } from './hourly-functions';
import type { InstantFunction } from './instant-function';
import { INSTANT_FUNCTIONS } from './instant-functions';
import { operate } from './operate';
import { APPROXIMATE, QueryBudget, type QueryOptions, VALUE_WORK } from './query-budget';
import { RANGE_FUNCTIONS, type RangeFunction } from './range-functions';
import { startAggregation } from './running-aggregation';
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
  hasValues,
  type Labels,
  type Outcome,
  type VectorSeries,
  vectorOf,
  withFinalLabels,
} from './vector';
import { type ScanPlan, WindowScan } from './window-scan';

/** A sample counts for five minutes, unless a newer one or a stale marker follows. */
const LOOK_BACK_MS = 300_000;

/** The step of a subquery without one: Prometheus' default evaluation interval. */
const SUBQUERY_STEP_MS = 60_000;
const SUBQUERY_STEPS_MAX = 200_000;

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
  /** The hours before the samples. */
  readonly rollUps?: RollUps | undefined;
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
  acceptsRollUps: boolean,
) => Promise<Selected>;

/** One batch or several. Awaiting each series would cost a tenth of a wide query. */
type Selected = Batch | AsyncIterable<Batch>;
type Batch = Iterable<LabelledSamples>;

/** Consumes series as they are read. They are then left out of the outcome. */
type Sink = (series: VectorSeries) => void;

type Times = readonly number[];

/** The window of each step, and the series to read. */
interface Windows {
  readonly rangeMs: number;
  readonly endsMs: Times;
  readonly series: Selected;
}

const LATEST: RangeFunction = {
  keepsName: true,
  cost: 0,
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
  readonly #budget: QueryBudget;
  readonly #warnings: Set<string> | undefined;

  constructor(select: Select, steps: Steps, options: QueryOptions = {}) {
    this.#budget = new QueryBudget(options);
    this.#warnings = options.warnings;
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
    const { rangeMs, endsMs, series } = await this.#windows(expression, this.#timesMs, false);
    const endMs = endsMs[0] as number;
    const found: LabelledSamples[] = [];
    for await (const batch of batchesOf(series)) {
      for (const { labels, samples: all, dropsName } of batch) {
        const samples = copyOfSamples(
          within(usable(expression, all), endMs - rangeMs + 1, endMs + 1),
        );
        this.#budget.spend(samples.times.length);
        const { __name__: _, ...nameless } = labels;
        if (samples.times.length > 0)
          found.push({ labels: dropsName ? nameless : labels, samples });
      }
    }
    return { kind: 'matrix', series: found };
  }

  async #evaluate(expression: Expression, timesMs: Times, sink?: Sink): Promise<Outcome> {
    try {
      const outcome = await this.#evaluateNode(expression, timesMs, sink);
      const columns = outcome.kind === 'vector' ? outcome.series.length : 1;
      // Selectors have already charged for their values.
      if (expression.kind !== 'selector') this.#budget.spend((columns * timesMs.length) / 4);
      if (this.#budget.work(0)) await this.#budget.rest();
      return outcome;
    } catch (error) {
      if (!(error instanceof QueryError) || error.at !== undefined) throw error;
      throw new QueryError(error.message, expression.at);
    }
  }

  async #evaluateNode(expression: Expression, timesMs: Times, sink?: Sink): Promise<Outcome> {
    switch (expression.kind) {
      case 'number':
        return { kind: 'scalar', values: timesMs.map(() => expression.value) };
      case 'string':
        throw new QueryError('Expected a number or a metric');
      case 'subquery':
        throw new QueryError(BARE_RANGE);
      case 'selector':
        if (isRange(expression)) throw new QueryError(BARE_RANGE);
        return this.#overWindows(
          expression,
          { timesMs, raw: LATEST, hourly: hourlyLast, numbers: [] },
          sink,
        );
      case 'call':
        return this.#call(expression, timesMs, sink);
      case 'aggregation':
        return this.#aggregation(expression, timesMs);
      case 'operation': {
        const left = await this.#evaluate(expression.left, timesMs);
        return operate(
          expression,
          left,
          await this.#evaluate(expression.right, timesMs),
          this.#budget.spend,
        );
      }
    }
  }

  async #call(call: Call, timesMs: Times, sink?: Sink): Promise<Outcome> {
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
      return this.#overWindows(first, {
        timesMs,
        raw: LATEST_TIME,
        hourly: undefined,
        numbers: [],
      });
    const outcomes: Outcome[] = [];
    for (const argument of given) {
      if (argument.kind !== 'string' && !isRange(argument))
        outcomes.push(await this.#evaluate(argument, timesMs));
    }
    const numbers = outcomes.flatMap((one) => (one.kind === 'scalar' ? [one.values] : []));
    const range = given.find(isRange);
    if (range !== undefined) {
      const raw = RANGE_FUNCTIONS.get(name) as RangeFunction;
      return this.#overWindows(
        range,
        { timesMs, raw, hourly: HOURLY_FUNCTIONS.get(name), numbers },
        sink,
      );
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
    const running = startAggregation(name, by, this.#budget.spend);
    const series = await this.#series(of, timesMs, running?.add);
    if (running !== undefined) {
      for (const one of series) running.add(one);
      return running.finish();
    }
    this.#budget.spend(series.length * timesMs.length);
    if (parameter?.kind === 'string')
      return countValues(series, parameter.value, by, this.#budget.spend);
    const given = parameter && (await this.#evaluate(parameter, timesMs));
    return aggregateVector(series, {
      name,
      by,
      counts: given?.kind === 'scalar' ? given.values : [],
      at,
    });
  }

  async #series(
    expression: Expression,
    timesMs: Times,
    sink?: Sink,
  ): Promise<readonly VectorSeries[]> {
    const outcome = await this.#evaluate(expression, timesMs, sink);
    return outcome.kind === 'vector' ? outcome.series : [];
  }

  async #overWindows(
    source: Selector | Subquery,
    wanted: Omit<ScanPlan, 'rangeMs' | 'endsMs'>,
    sink?: Sink,
  ): Promise<Outcome> {
    const { series, ...windows } = await this.#windows(
      source,
      wanted.timesMs,
      wanted.hourly !== undefined,
    );
    const plan = { ...wanted, ...windows };
    const budget = this.#budget;
    const found: VectorSeries[] = [];
    const emit =
      sink ??
      ((one: VectorSeries): void => {
        budget.spend(one.values.length);
        found.push(one);
      });
    for await (const batch of batchesOf(series)) await this.#scan(source, batch, plan, emit);
    return vectorOf(distinct(found));
  }

  async #scan(
    source: Selector | Subquery,
    batch: Batch,
    plan: ScanPlan,
    emit: Sink,
  ): Promise<void> {
    const budget = this.#budget;
    for (const { labels, samples, rollUps, dropsName } of batch) {
      budget.work(VALUE_WORK * (samples.times.length + 6 * (rollUps?.hours.length ?? 0)));
      const scan = new WindowScan(plan, usable(source, samples), rollUps);
      while (!scan.advance(budget)) await budget.rest();
      if (scan.usedRollUps) this.#warnings?.add(APPROXIMATE);
      const one = seriesOf(labels, scan.values, dropsName || !plan.raw.keepsName);
      if (hasValues(one)) emit(one);
    }
  }

  async #windows(
    source: Selector | Subquery,
    timesMs: Times,
    acceptsRollUps: boolean,
  ): Promise<Windows> {
    const rangeMs = this.#duration(source.rangeMs ?? LOOK_BACK_MS);
    const offsetMs = this.#resolve(source.offsetMs);
    const pinnedMs = source.pinnedMs === undefined ? undefined : this.#resolve(source.pinnedMs);
    const endsMs = timesMs.map((timeMs) => (pinnedMs ?? timeMs) - offsetMs);
    const [fromMs, toMs] = [(endsMs[0] as number) - rangeMs, endsMs.at(-1) as number];
    if (source.kind === 'subquery')
      return { rangeMs, endsMs, series: await this.#subquery(source, fromMs, toMs) };
    return {
      rangeMs,
      endsMs,
      series: await this.#select(source.matchers, fromMs, toMs, acceptsRollUps),
    };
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
}

function batchesOf(selected: Selected): Iterable<Batch> | AsyncIterable<Batch> {
  return Symbol.asyncIterator in selected ? selected : [selected];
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

function seriesOf(labels: Labels, values: Column, dropsName: boolean): VectorSeries {
  return dropsName ? { labels, values, dropsName } : { labels, values };
}

/** A range selector omits stale markers, and restores NaN and infinities. */
function usable(source: Selector | Subquery, samples: Samples): Samples {
  if (source.kind !== 'selector' || !isRange(source) || !hasMarkers(samples)) return samples;
  const { times, values } = samples;
  return {
    times: times.filter((_, index) => values[index] !== STALE_MARKER),
    values: values.filter((value) => value !== STALE_MARKER).map(fromStoredValue),
  };
}
