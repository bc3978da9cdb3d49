/** A parsed query. `at` is the offset of a node in the query text. */
export type Expression =
  | { readonly kind: 'number'; readonly value: number; readonly at: number }
  | { readonly kind: 'string'; readonly value: string; readonly at: number }
  | Selector
  | Subquery
  | Call
  | Aggregation
  | Operation;

export interface Matcher {
  readonly label: string;
  readonly operator: '=' | '!=' | '=~' | '!~';
  readonly value: string;
}

/** The time range of the outermost query. The step of an instant query is 0. */
export interface QueryRange {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

/** A duration or time; a function if it depends on `step()`, `range()`, `start()` or `end()`. */
export type Milliseconds = number | ((query: QueryRange) => number);

export interface TimeModifiers {
  readonly offsetMs: Milliseconds;
  /** Set by `@`. */
  readonly pinnedMs?: Milliseconds;
}

export interface Selector extends TimeModifiers {
  readonly kind: 'selector';
  /** The metric name is a matcher on `__name__`. */
  readonly matchers: readonly Matcher[];
  /** Of `metric[5m]`; undefined for an instant selector. */
  readonly rangeMs: Milliseconds | undefined;
  readonly at: number;
}

export interface Subquery extends TimeModifiers {
  readonly kind: 'subquery';
  readonly of: Expression;
  readonly rangeMs: Milliseconds;
  readonly stepMs: Milliseconds | undefined;
  readonly at: number;
}

export interface Call {
  readonly kind: 'call';
  readonly name: string;
  readonly arguments: readonly Expression[];
  readonly at: number;
}

/** Selects the named labels (`by`, `on`) or all others (`without`, `ignoring`). */
export interface Grouping {
  readonly isOnly: boolean;
  readonly labels: readonly string[];
}

export interface Aggregation {
  readonly kind: 'aggregation';
  readonly name: string;
  /** Of `topk(3, …)`. */
  readonly parameter: Expression | undefined;
  readonly of: Expression;
  readonly by: Grouping;
  readonly at: number;
}

export interface Operation {
  readonly kind: 'operation';
  readonly operator: string;
  /** A comparison yields 0 or 1 instead of filtering. */
  readonly isBool: boolean;
  readonly matching: Grouping;
  /** `group_left` or `group_right`: the "many" side, and the labels copied from the other. */
  readonly group?: { readonly side: 'left' | 'right'; readonly labels: readonly string[] };
  readonly left: Expression;
  readonly right: Expression;
  readonly at: number;
}
