import type { Unit } from '@/common/base/metric';
import type { Range, RangeSeries, SeriesRow, SeriesSelector } from '@/common/metrics/range';

/** One of eight colours, used consistently across charts, or that of a threshold. */
export type ChartColour = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 'warning' | 'critical';

/** One value per bucket; null if there was no sample. */
export type Values = readonly (number | null)[];

/** One line of a chart and of its legend. */
export interface ChartSeries {
  readonly key: string;
  readonly label: string;
  readonly colour: ChartColour;
  readonly mean: Values;
  readonly min: Values;
  readonly max: Values;
  /** `peak`: a thin line over a stack; `reference`: a dashed comparison line. */
  readonly role?: 'peak' | 'reference';
  /** Drawn dashed below zero. Displayed values stay positive. */
  readonly down?: boolean;
  /** Excluded from axis scaling. */
  readonly offScale?: boolean;
  /** Lengths of dashes and gaps in pixels. Set by `withDashes`. */
  readonly dash?: readonly number[];
}

export interface ChartOutage {
  readonly startMs: number;
  /** Null while it lasts. */
  readonly endMs: number | null;
}

/** Converts query results to chart series. */
export interface ChartDisplay {
  readonly title: string;
  readonly unit: Unit;
  readonly stacked?: boolean;
  /** Fixed axis maximum, such as 100 for percent. */
  readonly valueMax?: number;
  /** The metric that "Create alert" preselects. */
  readonly alertMetric?: string;
  readonly hidesCreateAlert?: boolean;
  /** Why the data is approximate or incomplete. */
  readonly warnings?: readonly string[];
  /** Shaded behind the lines. */
  readonly outages?: readonly ChartOutage[];
  prepare(range: Range): readonly ChartSeries[];
}

/** A node chart's query and display settings. */
export interface ChartSpec extends ChartDisplay {
  readonly id: string;
  /** Its interval gives the sample spacing, and its state explains missing data. */
  readonly collector: string;
  readonly select: readonly SeriesSelector[];
  /** For optional features: whether the node's series show that the chart applies. */
  isThere?(rows: readonly SeriesRow[]): boolean;
}

const DASHES = [[], [9, 4], [2, 3], [9, 3, 2, 3]] as const;

/** Gives each reuse of a colour another dash pattern, which makes 32 distinct lines. */
export function withDashes(series: readonly ChartSeries[]): ChartSeries[] {
  const uses = new Map<string, number>();
  return series.map((one) => {
    if (one.role !== undefined) return one;
    const look = `${one.colour} ${one.down === true}`;
    const earlier = uses.get(look) ?? 0;
    uses.set(look, earlier + 1);
    const dash = DASHES[earlier % DASHES.length] ?? [];
    return dash.length === 0 ? one : { ...one, dash };
  });
}

/** The first series of a metric, with the labels given. */
export function seriesOf(
  range: Range,
  metric: string,
  labels: Readonly<Record<string, string>> = {},
): RangeSeries | undefined {
  return range.series.find(
    (series) =>
      series.metric === metric &&
      Object.entries(labels).every(([name, value]) => series.labels[name] === value),
  );
}

/** Combines series by bucket; null if any input is null. */
export function combine(
  columns: readonly Values[],
  of: (...values: readonly number[]) => number,
): Values {
  const length = columns[0]?.length ?? 0;
  return Array.from({ length }, (_, index) => {
    const values = columns.map((column) => column[index] ?? null);
    return values.every((value) => value !== null) ? of(...values) : null;
  });
}

/** Whether a series has any positive value. */
export function isEverPositive({ max }: Pick<ChartSeries, 'max'>): boolean {
  return max.some((value) => value !== null && value > 0);
}
