import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { CollectorTable } from '../agent/_components/collectors/collector-table';
import { findAgentNode } from '../find-node';

export const metadata = { title: 'Collectors' };

export default async function CollectorsPage({ params }: PageProps<'/nodes/[nodeId]/collectors'>) {
  const { nodeId } = await params;
  const user = await requireUser(`/nodes/${nodeId}/collectors`);
  const { id } = await findAgentNode(nodeId);
  const api = await serverApi();
  return (
    <CollectorTable
      nodeId={id}
      first={await api.collectors.list({ nodeId: id })}
      mayRun={user.role !== 'viewer'}
    />
  );
}
