import { MissingPermission } from '@/app/_components/missing-permission';
import { requireUser } from '@/app/_lib/current-user';
import { findAgentNode } from '../find-node';
import { NodeLogs } from './_components/node-logs';

export const metadata = { title: 'Logs' };

export default async function NodeLogsPage({
  params,
  searchParams,
}: PageProps<'/nodes/[nodeId]/logs'>) {
  const { nodeId } = await params;
  const user = await requireUser(`/nodes/${nodeId}/logs`);
  const { role, grants } = user;
  const node = await findAgentNode(nodeId);
  if (role === 'viewer' || !grants.includes('exec')) return <MissingPermission grant="exec" />;
  const { source = '', search = '', check = '' } = await searchParams;
  return (
    <NodeLogs
      nodeId={node.id}
      source={String(source)}
      search={String(search)}
      check={String(check)}
    />
  );
}
