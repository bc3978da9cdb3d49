import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { AlertTabs } from '../_components/alert-tabs';
import { RouteList } from './_components/route-list';

export const metadata = { title: 'Routing' };

export default async function RoutingPage() {
  const user = await requireUser('/alerts/routing');
  const api = await serverApi();
  const [routes, status, channels] = await Promise.all([
    api.routes.list(),
    api.routes.status(),
    api.channels.list(),
  ]);
  return (
    <>
      <PageHeader title="Alerts" note="Routes, on-call rotas and escalation" />
      <AlertTabs />
      <RouteList first={routes} firstChannels={channels} firstStatus={status} role={user.role} />
    </>
  );
}
