import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { findAgentNode } from '../find-node';
import { NodeContainers } from '../workloads/_components/node-containers';

export const metadata = { title: 'Containers' };

export default async function ContainersPage({ params }: { params: Promise<{ nodeId: string }> }) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}/containers`);
  const { id } = await findAgentNode(nodeId);
  const api = await serverApi();
  return <NodeContainers nodeId={id} first={await api.collectors.list({ nodeId: id })} />;
}
