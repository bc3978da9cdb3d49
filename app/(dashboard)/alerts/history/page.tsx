import { createLoader, type SearchParams } from 'nuqs/server';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { AppError } from '@/common/base/errors';
import { alertParams, historyQueryOf } from '../_components/alert-params';
import { HistoryView } from './_components/history-view';

const readParams = createLoader(alertParams);

export const metadata = { title: 'Alert history' };

interface HistoryPageProps {
  readonly searchParams: Promise<SearchParams>;
}

export default async function HistoryPage({ searchParams }: HistoryPageProps) {
  await requireUser('/alerts/history');
  const params = await readParams(searchParams);
  const api = await serverApi();
  const first = await api.alerts.history(historyQueryOf(params)).catch((error: unknown) => {
    if (error instanceof Error && AppError.is(error.cause)) return undefined;
    throw error;
  });
  return <HistoryView first={first} firstParams={params} />;
}
