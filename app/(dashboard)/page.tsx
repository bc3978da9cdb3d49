import { cookies } from 'next/headers';
import { createLoader } from 'nuqs/server';
import { requireUser } from '../_lib/current-user';
import { pastMoment } from '../_lib/past-moment';
import { serverApi } from '../_lib/server-api';
import { serverNowMs } from '../_lib/server-now';
import { CHECKLIST_COOKIE } from './_components/checklist-cookie';
import { HistoryOverview } from './_components/history/history-overview';
import { EVENTS_SHOWN, loadOverview } from './_components/load-overview';
import { OverviewLive } from './_components/overview-live';
import { overviewParams, overviewQueryOf } from './_components/overview-params';
import { OVERVIEW_EVENTS } from './_components/overview-topics';

export const metadata = { title: 'Overview' };

const loadParams = createLoader(overviewParams);

export default async function OverviewPage({ searchParams }: PageProps<'/'>) {
  const user = await requireUser('/');
  const api = await serverApi();
  const atMs = pastMoment((await searchParams).at, serverNowMs());
  if (atMs !== undefined) {
    const fleet = await api.history.fleet({ atMs });
    const compliance = await api.history.compliance({ atMs, rulesOnly: true });
    const past = await api.timeline.list({
      untilMs: atMs,
      limit: EVENTS_SHOWN,
      ...OVERVIEW_EVENTS,
    });
    return <HistoryOverview fleet={fleet} compliance={compliance} events={past} />;
  }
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
