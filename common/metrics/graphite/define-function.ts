import type { AggregationName } from './aggregations';
import type { TimeSeries } from './time-series';

/** What was given for a length of time, as it was written and in seconds. */
export interface Interval {
  readonly text: string;
  readonly seconds: number;
}

/** How to make one value of several, as it was written too: names of series repeat that. */
export interface Aggregator {
  readonly text: string;
  readonly name: AggregationName;
}

/** Graphite's names for kinds of parameters, which Grafana's editor knows, and what each gives. */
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
  /** A number of points, or a length of time. */
  intOrInterval: number | Interval;
  /** The place of a word in a metric's name, from 0; negative ones count from the end. */
  node: number;
  /** Or the name of a tag. */
  nodeOrTag: number | string;
  aggFunc: Aggregator;
  /** Series to hold against, or one number. */
  any: readonly TimeSeries[] | number;
}

export interface Parameter {
  readonly name: string;
  readonly type: keyof Kinds;
  /** Without one it must be given; null gives the function null. */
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

/** What is asked for: the steps that begin after `fromSeconds` and not after `untilSeconds`. */
export interface QueryRange {
  readonly fromSeconds: number;
  readonly untilSeconds: number;
  /** So much of its beginning only fills a window of some steps, and must not make these wider. */
  readonly windowSeconds?: number;
}

/** What a function may use besides its arguments. */
export interface FunctionTools {
  readonly range: QueryRange;
  /** The series of the first argument in another range: for what looks further back. */
  again(range: QueryRange): Promise<readonly TimeSeries[]>;
  /** To be called before making many values. @throws {QueryFault} when they are too many */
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
  /** For people who choose one; the first sentence says what it does. */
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
  // `bindArguments` gives each parameter what its type says.
  return definition as unknown as GraphiteFunction;
}

export const SERIES = { name: 'seriesList', type: 'seriesList' } as const;
export const SERIES_LISTS = { name: 'seriesLists', type: 'seriesLists', multiple: true } as const;
