import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { MonitorList } from './_components/monitor-list';

export const metadata = { title: 'Monitors' };

export default async function MonitorsPage() {
  const user = await requireUser('/monitors');
  const api = await serverApi();
  const [first, statusPage] = await Promise.all([api.monitors.list(), api.statusPage.settings()]);
  return <MonitorList first={first} statusPage={statusPage} mayPublish={user.role === 'admin'} />;
}
