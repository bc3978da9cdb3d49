import { createLoader, type SearchParams } from 'nuqs/server';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { AppError } from '@/common/base/errors';
import { alertParams, openQueryOf } from './_components/alert-params';
import { OpenView } from './_components/open-view';

const readParams = createLoader(alertParams);

export const metadata = { title: 'Alerts' };

interface AlertsPageProps {
  readonly searchParams: Promise<SearchParams>;
}

export default async function AlertsPage({ searchParams }: AlertsPageProps) {
  const user = await requireUser('/alerts');
  const params = await readParams(searchParams);
  const api = await serverApi();
  const [first, channels] = await Promise.all([
    api.alerts.list(openQueryOf(params)).catch((error: unknown) => {
      // The URL may contain an invalid expression. The client refetches and shows the error.
      if (error instanceof Error && AppError.is(error.cause)) return undefined;
      throw error;
    }),
    api.channels.list(),
  ]);
  const mayAct = user.role !== 'viewer';
  return <OpenView first={first} firstParams={params} channels={channels} mayAct={mayAct} />;
}
