'use client';
import { useQueryState } from 'nuqs';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { SelectField } from '@/app/_components/ui/select-field';
import { useNow } from '@/app/_lib/now';
import type { Topology } from '@/common/fleet/membership-view';
import { nodeStatus } from '@/common/fleet/node';
import { NodeModules } from '../../../nodes/[nodeId]/agent/_components/cluster/node-modules';

/** Raft stability, as one cluster member reports it. */
export function ZoneRaft({ topology }: { topology: Topology }) {
  const [chosenId, setChosenId] = useQueryState('node');
  const members = topology.nodes.filter(({ zone }) => zone !== '');
  const liveId = useNow(
    (nowMs) => members.find((node) => nodeStatus(node, nowMs) === 'live')?.id ?? '',
  );
  const nodeId = members.find(({ id }) => id === chosenId)?.id ?? liveId;
  if (nodeId === '') return <EmptyState title="No cluster member is reporting" />;
  return (
    <>
      <div className="sm:self-start">
        <SelectField
          isInline
          label="Reported by"
          value={nodeId}
          onChange={(id) => void setChosenId(id)}
          options={members.map(({ id, name, zone }) => ({ value: id, label: `${name} (${zone})` }))}
        />
      </div>
      <NodeModules nodeId={nodeId} isRaftOnly />
    </>
  );
}
