import { createLoader, type SearchParams } from 'nuqs/server';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { AppError } from '@/common/base/errors';
import { filterOf, timelineParams } from './_components/timeline-params';
import { TimelineView } from './_components/timeline-view';

const ENTRIES_SHOWN = 100;

const readParams = createLoader(timelineParams);

export const metadata = { title: 'Timeline' };

interface TimelinePageProps {
  readonly searchParams: Promise<SearchParams>;
}

export default async function TimelinePage({ searchParams }: TimelinePageProps) {
  await requireUser('/history');
  const filter = filterOf(await readParams(searchParams));
  const api = await serverApi();
  const [first, zones] = await Promise.all([
    api.timeline.list({ ...filter, limit: ENTRIES_SHOWN }).catch((error: unknown) => {
      // The page reports an invalid group set beside the field.
      if (error instanceof Error && AppError.is(error.cause)) return undefined;
      throw error;
    }),
    api.zones.list(),
  ]);
  return (
    <TimelineView
      first={first}
      firstFilter={filter}
      zones={zones.map(({ name }) => name)}
      pageSize={ENTRIES_SHOWN}
    />
  );
}
