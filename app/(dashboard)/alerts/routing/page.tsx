import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { AlertTabs } from '../_components/alert-tabs';
import { RouteList } from './_components/route-list';

export const metadata = { title: 'Routing' };

export default async function RoutingPage() {
  const user = await requireUser('/alerts/routing');
  const api = await serverApi();
  const [routes, channels] = await Promise.all([api.routes.list(), api.channels.list()]);
  return (
    <>
      <PageHeader title="Alerts" note="Who is notified, and when" />
      <AlertTabs />
      <RouteList first={routes} firstChannels={channels} mayChange={user.role === 'admin'} />
    </>
  );
}
