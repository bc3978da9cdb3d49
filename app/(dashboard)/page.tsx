import { cookies } from 'next/headers';
import { requireUser } from '../_lib/current-user';
import { pastMoment } from '../_lib/past-moment';
import { serverApi } from '../_lib/server-api';
import { serverNowMs } from '../_lib/server-now';
import { CHECKLIST_COOKIE } from './_components/checklist-cookie';
import { HistoryOverview } from './_components/history/history-overview';
import { OverviewLive } from './_components/overview-live';
import { OVERVIEW_TOPICS } from './_components/overview-topics';
import { channelProgress } from './_components/setup-steps';

const EVENTS_SHOWN = 20;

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
  const [overview, events, compliance, channels] = await Promise.all([
    api.nodes.overview(),
    api.timeline.list({ limit: EVENTS_SHOWN, topics: OVERVIEW_TOPICS }),

    api.compliance.overview(),
    api.channels.list(),
  ]);
  return (
    <OverviewLive
      first={overview}
      firstEvents={events}
      firstCompliance={compliance}
      progress={{
        channel: channelProgress(channels),

        isDismissed: (await cookies()).has(CHECKLIST_COOKIE),
      }}
      mayAdd={user.role === 'admin'}
    />
  );
}
