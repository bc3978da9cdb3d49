import { notFound } from 'next/navigation';
import { requireUser } from '@/app/_lib/current-user';
import { isMissing } from '@/app/_lib/is-missing';
import { serverApi } from '@/app/_lib/server-api';
import { MonitorPageView } from '../_components/monitor-page-view';

export const metadata = { title: 'Monitor' };

export default async function MonitorPage({ params }: { params: Promise<{ name: string }> }) {
  const { name } = await params;
  await requireUser(`/monitors/${name}`);
  const first = await (await serverApi()).monitors.get({ name }).catch((error: unknown) => {
    if (isMissing(error)) notFound();
    throw error;
  });
  return <MonitorPageView key={name} first={first} />;
}
