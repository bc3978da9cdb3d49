import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { findAgentNode } from '../find-node';
import { NodeServices } from '../workloads/_components/node-units';

export const metadata = { title: 'Services' };

export default async function ServicesPage({ params }: { params: Promise<{ nodeId: string }> }) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}/services`);
  const { id } = await findAgentNode(nodeId);
  const api = await serverApi();
  return <NodeServices nodeId={id} first={await api.collectors.list({ nodeId: id })} />;
}
