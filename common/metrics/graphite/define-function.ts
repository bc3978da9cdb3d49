import type { AggregationName } from './aggregations';
import type { TimeSeries } from './time-series';

/** A duration argument, as source text and in seconds. */
export interface Interval {
  readonly text: string;
  readonly seconds: number;
}

/** An aggregation with its original spelling, which series names repeat. */
export interface Aggregator {
  readonly text: string;
  readonly name: AggregationName;
}

/** Graphite's parameter types, as used by Grafana's editor, and their TypeScript types. */
export interface Kinds {
  seriesList: readonly TimeSeries[];
  /** Several lists, joined. */
  seriesLists: readonly TimeSeries[];
  integer: number;
  /** Infinity for `inf`. */
  intOrInf: number;
  float: number;
  string: string;
  boolean: boolean;
  interval: Interval;
  /** A point count or duration. */
  intOrInterval: number | Interval;
  /** 0-based index of a name segment. Negative values count from the end. */
  node: number;
  /** A segment index or tag name. */
  nodeOrTag: number | string;
  aggFunc: Aggregator;
  /** Reference series or a single number. */
  any: readonly TimeSeries[] | number;
}

export interface Parameter {
  readonly name: string;
  readonly type: keyof Kinds;
  /** Without a default, the parameter is required. A null default is passed through. */
  readonly default?: string | number | boolean | null;
  /** Takes all further arguments, as a list. */
  readonly multiple?: true;
}

type Given<P extends Parameter> = P extends { readonly multiple: true }
  ? P['type'] extends 'seriesLists'
    ? readonly TimeSeries[]
    : readonly Kinds[P['type']][]
  : Kinds[P['type']] | (P extends { readonly default: null } ? null : never);

export type ArgumentsOf<P extends readonly Parameter[]> = {
  readonly [Each in P[number] as Each['name']]: Given<Each>;
};

/** Selects steps that start in (`fromSeconds`, `untilSeconds`]. */
export interface QueryRange {
  readonly fromSeconds: number;
  readonly untilSeconds: number;
  /** Leading time that only fills a moving window and must not affect the step size. */
  readonly windowSeconds?: number;
}

/** Context passed to a function with its arguments. */
export interface FunctionTools {
  readonly range: QueryRange;
  /** Re-evaluates the first argument over another range, for look-back functions. */
  again(range: QueryRange): Promise<readonly TimeSeries[]>;
  /**
   * Call before allocating many values.
   * @throws {QueryError} if the budget is exceeded
   */
  spend(values: number): void;
}

type Result = readonly TimeSeries[] | Promise<readonly TimeSeries[]>;

/** As in Graphite's documentation, and as Grafana's editor groups them. */
export type FunctionGroup =
  | 'Alias'
  | 'Calculate'
  | 'Combine'
  | 'Filter Series'
  | 'Filter Data'
  | 'Sorting'
  | 'Special'
  | 'Transform';

interface Definition<P extends readonly Parameter[]> {
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly group: FunctionGroup;
  /** Help text. The first sentence is the summary. */
  readonly description: string;
  readonly parameters: P;
  apply(given: ArgumentsOf<P>, tools: FunctionTools): Result;
}

export interface GraphiteFunction extends Omit<Definition<readonly Parameter[]>, 'apply'> {
  apply(given: Readonly<Record<string, unknown>>, tools: FunctionTools): Result;
}

export function defineFunction<const P extends readonly Parameter[]>(
  definition: Definition<P>,
): GraphiteFunction {
  // `bindArguments` guarantees the declared parameter types.
  return definition as unknown as GraphiteFunction;
}

export const SERIES = { name: 'seriesList', type: 'seriesList' } as const;
export const SERIES_LISTS = { name: 'seriesLists', type: 'seriesLists', multiple: true } as const;
