'use client';

import type { CollectorView } from '@/common/fleet/node';
import { CollectorNotice } from '../../_components/collector-notice';
import { fieldOf } from '../../_components/prepare-processes';
import { useCollectors } from '../../_components/use-collectors';
import type { Workload } from '../../_components/workload-table';
import { WorkloadTable } from '../../_components/workload-table';

/** A unit in several lists gets the state of the last one. */
const LISTS = [
  ['ended_services', 'pending', 'Stopped'],
  ['running_services', 'ok', 'Running'],
  ['crash_looping', 'critical', 'Restarting repeatedly'],
  ['failed_units', 'critical', 'Failed'],
] as const;

export function NodeUnits({ nodeId, first }: { nodeId: string; first: readonly CollectorView[] }) {
  const units = useCollectors(nodeId, first).find(({ collector }) => collector === 'systemd_units');
  const workloads = new Map<string, Workload>();
  for (const [fact, kind, state] of LISTS) {
    const names = fieldOf(units?.facts, fact);
    for (const unit of Array.isArray(names) ? names : []) {
      const name = String(unit);
      workloads.set(name.replace(/\.service$/, ''), {
        name,
        kind,
        state,
        isRunning: kind === 'ok',
      });
    }
  }
  if (units?.state !== 'ok') return <CollectorNotice title="No unit data" collector={units} />;
  return (
    <WorkloadTable
      nodeId={nodeId}
      title="Units"
      metric="systemd_units.services"
      workloads={[...workloads.values()]}
    />
  );
}
