import type { ChartColour, ChartSeries, ChartSpec } from '@/app/_components/chart/chart-series';
import type { Unit } from '@/common/base/metric';
import type { DashboardPanel } from '@/common/metrics/dashboard';
import { panelRows } from '@/common/metrics/panel-rows';
import type { RangeSeries, SeriesRow } from '@/common/metrics/range';

const COLOURS = 8;

/** The panel's unit, falling back to that of its series. */
export function panelUnit(panel: DashboardPanel, rows: readonly SeriesRow[]): Unit {
  return panel.unit ?? panelRows(panel, rows)[0]?.row.unit ?? 'count';
}

/** Chart spec for a line panel; undefined if the node has no matching series. */
export function panelSpec(
  panel: DashboardPanel,
  rows: readonly SeriesRow[],
): ChartSpec | undefined {
  const [first] = panelRows(panel, rows);
  if (first === undefined) return undefined;
  const unit = panelUnit(panel, rows);
  const select = panel.series.flatMap((wanted) => {
    if ('metric' in wanted) return [{ metric: wanted.metric, labels: wanted.labels }];
    const row = rows.find(({ path }) => path === wanted.path);
    return row === undefined ? [] : [{ metric: row.metric, labels: row.labels }];
  });
  return {
    id: panel.title,
    title: panel.title,
    unit,
    select,
    collector: first.row.metric.split('.', 1)[0] ?? '',
    stacked: panel.kind === 'area',
    ...(unit === 'percent' && { valueMax: 100 }),
    prepare: (range) =>
      panelRows(panel, range.series).map(({ row, label }, index) => lineOf(row, label, index)),
  };
}

function lineOf({ mean, min, max, path }: RangeSeries, label: string, index: number): ChartSeries {
  const colour = ((index % COLOURS) + 1) as ChartColour;
  return { key: path, label, colour, mean, min, max };
}
