import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { findAgentNode } from '../find-node';
import { NodeProcesses } from '../workloads/_components/node-processes';

export const metadata = { title: 'Processes' };

export default async function ProcessesPage({ params }: { params: Promise<{ nodeId: string }> }) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}/processes`);
  const { id } = await findAgentNode(nodeId);
  const api = await serverApi();
  return <NodeProcesses nodeId={id} first={await api.collectors.list({ nodeId: id })} />;
}
