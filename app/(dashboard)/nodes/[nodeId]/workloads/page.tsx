import type { ReactElement } from 'react';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { findAgentNode } from '../find-node';
import { NodeContainers } from './_components/node-containers';
import { NodeProcesses } from './_components/node-processes';
import { NodeUnits } from './_components/node-units';

export const metadata = { title: 'Workloads' };

export default async function WorkloadsPage({
  params,
}: PageProps<'/nodes/[nodeId]/workloads'>): Promise<ReactElement> {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}/workloads`);
  const { id } = await findAgentNode(nodeId);
  const first = await (await serverApi()).collectors.list({ nodeId: id });
  return (
    <>
      <NodeContainers nodeId={id} first={first} />
      <NodeUnits nodeId={id} first={first} />
      <NodeProcesses nodeId={id} first={first} />
    </>
  );
}
