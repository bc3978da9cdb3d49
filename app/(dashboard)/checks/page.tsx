import { createLoader, type SearchParams } from 'nuqs/server';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { AppError, messageOf } from '@/common/base/errors';
import { checkFilterOf, checkParams, checkQueryOf, groupingOf } from './_components/check-params';
import { CheckView } from './_components/check-view';

const readParams = createLoader(checkParams);

export const metadata = { title: 'Checks' };

interface ChecksPageProps {
  readonly searchParams: Promise<SearchParams>;
}

export default async function ChecksPage({ searchParams }: ChecksPageProps) {
  await requireUser('/checks');
  const params = await readParams(searchParams);
  const query = checkQueryOf(params);
  const api = await serverApi();
  try {
    const by = groupingOf(params);
    const [page, groups] = await Promise.all([
      api.checks.list(query),
      by === undefined || by === 'state' ? [] : api.checks.groups({ ...checkFilterOf(params), by }),
    ]);
    return <CheckView first={{ page, groups }} firstParams={params} />;
  } catch (error) {
    const cause = error instanceof Error ? error.cause : undefined;
    // The URL may contain an invalid expression. The page shows the error position.
    if (!AppError.is(cause)) throw error;
    return <CheckView first={{ fault: messageOf(cause) }} firstParams={params} />;
  }
}
