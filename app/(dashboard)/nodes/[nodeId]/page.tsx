import { AvailabilityCard } from '@/app/_components/availability-card';
import { ParentsCard } from '@/app/_components/parents/parents-card';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { PortTable } from './_components/lazy-device';
import { NodeProblems } from './_components/node-problems';
import { NodeVitals } from './_components/node-vitals';
import { SummaryCharts } from './_components/summary-charts';
import { findNode, lookUpDevice } from './find-node';

export default async function NodePage({ params }: PageProps<'/nodes/[nodeId]'>) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}`);
  const node = await findNode(nodeId);
  const api = await serverApi();
  const [device, collectors, availability, problems] = await Promise.all([
    lookUpDevice(nodeId),
    api.collectors.list({ nodeId: node.id }),
    api.nodes.availability({ nodeId: node.id }),
    api.nodes.problems({ nodeId: node.id }),
  ]);
  return (
    <>
      <NodeProblems firstNode={node} first={problems} />
      <NodeVitals first={node} />
      {device === undefined ? (
        <SummaryCharts node={node} first={collectors} />
      ) : (
        <PortTable first={device} />
      )}
      <AvailabilityCard availability={availability} />
      <ParentsCard subject={{ ref: `node:${node.id}`, name: node.name }} />
    </>
  );
}
