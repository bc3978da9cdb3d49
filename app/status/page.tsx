import { notFound } from 'next/navigation';
import { FEED_PATH } from '@/common/monitoring/public-status';
import { runtime } from '@/server/api/services';
import { StatusView } from './status-view';

export const dynamic = 'force-dynamic';

export async function generateMetadata() {
  const status = await runtime().services.statusPage.show();
  if (status === null) return {};
  return {
    title: { absolute: status.title },
    alternates: { types: { 'application/atom+xml': FEED_PATH } },
  };
}

/** The only page that needs no account. */
export default async function StatusPage() {
  const status = await runtime().services.statusPage.show();
  if (status === null) notFound();
  return <StatusView status={status} />;
}
