import { QueryError } from './query-error';
import type { Value } from './time-series';

/**
 * Graphite's percentile: rank n/100 · (count + 1), rounded up or, with `interpolate`, interpolated.
 * Gaps are ignored, and all-gap input yields a gap.
 */
export function percentile(values: readonly Value[], n: number, interpolate = false): Value {
  if (n <= 0 || n > 100) throw new QueryError('Expected a percentile above 0 and at most 100');
  const sorted = values.filter((value) => value !== null).sort((a, b) => a - b);
  if (sorted.length === 0) return null;
  const place = (n / 100) * (sorted.length + 1);
  const rank = interpolate ? Math.floor(place) : Math.ceil(place);
  const index = Math.min(Math.max(rank, 1), sorted.length) - 1;
  const value = sorted[index] as number;
  const next = sorted[rank];
  if (!interpolate || next === undefined) return value;
  return value + (place - rank) * (next - value);
}
