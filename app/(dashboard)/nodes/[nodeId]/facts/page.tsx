import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { FactTree } from '../agent/_components/facts/fact-tree';
import { findAgentNode } from '../find-node';

export const metadata = { title: 'Facts' };

export default async function FactsPage({ params }: PageProps<'/nodes/[nodeId]/facts'>) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}/facts`);
  const { id } = await findAgentNode(nodeId);
  const api = await serverApi();
  return <FactTree nodeId={id} first={await api.collectors.list({ nodeId: id })} />;
}
