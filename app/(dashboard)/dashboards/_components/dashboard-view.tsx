'use client';
import { useQuery } from '@tanstack/react-query';
import dynamic from 'next/dynamic';
import { parseAsBoolean, parseAsString, useQueryState } from 'nuqs';
import { useMemo } from 'react';
import { ChangesButton } from '@/app/_components/chart/changes-button';
import { TimeControls } from '@/app/_components/chart/time-controls';
import { useTimeRange } from '@/app/_components/chart/use-time-range';
import { NodePicker } from '@/app/_components/node-picker';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import type { DashboardDetail } from '@/common/metrics/dashboard-view';
import { useCollectors } from '../../nodes/[nodeId]/_components/use-collectors';
import { useSeriesRows } from '../../nodes/[nodeId]/_components/use-series-rows';
import { DashboardActions } from './dashboard-actions';
import { PanelGrid } from './panel-grid';

interface DashboardViewProps {
  readonly dashboard: DashboardDetail;
  readonly mayEdit: boolean;
}

const NONE = [] as const;

const LayoutEditor = dynamic(
  () => import('./layout-editor').then((module) => module.LayoutEditor),
  { ssr: false },
);

/** A dashboard for one node, or for all nodes if its panels are fleet-wide. */
export function DashboardView({ dashboard, mayEdit }: DashboardViewProps) {
  const { panels, title, pack, group, id } = dashboard;
  const [chosen, setChosen] = useQueryState('node', parseAsString.withOptions({ history: 'push' }));
  const [isEditing, setEditing] = useQueryState('edit', parseAsBoolean.withDefault(false));
  const [time, onTime] = useTimeRange();
  const needsNode = panels.some((panel) => 'series' in panel);
  const nodeId = needsNode ? (chosen ?? dashboard.nodeId) : null;
  const nodeIds = useMemo(() => (nodeId === null ? [] : [nodeId]), [nodeId]);
  useCopyCall({
    title: 'This dashboard',
    path: 'dashboards.get',
    type: 'query',
    input: { id },
    onNode: pack === null ? undefined : `opsbro dashboards show ${id}`,
  });
  if (isEditing && mayEdit && pack === null)
    return (
      <LayoutEditor
        dashboard={dashboard}
        onClose={() => void setEditing(null, { shallow: false })}
      />
    );
  return (
    <>
      {' '}
      <PageHeader
        title={title}
        trail={[{ href: '/dashboards', label: 'Metrics' }]}
        note={group === '' ? undefined : `For nodes in ${group}`}
        actions={
          <DashboardActions
            dashboard={dashboard}
            mayEdit={mayEdit}
            onEdit={() => void setEditing(true)}
          />
        }
      />
      <div className="flex flex-wrap items-end gap-x-4 gap-y-2 kiosk:hidden">
        {needsNode && nodeId !== null && (
          <DashboardNode nodeId={nodeId} onNode={(next) => void setChosen(next)} />
        )}
        <TimeControls time={time} onTime={onTime} />
        <ChangesButton nodeIds={nodeIds} time={time} />
      </div>
      {panels.length === 0 && (
        <EmptyState title="No panels yet">
          Select Edit to add panels, or use “Add to a dashboard” in Explore.
        </EmptyState>
      )}
      {needsNode && nodeId === null && (
        <EmptyState title="No matching nodes">
          There are no nodes in {group === '' ? 'the fleet' : group}. The dashboard updates when one
          joins.
        </EmptyState>
      )}
      {nodeId === null ? (
        <PanelGrid
          panels={panels}
          nodeId={nodeId}
          time={time}
          onTime={onTime}
          rows={NONE}
          collectors={NONE}
        />
      ) : (
        <PanelsOfNode panels={panels} nodeId={nodeId} time={time} onTime={onTime} />
      )}
    </>
  );
}

type PanelsOfNodeProps = Pick<Parameters<typeof PanelGrid>[0], 'panels' | 'time' | 'onTime'> & {
  readonly nodeId: string;
};

/** Panels with one node's data. */
function PanelsOfNode({ nodeId, ...rest }: PanelsOfNodeProps) {
  const rows = useSeriesRows(nodeId);
  const collectors = useCollectors(nodeId, NONE);
  return <PanelGrid nodeId={nodeId} rows={rows} collectors={collectors} {...rest} />;
}

interface DashboardNodeProps {
  readonly nodeId: string;
  readonly onNode: (nodeId: string) => void;
}

/** Node selector. */
function DashboardNode({ nodeId, onNode }: DashboardNodeProps) {
  const trpc = useTRPC();
  const { data } = useQuery(trpc.nodes.find.queryOptions({ nodeId }, { retry: false }));
  return (
    <div className="w-full sm:w-56">
      <NodePicker node={data} onPick={({ id }) => onNode(id)} />
    </div>
  );
}
