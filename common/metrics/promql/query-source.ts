import { AppError } from '@/common/base/errors';
import type { Unit } from '@/common/base/metric';
import { QueryError } from '../graphite/query-error';
import type { Samples } from '../series/samples';
import type { RollUps } from '../series/week-roll-ups';
import { type InstantOutcome, QueryEvaluation, type Steps } from './evaluate-query';
import { parseQuery } from './parse-query';
import type { QueryOptions } from './query-budget';
import { selecting } from './select-samples';
import type { Matcher } from './syntax';
import type { Labels, Outcome } from './vector';

export interface LabelledSeries {
  readonly id: number;
  readonly labels: Labels;
  /** Monotonic until a restart. */
  readonly isCounter: boolean;
  readonly unit: Unit;
}

export interface MetricDescription {
  /** `gauge` or `counter` */
  readonly type: string;
  readonly help: string;
  readonly unit: string;
}

/**
 * Finds series by label. Returns those with samples since a given time, and possibly some inactive
 * ones.
 */
export interface SeriesIndex {
  /**
   * Sorted by labels.
   * @throws {AppError} INVALID for too many matches
   */
  find(matchers: readonly Matcher[], sinceMs: number): Promise<readonly LabelledSeries[]>;
  /** All label names. */
  labels(sinceMs: number): Promise<readonly string[]>;
  /** All values of a label. */
  values(label: string, sinceMs: number): Promise<readonly string[]>;
  /** Metadata by metric name. */
  describe(): Promise<Record<string, MetricDescription[]>>;
}

export interface SampleSource {
  /**
   * Yields each series in ID list order, with samples in [`fromMs`, `toMs`) and possibly others
   * around them. Memory is reused, so each is valid only until the next is read.
   */
  each(seriesIds: readonly number[], fromMs: number, toMs: number): Promise<Iterable<Samples>>;
  /** Absent if the source has only raw samples. */
  readonly history?: {
    /** Raw samples exist from `beginMs`. */
    bounds(): { readonly beginMs: number; readonly nowMs: number };
    /** By series, for the hours [`first`, `end`) since the epoch. */
    rollUps(
      seriesIds: readonly number[],
      first: number,
      end: number,
    ): Promise<ReadonlyMap<number, RollUps>>;
  };
}

/** Series with samples since a time that match any selector, or all if there are none. */
interface Selection {
  readonly selectors: readonly string[];
  readonly sinceMs: number;
}

export type PrometheusSource = ReturnType<typeof createPrometheusSource>;

/** A Prometheus-compatible query source. */
export function createPrometheusSource(
  index: SeriesIndex,
  store: SampleSource,
  options: QueryOptions = {},
) {
  return {
    /** Evaluates a query at each step. @throws {AppError} INVALID for what is not supported */
    async query(text: string, steps: Steps): Promise<Outcome> {
      const evaluation = new QueryEvaluation(selecting(index, store, options), steps, options);
      return withPosition(() => evaluation.evaluate(parseQuery(text)));
    },

    /** Evaluates an instant query, which may also yield a string or a range vector. */
    async instant(text: string, timeMs: number): Promise<InstantOutcome> {
      const steps = { startMs: timeMs, stepMs: 0, count: 1 };
      const evaluation = new QueryEvaluation(selecting(index, store, options), steps, options);
      return withPosition(() => evaluation.evaluateInstant(parseQuery(text)));
    },

    describe: (): Promise<Record<string, MetricDescription[]>> => index.describe(),

    series,

    /** Label names of the selected series. */
    async labels({ selectors, sinceMs }: Selection): Promise<readonly string[]> {
      return selectors.length === 0
        ? index.labels(sinceMs)
        : (await series({ selectors, sinceMs })).flatMap((labels) => Object.keys(labels));
    },

    /** A label's values in the selected series. */
    async values(label: string, { selectors, sinceMs }: Selection): Promise<readonly string[]> {
      return selectors.length === 0
        ? index.values(label, sinceMs)
        : (await series({ selectors, sinceMs })).flatMap((labels) => labels[label] ?? []);
    },
  };

  /** Label sets of the series matching any selector, such as `load{node="web"}`. */
  async function series({ selectors, sinceMs }: Selection): Promise<Labels[]> {
    if (selectors.length === 0) throw new AppError('INVALID', 'Expected match[]=<selector>.');
    const found = new Map<number, Labels>();
    for (const selector of selectors) {
      for (const { id, labels } of await withPosition(() =>
        index.find(matchersOf(selector), sinceMs),
      )) {
        found.set(id, labels);
      }
    }
    return [...found.values()];
  }
}

/** @throws {QueryError} unless the text is a plain selector */
export function matchersOf(selector: string): readonly Matcher[] {
  const expression = parseQuery(selector);
  if (expression.kind === 'selector' && expression.rangeMs === undefined) {
    return expression.matchers;
  }
  throw new QueryError('Expected a selector such as load{node="web"}', expression.at);
}

/** Adds the position in the query to its error. */
async function withPosition<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    const place = error.at === undefined ? '' : `Character ${error.at + 1}: `;
    throw new AppError('INVALID', `${place}${error.message}.`);
  }
}
