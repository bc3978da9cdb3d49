import type { QueryRange } from './syntax';
import type { Outcome, VectorSeries } from './vector';

/** The evaluated arguments of a call, by type and in order. */
export interface Arguments {
  /** Undefined if an optional vector is omitted. */
  readonly series: readonly VectorSeries[] | undefined;
  /** One value per step for each scalar argument. */
  readonly numbers: readonly (readonly number[])[];
  readonly texts: readonly string[];
  readonly timesMs: readonly number[];
  readonly query: QueryRange;
}

/** A function without a range vector parameter. */
export interface InstantFunction {
  /** Parameter types; see `check-types.ts`. */
  readonly takes: string;
  readonly returnsScalar?: true;
  apply(given: Arguments): Outcome;
}
