import { cookies } from 'next/headers';
import { createLoader } from 'nuqs/server';
import { requireUser } from '../_lib/current-user';
import { serverApi } from '../_lib/server-api';
import { serverNowMs } from '../_lib/server-now';
import { CHECKLIST_COOKIE } from './_components/checklist-cookie';
import { loadOverview } from './_components/load-overview';
import { OverviewLive } from './_components/overview-live';
import { overviewParams, overviewQueryOf } from './_components/overview-params';

export const metadata = { title: 'Overview' };

const loadParams = createLoader(overviewParams);

export default async function OverviewPage({ searchParams }: PageProps<'/'>) {
  const user = await requireUser('/');
  const api = await serverApi();
  const mayAdd = user.role === 'admin';
  const isDismissed = (await cookies()).has(CHECKLIST_COOKIE);
  const query = overviewQueryOf(loadParams(await searchParams));
  const { overview, events, compliance, channel } = await loadOverview(
    api,
    query,
    mayAdd && !isDismissed,
  );
  return (
    <OverviewLive
      first={{ json: JSON.stringify(overview), query, readMs: serverNowMs() }}
      firstEvents={events}
      firstCompliance={compliance}
      progress={{ channel, isDismissed }}
      mayAdd={mayAdd}
    />
  );
}
