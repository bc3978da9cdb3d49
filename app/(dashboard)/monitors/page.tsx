import { createLoader, type SearchParams } from 'nuqs/server';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { monitorQuery } from '@/common/monitoring/monitor-input';
import { MonitorList } from './_components/monitor-list';
import { MONITOR_PARAMS, MONITOR_URL_KEYS } from './_components/monitor-params';

export const metadata = { title: 'Monitors' };

export default async function MonitorsPage({
  searchParams,
}: {
  searchParams: Promise<SearchParams>;
}) {
  await requireUser('/monitors');
  const api = await serverApi();
  const query = monitorQuery.safeParse(
    await createLoader(MONITOR_PARAMS, MONITOR_URL_KEYS)(searchParams),
  ).data;
  return <MonitorList first={await api.monitors.page(query ?? {})} />;
}
