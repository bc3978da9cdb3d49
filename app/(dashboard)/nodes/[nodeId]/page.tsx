import { AvailabilityCard } from '@/app/_components/availability-card';
import { ButtonLink } from '@/app/_components/ui/button';
import { LazyDisclosure } from '@/app/_components/ui/lazy-disclosure';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { PortTable } from './_components/lazy-device';
import { ParentsCard } from './_components/lazy-parents';
import { NodeProblems } from './_components/node-problems';
import { NodeVitals } from './_components/node-vitals';
import { SummaryCharts } from './_components/summary-charts';
import { findNode, lookUpDevice } from './find-node';

export default async function NodePage({ params }: PageProps<'/nodes/[nodeId]'>) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}`);
  const node = await findNode(nodeId);
  const api = await serverApi();
  const [device, collectors, availability, problems, dashboards] = await Promise.all([
    lookUpDevice(nodeId),
    api.collectors.list({ nodeId: node.id }),
    api.nodes.availability({ nodeId: node.id }),
    api.nodes.problems({ nodeId: node.id }),
    api.dashboards.ofNode({ nodeId: node.id }),
  ]);
  return (
    <>
      <NodeProblems firstNode={node} first={problems} />
      <NodeVitals first={node} />
      {dashboards.length > 0 && (
        <nav aria-label="Dashboards" className="flex flex-wrap items-center gap-2">
          <span className="text-ink-3">Dashboards</span>
          {dashboards.map(({ id, title }) => (
            <ButtonLink key={id} href={`/dashboards/${id}?node=${node.id}`} prefetch={false}>
              {title}
            </ButtonLink>
          ))}
        </nav>
      )}
      {device === undefined ? (
        <SummaryCharts node={node} first={collectors} />
      ) : (
        <PortTable first={device} />
      )}
      <LazyDisclosure summary="Availability and parents">
        <AvailabilityCard availability={availability} />
        <ParentsCard subject={{ ref: `node:${node.id}`, name: node.name }} />
      </LazyDisclosure>
    </>
  );
}
