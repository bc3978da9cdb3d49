'use client';

import { ErrorCard } from '@/app/_components/ui/error-card';
import type { CollectorView } from '@/common/fleet/node';
import { CollectorNotice } from '../../_components/collector-notice';
import { fieldOf } from '../../_components/prepare-processes';
import { useCollectors } from '../../_components/use-collectors';
import type { Workload } from '../../_components/workload-table';
import { WorkloadTable } from '../../_components/workload-table';

function workloadOf([name, facts]: [string, unknown]): Workload {
  const { state = 'unknown', health = 'none', image = '' } = Object(facts);
  const isRunning = state === 'running';
  const isFailing = health === 'unhealthy' || state === 'restarting' || state === 'dead';
  const kind = isRunning ? 'ok' : 'pending';
  return {
    name,
    isRunning,
    note: String(image),
    kind: isFailing ? 'critical' : kind,
    state: health === 'none' ? String(state) : `${state}, ${health}`,
  };
}

export function NodeContainers({
  nodeId,
  first,
}: {
  nodeId: string;
  first: readonly CollectorView[];
}) {
  const docker = useCollectors(nodeId, first).find(({ collector }) => collector === 'docker');
  if (docker?.state !== 'ok')
    return <CollectorNotice title="No container data" collector={docker} />;
  const problem = fieldOf(docker.facts, 'problem');
  if (typeof problem === 'string')
    return <ErrorCard title="The container engine is unavailable">{problem}</ErrorCard>;
  const workloads = Object.entries(Object(fieldOf(docker.facts, 'containers'))).map(workloadOf);
  return (
    <WorkloadTable
      nodeId={nodeId}
      title="Containers"
      metric="docker.containers"
      workloads={workloads}
    />
  );
}
