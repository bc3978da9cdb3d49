import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { runtime } from '@/server/api/services';
import { StatusPageView } from './_components/status-page-view';

export const metadata = { title: 'Status page' };

export default async function StatusPageAdminPage() {
  const user = await requireUser('/status-page');
  const api = await serverApi();
  const [settings, notes] = await Promise.all([
    api.statusPage.settings(),
    api.statusPage.incidents(),
  ]);
  return (
    <StatusPageView
      settings={settings}
      notes={notes}
      origin={runtime().services.statusPage.origin}
      mayPublish={user.role === 'admin'}
    />
  );
}
