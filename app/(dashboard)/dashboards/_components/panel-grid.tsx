'use client';
import { useMemo } from 'react';
import { ChartCard } from '@/app/_components/chart/chart-card';
import type { TimeRange } from '@/app/_components/chart/time-range';
import { cx } from '@/app/_lib/cx';
import { useSampleOutage } from '@/app/_lib/use-sample-outage';
import type { CollectorView } from '@/common/fleet/node';
import type { DashboardPanel } from '@/common/metrics/dashboard';
import type { PanelWidth, ShownPanel } from '@/common/metrics/dashboard-view';
import { panelRows } from '@/common/metrics/panel-rows';
import type { SeriesRow } from '@/common/metrics/range';
import { panelSpec } from './panel-spec';
import { TargetPanel } from './target-panel';
import { ValuePanel } from './value-panel';

export const PANEL_GRID = 'grid grid-cols-1 items-stretch gap-4 xl:grid-cols-6';

export const WIDTH_CLASSES: Readonly<Record<PanelWidth, string>> = {
  third: 'xl:col-span-2',
  half: 'xl:col-span-3',
  'two-thirds': 'xl:col-span-4',
  full: 'xl:col-span-6',
};

interface PanelGridProps {
  readonly panels: readonly ShownPanel[];
  /** The node used by panels that define `series`. */
  readonly nodeId: string | null;
  readonly rows: readonly SeriesRow[];
  readonly collectors: readonly CollectorView[];
  readonly time: TimeRange;
  readonly onTime: (time: TimeRange) => void;
}

/** A dashboard's panels. Those without data on this node are listed by name. */
export function PanelGrid({ panels, rows, ...rest }: PanelGridProps) {
  const isEmpty = (panel: ShownPanel) => 'series' in panel && panelRows(panel, rows).length === 0;
  const noRowsText =
    useSampleOutage() === null
      ? 'Waiting for metrics from this node'
      : 'Cannot load metrics from the sample store';
  const missing = panels.filter(isEmpty);
  return (
    <>
      <div className={PANEL_GRID}>
        {panels
          .filter((panel) => !isEmpty(panel))
          .map((panel) => (
            <div
              key={`${panels.indexOf(panel)} ${panel.title}`}
              className={cx('grid min-w-0 grid-cols-1', WIDTH_CLASSES[panel.width ?? 'half'])}
            >
              <Panel panel={panel} rows={rows} {...rest} />
            </div>
          ))}
      </div>
      {missing.length > 0 && (
        <p className="text-small text-ink-3">
          {rows.length > 0 ? 'Not available on this node' : noRowsText}:{' '}
          {missing.map(({ title }) => title).join(', ')}.
        </p>
      )}
    </>
  );
}

interface PanelProps extends Omit<PanelGridProps, 'panels'> {
  readonly panel: ShownPanel;
}

export function Panel({ panel, rows, ...rest }: PanelProps) {
  if ('targets' in panel)
    return <TargetPanel panel={panel} time={rest.time} onTime={rest.onTime} />;
  if (panel.kind === 'number' || panel.kind === 'bar')
    return <ValuePanel nodeId={rest.nodeId} panel={panel} rows={rows} />;
  return <LinePanel panel={panel} rows={rows} {...rest} />;
}

interface LinePanelProps extends Omit<PanelProps, 'panel'> {
  readonly panel: DashboardPanel;
}

function LinePanel({ panel, rows, nodeId, collectors, time, onTime }: LinePanelProps) {
  // Latest values refresh every 30 s. Rebuild the chart only when the set of series changes.
  const known = panelRows(panel, rows)
    .map(({ row }) => row.seriesId)
    .join();
  // biome-ignore lint/correctness/useExhaustiveDependencies: see above
  const spec = useMemo(() => panelSpec(panel, rows), [panel, known]);
  if (spec === undefined || nodeId === null) return null;
  const collector = collectors.find((one) => one.collector === spec.collector);
  return (
    <ChartCard nodeId={nodeId} spec={spec} collector={collector} time={time} onTime={onTime} />
  );
}
