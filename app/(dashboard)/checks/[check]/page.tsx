import { notFound, redirect } from 'next/navigation';
import { createLoader } from 'nuqs/server';
import { requireUser } from '@/app/_lib/current-user';
import { isMissing } from '@/app/_lib/is-missing';
import { serverApi } from '@/app/_lib/server-api';
import { pageOfCheck } from '@/common/alerting/problem-sources';
import { sumOfCounts } from '@/common/base/check-counts';
import { NODE_REF_LENGTH_MAX } from '@/common/base/node-ref';
import { checkPageParams, statesQuery } from './_components/check-page-params';
import { CheckPageView } from './_components/check-page-view';

const readParams = createLoader(checkPageParams);

export async function generateMetadata({ params }: PageProps<'/checks/[check]'>) {
  return { title: decodeURIComponent((await params).check).slice(0, 200) };
}

export default async function CheckPage({ params, searchParams }: PageProps<'/checks/[check]'>) {
  const check = decodeURIComponent((await params).check).slice(0, 200);
  await requireUser(`/checks/${encodeURIComponent(check)}`);
  const wanted = await readParams(searchParams);
  const nodeId = wanted.node?.slice(0, NODE_REF_LENGTH_MAX);
  const api = await serverApi();
  const ofNode = nodeId === undefined ? {} : { nodeId };
  const [detail, page, availability] = await Promise.all([
    api.checks.get({ check, ...ofNode }),
    api.checks.list(statesQuery(check, wanted)),
    api.checks.availability({ check, ...ofNode }),
  ]).catch((error: unknown) => {
    if (isMissing(error)) notFound();
    throw error;
  });
  const isKnown =
    detail.definitions.length > 0 || sumOfCounts(detail.counts) + sumOfCounts(detail.silent) > 0;
  if (!isKnown && page.rows.length === 0) {
    // Incidents link to their check, and these alerts are not checks of a node.
    const own = pageOfCheck(check);
    if (own !== undefined) redirect(own);
    notFound();
  }
  const spans = await api.checks.spans({ check, nodeIds: page.rows.map((row) => row.nodeId) });
  return (
    <CheckPageView
      detail={detail}
      first={{ page, spans }}
      availability={availability}
      firstParams={wanted}
    />
  );
}
