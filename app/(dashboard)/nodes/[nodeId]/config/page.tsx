import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { ConfigView } from '../agent/_components/config/config-view';
import { findAgentNode } from '../find-node';

export const metadata = { title: 'Config' };

interface ConfigPageProps {
  readonly params: Promise<{ nodeId: string }>;
}

export default async function ConfigPage({ params }: ConfigPageProps) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}/config`);
  const node = await findAgentNode(nodeId);
  const api = await serverApi();
  const first = await api.configuration.onNode({ nodeId: node.id });
  return <ConfigView node={node} first={first} />;
}
