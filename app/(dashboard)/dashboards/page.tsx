import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { DashboardTable } from './_components/dashboard-table';

export const metadata = { title: 'Metrics' };

export default async function MetricsPage() {
  const user = await requireUser('/dashboards');
  const api = await serverApi();
  return <DashboardTable list={await api.dashboards.list()} mayEdit={user.role !== 'viewer'} />;
}
