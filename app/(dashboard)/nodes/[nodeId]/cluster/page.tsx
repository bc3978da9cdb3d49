import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { NodeCluster } from '../agent/_components/cluster/node-cluster';
import { NodeModules } from '../agent/_components/cluster/node-modules';
import { findAgentNode } from '../find-node';

const EVENTS_SHOWN = 50;

export const metadata = { title: 'Cluster' };

export default async function NodeClusterPage({ params }: PageProps<'/nodes/[nodeId]/cluster'>) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}/cluster`);
  const { id } = await findAgentNode(nodeId);
  const api = await serverApi();
  const [first, events] = await Promise.all([
    api.membership.evidence({ nodeId: id }),
    api.membership.history({ nodeId: id, limit: EVENTS_SHOWN }),
  ]);
  return (
    <>
      <NodeCluster first={first} events={events} />
      <NodeModules nodeId={id} />
    </>
  );
}
