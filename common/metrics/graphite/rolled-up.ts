import type { AggregationName } from './aggregations';
import type { RolledUp, TimeSeries, Value } from './time-series';

/** NaN never occurs in samples or their aggregates. */
export const GAP = Number.NaN;

export type RollUpColumns = Omit<RolledUp, 'values'>;

export function emptyRollUps(count: number): RollUpColumns {
  const column = () => new Float64Array(count).fill(GAP);
  return { sum: column(), min: column(), max: column() };
}

export function addSample({ sum, min, max }: RollUpColumns, step: number, value: number): void {
  const isFirst = Number.isNaN(min[step]);
  sum[step] = isFirst ? value : (sum[step] as number) + value;
  min[step] = isFirst ? value : Math.min(min[step] as number, value);
  max[step] = isFirst ? value : Math.max(max[step] as number, value);
}

/**
 * Input values for sums and extremes. Downsampled metrics use rollups instead of averages, so that
 * sums do not shrink and peaks do not vanish over long ranges.
 */
export function valuesFor(
  { values, rolledUp }: Pick<TimeSeries, 'values' | 'rolledUp'>,
  how: AggregationName,
): readonly Value[] {
  const isKept = how === 'sum' || how === 'min' || how === 'max';
  return isKept && rolledUp?.values === values ? withGaps(rolledUp[how]) : values;
}

export function withGaps(column: Float64Array): Value[] {
  const values = new Array<Value>(column.length);
  for (let index = 0; index < column.length; index++) {
    const value = column[index] as number;
    values[index] = Number.isNaN(value) ? null : value;
  }
  return values;
}
