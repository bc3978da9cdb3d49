import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { MonitorList } from './_components/monitor-list';

export const metadata = { title: 'Monitors' };

export default async function MonitorsPage() {
  await requireUser('/monitors');
  const api = await serverApi();
  return <MonitorList first={await api.monitors.list()} />;
}
