import { cookies } from 'next/headers';
import { requireUser } from '../_lib/current-user';
import { pastMoment } from '../_lib/past-moment';
import { serverApi } from '../_lib/server-api';
import { serverNowMs } from '../_lib/server-now';
import { CHECKLIST_COOKIE } from './_components/checklist-cookie';
import { HistoryOverview } from './_components/history/history-overview';
import { EVENTS_SHOWN, loadOverview } from './_components/load-overview';
import { OverviewLive } from './_components/overview-live';

export const metadata = { title: 'Overview' };

export default async function OverviewPage({ searchParams }: PageProps<'/'>) {
  const user = await requireUser('/');
  const api = await serverApi();
  const atMs = pastMoment((await searchParams).at, serverNowMs());
  if (atMs !== undefined) {
    const fleet = await api.history.fleet({ atMs });
    const compliance = await api.history.compliance({ atMs });
    const past = await api.timeline.list({ untilMs: atMs, limit: EVENTS_SHOWN });
    return <HistoryOverview fleet={fleet} compliance={compliance} events={past} />;
  }
  const mayAdd = user.role === 'admin';
  const isDismissed = (await cookies()).has(CHECKLIST_COOKIE);
  const { overview, events, compliance, channel } = await loadOverview(api, mayAdd && !isDismissed);
  return (
    <OverviewLive
      firstJson={JSON.stringify(overview)}
      firstEvents={events}
      firstCompliance={compliance}
      progress={{ channel, isDismissed }}
      mayAdd={mayAdd}
    />
  );
}
