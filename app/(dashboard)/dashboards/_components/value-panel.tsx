import { CreateAlert } from '@/app/_components/chart/create-alert';
import { Card } from '@/app/_components/ui/card';
import { Meter } from '@/app/_components/ui/meter';
import { formatValue } from '@/common/base/format';
import type { DashboardPanel } from '@/common/metrics/dashboard';
import { panelRows } from '@/common/metrics/panel-rows';
import type { SeriesRow } from '@/common/metrics/range';
import { panelUnit } from './panel-spec';

interface ValuePanelProps {
  readonly nodeId: string | null;
  readonly panel: DashboardPanel;
  readonly rows: readonly SeriesRow[];
}

const SHOWN_MAX = 24;

/** Latest values as numbers or bars, largest first. */
export function ValuePanel({ nodeId, panel, rows }: ValuePanelProps) {
  const unit = panelUnit(panel, rows);
  const values = panelRows(panel, rows).map(({ row, label }) => ({
    key: row.path,
    label,
    value: row.lastValue,
  }));
  const isBar = panel.kind === 'bar';
  if (isBar) values.sort((a, b) => (b.value ?? 0) - (a.value ?? 0));
  const most = unit === 'percent' ? 100 : Math.max(0, ...values.map(({ value }) => value ?? 0));
  return (
    <Card
      title={panel.title}
      note={isBar ? 'now' : undefined}
      actions={
        <CreateAlert
          nodeId={nodeId ?? undefined}
          title={panel.title}
          series={panelRows(panel, rows).map(({ row }) => row)}
        />
      }
    >
      <ul className={isBar ? 'flex flex-col gap-2.5' : 'flex flex-wrap gap-x-8 gap-y-3'}>
        {values.slice(0, SHOWN_MAX).map(({ key, label, value }) =>
          isBar ? (
            <li key={key} className="grid grid-cols-[minmax(0,1fr)_auto] gap-x-3 gap-y-1">
              <span className="truncate" title={label}>
                {label}
              </span>
              <span className="tabular-nums">{formatValue(value, unit)}</span>
              <Meter
                percent={value === null || most === 0 ? null : (100 * value) / most}
                className="col-span-2"
              />
            </li>
          ) : (
            <li key={key} className="min-w-0">
              <p className="text-title font-medium tabular-nums">{formatValue(value, unit)}</p>
              <p className="truncate text-small text-ink-3">{label}</p>
            </li>
          ),
        )}
      </ul>
    </Card>
  );
}
