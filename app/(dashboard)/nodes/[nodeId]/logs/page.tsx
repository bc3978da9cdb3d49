import { MissingPermission } from '@/app/_components/missing-permission';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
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
  const { source = '', search = '', check = '', item = '' } = await searchParams;
  const api = await serverApi();
  const problem = { check: String(check).slice(0, 200), item: String(item).slice(0, 500) };
  const hints = await api.checks.logHints({ nodeId: node.id, ...problem });
  return (
    <NodeLogs nodeId={node.id} source={String(source)} search={String(search)} hints={hints} />
  );
}
