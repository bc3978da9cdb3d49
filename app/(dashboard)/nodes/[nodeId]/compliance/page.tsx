import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { findAgentNode } from '../find-node';
import { NodeRules } from './_components/node-rules';

export const metadata = { title: 'Compliance' };

export default async function NodeCompliancePage({
  params,
}: PageProps<'/nodes/[nodeId]/compliance'>) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}/compliance`);
  const node = await findAgentNode(nodeId);
  const api = await serverApi();
  return <NodeRules nodeId={node.id} first={await api.compliance.onNode({ nodeId: node.id })} />;
}
