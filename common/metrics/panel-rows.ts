import type { Labels } from '@/common/base/metric';
import type { DashboardPanel } from './dashboard';

type PanelSeries = DashboardPanel['series'][number];

/** Identifies a series within its node. */
interface Identified {
  readonly metric: string;
  readonly labels: Labels;
  readonly path: string;
}

/** A panel's series in order, with display names. Shared by the dashboard and CLI. */
export function panelRows<Row extends Identified>(
  { series }: Pick<DashboardPanel, 'series'>,
  rows: readonly Row[],
): readonly { readonly row: Row; readonly label: string }[] {
  return series.flatMap((wanted) => {
    const found = rows.filter((row) => isSelected(wanted, row));
    return found.map((row) => ({ row, label: labelOf(wanted, row, found.length > 1) }));
  });
}

function isSelected(wanted: PanelSeries, { metric, labels, path }: Identified): boolean {
  if ('path' in wanted) return path === wanted.path;
  return (
    metric === wanted.metric &&
    Object.entries(wanted.labels).every(([name, value]) => labels[name] === value)
  );
}

function labelOf(wanted: PanelSeries, { labels, metric }: Identified, isOneOfMany: boolean) {
  const fixed = 'labels' in wanted ? wanted.labels : {};
  const varying = Object.entries(labels).filter(([name]) => !(name in fixed));
  const text = varying.map(([, value]) => value).join(' ');
  if (isOneOfMany && text !== '') return wanted.name === '' ? text : `${text} ${wanted.name}`;
  return wanted.name || text || metric.slice(metric.indexOf('.') + 1);
}
