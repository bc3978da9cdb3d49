'use client';
import { History } from 'lucide-react';
import { useSearchParams } from 'next/navigation';
import { useQueryStates } from 'nuqs';
import { Fragment } from 'react';
import { AvailabilityCard } from '@/app/_components/availability-card';
import { useTimeRange } from '@/app/_components/chart/use-time-range';
import { ValueChart } from '@/app/_components/chart/value-chart';
import { CheckDiagnosis } from '@/app/_components/check-why';
import { ConfigureCheck } from '@/app/_components/thresholds/edit-thresholds';
import { ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CheckNumbers } from '@/app/_components/ui/check-numbers';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useNow } from '@/app/_lib/now';
import { sumOfCounts } from '@/common/base/check-counts';
import { formatPlural } from '@/common/base/format';
import { nodeStatus } from '@/common/fleet/node';
import type { Availability } from '@/common/monitoring/availability';
import type { CheckSpan } from '@/common/monitoring/check-span';
import type { CheckDetail, CheckPage } from '@/common/monitoring/check-view';
import { useChecks } from '../../_components/use-checks';
import { CheckDefinitions } from './check-definitions';
import { CheckNodes } from './check-nodes';
import { type CheckPageParams, checkPageParams, statesQuery } from './check-page-params';

interface CheckPageViewProps {
  readonly detail: CheckDetail;
  readonly first: {
    readonly page: CheckPage;
    readonly spans: readonly (readonly CheckSpan[])[];
  };
  /** For the node in the URL, or for all nodes. */
  readonly availability: readonly Availability[];
  readonly firstParams: CheckPageParams;
}

/** A check's value and result on one node, its status on all nodes, and its definition. */
export function CheckPageView(props: CheckPageViewProps) {
  const { detail, first, firstParams } = props;
  const { check } = detail;
  const [params, setParams] = useQueryStates(checkPageParams, {
    history: 'push',
    scroll: false,
    shallow: false,
  });
  const { page = first.page } = useChecks({
    query: statesQuery(check, params),
    first: first.page,
    firstQuery: statesQuery(check, firstParams),
    held: false,
  });
  useCopyCall({
    title: 'Check status by node',
    path: 'checks.list',
    type: 'query',
    input: statesQuery(check, params),
  });
  const liveId = useNow(
    (nowMs) =>
      page.rows.find((row) => row.applies && nodeStatus(row, nowMs) === 'live')?.nodeId ?? '',
  );
  const nodeId = params.node ?? (liveId || page.rows.find(({ applies }) => applies)?.nodeId);
  const [time, onTime] = useTimeRange('1h');
  const startsOpen = useSearchParams().has('edit');
  const explained = page.rows.find((row) => row.nodeId === nodeId || row.nodeName === nodeId);
  const nodeName = explained?.nodeName ?? nodeId ?? '';
  return (
    <>
      <PageHeader
        title={check}
        trail={[{ href: '/checks', label: 'Checks' }]}
        note={<Note detail={detail} page={page} />}
        actions={
          <>
            <ButtonLink
              href={`/history?${new URLSearchParams({ check })}`}
              prefetch={false}
              icon={History}
            >
              History
            </ButtonLink>
            <ConfigureCheck
              check={check}
              nodeId={params.node ?? undefined}
              startsOpen={startsOpen}
              isForViewers
            />
          </>
        }
      />
      {nodeId !== undefined && (
        <Fragment key={nodeId}>
          <ValueChart {...{ nodeId, nodeName, check, time, onTime }} hasControls />
          <Card title={`Result on ${nodeName}`}>
            <CheckDiagnosis nodeId={nodeId} check={check} />
          </Card>
        </Fragment>
      )}
      <CheckNodes
        check={check}
        page={page}
        firstSpans={first.spans}
        explained={explained?.nodeId ?? nodeId}
        onExplain={(node) => void setParams({ node })}
        onAfter={(after) => void setParams({ after })}
        isFurther={params.after !== null}
      />
      <AvailabilityCard
        availability={props.availability}
        note={params.node === null ? 'mean per node' : undefined}
      />
      <CheckDefinitions detail={detail} />
    </>
  );
}

function Note({ detail, page }: { readonly detail: CheckDetail; readonly page: CheckPage }) {
  const old = sumOfCounts(page.silent);
  const summary = detail.definitions[0]?.card.summary ?? '';
  return (
    <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
      {summary !== '' && <span>{summary}.</span>}
      <CheckNumbers counts={detail.counts} />
      {old > 0 && <span className="text-ink-3">{formatPlural(old, 'node')} without data</span>}
    </div>
  );
}
