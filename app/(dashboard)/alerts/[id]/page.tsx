import { notFound } from 'next/navigation';
import { requireUser } from '@/app/_lib/current-user';
import { isMissing } from '@/app/_lib/is-missing';
import { serverApi } from '@/app/_lib/server-api';
import { IncidentView } from './_components/incident-view';

export async function generateMetadata({ params }: PageProps<'/alerts/[id]'>) {
  return { title: `Alert ${(await params).id.slice(0, 15)}` };
}

export default async function IncidentPage({ params }: PageProps<'/alerts/[id]'>) {
  const { id } = await params;
  const user = await requireUser(`/alerts/${encodeURIComponent(id)}`);
  const api = await serverApi();
  const incident = await api.alerts.one({ id }).catch((error: unknown) => {
    if (isMissing(error)) notFound();
    throw error;
  });
  const mayAct = user.role !== 'viewer';
  return (
    <IncidentView
      first={incident}
      mayAct={mayAct}
      mayReadLogs={mayAct && user.grants.includes('exec')}
    />
  );
}
