import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { findNode } from '../find-node';
import { NodeDashboards } from './_components/node-dashboards';

export const metadata = { title: 'Dashboards' };

interface NodeDashboardsPageProps {
  readonly params: Promise<{ nodeId: string }>;
}

export default async function NodeDashboardsPage({ params }: NodeDashboardsPageProps) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}/dashboards`);
  const { id } = await findNode(nodeId);
  const api = await serverApi();
  return <NodeDashboards nodeId={id} dashboards={await api.dashboards.ofNode({ nodeId: id })} />;
}
