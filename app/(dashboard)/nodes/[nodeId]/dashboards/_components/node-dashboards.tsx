'use client';
import Link from 'next/link';
import { useMemo } from 'react';
import { ChangesButton } from '@/app/_components/chart/changes-button';
import { TimeControls } from '@/app/_components/chart/time-controls';
import { useTimeRange } from '@/app/_components/chart/use-time-range';
import { EmptyState } from '@/app/_components/ui/empty-state';
import type { ShownDashboard } from '@/common/metrics/dashboard-view';
import { PanelsOfNode } from '../../../../dashboards/_components/dashboard-view';

interface NodeDashboardsProps {
  readonly nodeId: string;
  readonly dashboards: readonly ShownDashboard[];
}

/** The dashboards that match a node's groups. */
export function NodeDashboards({ nodeId, dashboards }: NodeDashboardsProps) {
  const [time, onTime] = useTimeRange();
  const nodeIds = useMemo(() => [nodeId], [nodeId]);
  if (dashboards.length === 0) {
    return (
      <EmptyState title="No dashboard for this node">
        Packs provide dashboards for groups such as linux or redis. They appear after the agent’s
        first reports.
      </EmptyState>
    );
  }
  return (
    <>
      <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
        <TimeControls time={time} onTime={onTime} />
        <ChangesButton nodeIds={nodeIds} time={time} />
      </div>
      {dashboards.map(({ id, title, panels }) => (
        <section key={id} aria-label={title} className="flex flex-col gap-3">
          <p className="font-medium">
            <Link
              href={`/dashboards/${id}?node=${nodeId}`}
              prefetch={false}
              className="hover:underline"
            >
              {title}
            </Link>
          </p>
          <PanelsOfNode nodeId={nodeId} panels={panels} time={time} onTime={onTime} />
        </section>
      ))}
    </>
  );
}
