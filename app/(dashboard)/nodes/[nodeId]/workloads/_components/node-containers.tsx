'use client';

import { ErrorCard } from '@/app/_components/ui/error-card';
import type { CollectorView } from '@/common/fleet/node';
import { containerGroups, type GroupedContainer } from '@/common/monitoring/container-groups';
import { CollectorNotice } from '../../_components/collector-notice';
import { fieldOf } from '../../_components/prepare-processes';
import { useCollectors } from '../../_components/use-collectors';
import type { Workload } from '../../_components/workload-table';
import { WorkloadTable } from '../../_components/workload-table';

interface Container extends GroupedContainer {
  readonly state?: string;
  readonly health?: string;
  readonly image?: string;
  readonly problem?: string;
}

function workloadOf(container: Container): Workload {
  const { name, state = 'unknown', health = 'none', image = '', service, problem } = container;
  const isRunning = state === 'running';
  const isFailing = health === 'unhealthy' || state === 'restarting' || state === 'dead';
  const kind = isRunning ? 'ok' : 'pending';
  return {
    name,
    isRunning,
    note: [service && `service ${service}`, image, problem].filter(Boolean).join(' · '),
    kind: isFailing || problem ? 'critical' : kind,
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
  const containers = Object.entries(Object(fieldOf(docker.facts, 'containers'))).map(
    ([name, facts]): Container => ({ ...Object(facts), name }),
  );
  const engines: { state: string; text: string }[] = Object.values(
    Object(fieldOf(docker.facts, 'engines')),
  );
  const problems = new Set([
    ...(typeof problem === 'string' ? [problem] : []),
    ...engines.flatMap(({ state, text }) => (state === 'up' ? [] : text)),
  ]);
  const groups = containerGroups(containers);
  if (groups.length === 0 && problems.size === 0) groups.push(['Containers', []]);
  return (
    <div className="flex min-w-0 flex-col gap-4">
      {[...problems].map((text) => (
        <ErrorCard key={text} title="A container engine is unavailable">
          {text}
        </ErrorCard>
      ))}
      {groups.map(([title, some]) => (
        <WorkloadTable
          key={title}
          nodeId={nodeId}
          title={title}
          metric="docker.containers"
          workloads={some.map(workloadOf)}
        />
      ))}
    </div>
  );
}
