'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import { ChartLine } from 'lucide-react';
import { useRef, useState } from 'react';
import { stringify } from 'yaml';
import { useTimeRange } from '@/app/_components/chart/use-time-range';
import { Button } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { PageHeader } from '@/app/_components/ui/page-header';
import { TextField } from '@/app/_components/ui/text-field';
import { cx } from '@/app/_lib/cx';
import { useTRPC } from '@/app/_lib/trpc';
import type { DashboardDetail, ShownPanel } from '@/common/metrics/dashboard-view';
import { panelRows } from '@/common/metrics/panel-rows';
import { AddPanel } from './add-panel';
import { PanelControls } from './panel-controls';
import { PANEL_GRID, Panel, WIDTH_CLASSES } from './panel-grid';

interface Item {
  readonly id: number;
  readonly panel: ShownPanel;
}

const PANELS_MAX = 64;
const NONE = [] as const;

/** Adds, arranges and resizes a custom dashboard's panels, which show live data meanwhile. */
export function LayoutEditor({
  dashboard,
  onClose,
}: {
  dashboard: DashboardDetail;
  onClose: () => void;
}) {
  const trpc = useTRPC();
  const [title, setTitle] = useState(dashboard.title);
  const [items, setItems] = useState<readonly Item[]>(
    dashboard.panels.map((panel, id) => ({ id, panel })),
  );
  const dragged = useRef<number>(undefined);
  const [time, onTime] = useTimeRange();
  const { nodeId, group } = dashboard;
  const rows =
    useQuery(trpc.metrics.rows.queryOptions({ nodeId: nodeId ?? '' }, { enabled: nodeId !== null }))
      .data ?? NONE;
  const save = useMutation(trpc.dashboards.save.mutationOptions({ onSuccess: onClose }));
  const add = (panel: ShownPanel) =>
    setItems([...items, { id: Math.max(0, ...items.map(({ id }) => id)) + 1, panel }]);

  function move(from: number | undefined, to: number): void {
    const item = items[from ?? -1];
    if (item !== undefined)
      setItems(items.filter((other) => other !== item).toSpliced(to, 0, item));
  }

  function submit(): void {
    const file = { title, if_group: group, panels: items.map(({ panel }) => panel) };
    const text = stringify(
      file,
      (_, value) => (value === '' || value === null ? undefined : value),
      { lineWidth: 0 },
    );
    save.mutate({ name: dashboard.id, text });
  }

  return (
    <>
      <PageHeader
        title={`Edit ${dashboard.title}`}
        trail={[{ href: '/dashboards', label: 'Metrics' }]}
        note={
          /^\s*#/m.test(dashboard.text ?? '')
            ? 'Saving here removes the comments from the YAML file.'
            : undefined
        }
        actions={
          <>
            <Button variant="quiet" onClick={onClose}>
              Cancel
            </Button>
            <Button variant="primary" busy={save.isPending} onClick={submit}>
              Save
            </Button>
          </>
        }
      />
      <FormError>{save.error?.message}</FormError>
      <div className="grid items-start gap-4 rounded-lg border border-line bg-surface p-4 lg:grid-cols-[1fr_3fr]">
        <TextField
          label="Dashboard title"
          name="title"
          maxLength={120}
          value={title}
          onChange={({ target }) => setTitle(target.value)}
        />
        <AddPanel group={group} isFull={items.length >= PANELS_MAX} onAdd={add} />
      </div>
      {items.length === 0 && (
        <EmptyState icon={ChartLine} title="No panels yet">
          Select a metric above to add the first one.
        </EmptyState>
      )}
      <ul aria-label="Panels" className={PANEL_GRID}>
        {items.map(({ id, panel }, index) => (
          <li
            key={id}
            className={cx(
              'flex min-w-0 flex-col gap-2 rounded-lg border border-dashed border-line-strong p-2',
              WIDTH_CLASSES[panel.width ?? 'half'],
            )}
            onDragStart={() => {
              dragged.current = index;
            }}
            onDragEnd={() => {
              dragged.current = undefined;
            }}
            onDragOver={(event) => event.preventDefault()}
            onDrop={() => move(dragged.current, index)}
          >
            <PanelControls
              panel={panel}
              isFirst={index === 0}
              isLast={index === items.length - 1}
              onChange={(changed) => setItems(items.with(index, { id, panel: changed }))}
              onMove={(step) => move(index, index + step)}
              onRemove={() => setItems(items.toSpliced(index, 1))}
            />
            {'series' in panel && panelRows(panel, rows).length === 0 ? (
              <p className="p-4 text-ink-2">The preview node has no data for this panel.</p>
            ) : (
              <Panel
                panel={panel}
                rows={rows}
                nodeId={nodeId}
                time={time}
                onTime={onTime}
                collectors={NONE}
              />
            )}
          </li>
        ))}
      </ul>
    </>
  );
}
