'use client';
import { useSearchParams } from 'next/navigation';
import { useQueryStates } from 'nuqs';
import { AvailabilityCard } from '@/app/_components/availability-card';
import { CheckDiagnosis } from '@/app/_components/check-why';
import { ParameterTable } from '@/app/_components/parameter-table';
import { SubmitResult } from '@/app/_components/submit-result';
import { EditThresholds } from '@/app/_components/thresholds/edit-thresholds';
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
import type { CheckDetail, CheckHistoryRow, CheckPage } from '@/common/monitoring/check-view';
import { useChecks } from '../../_components/use-checks';
import { CheckBacktest } from './check-backtest';
import { CheckDefinitions } from './check-definitions';
import { CheckHistory } from './check-history';
import { CheckNodes } from './check-nodes';
import { type CheckPageParams, checkPageParams, statesQuery } from './check-page-params';
import { CheckThresholds } from './check-thresholds';

interface CheckPageViewProps {
  readonly detail: CheckDetail;
  readonly first: {
    readonly page: CheckPage;
    readonly spans: readonly (readonly CheckSpan[])[];
    readonly history: readonly CheckHistoryRow[];
  };
  /** For the node in the URL, or for all nodes. */
  readonly availability: readonly Availability[];
  readonly firstParams: CheckPageParams;
  readonly historySize: number;
  readonly mayRun: boolean;
}

/** A check's explanation, definition, status by node and history. */
export function CheckPageView(props: CheckPageViewProps) {
  const { detail, first, firstParams, historySize } = props;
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
  const chosenId = params.node ?? undefined;
  const isOfAgents = page.rows[0]?.deviceState === undefined;
  const { hasThresholds, mayRun } = offersOf(props, isOfAgents);
  const startsOpen = useSearchParams().has('edit');
  const explained = page.rows.find((row) => row.nodeId === nodeId || row.nodeName === nodeId);
  const isPassive = detail.definitions.some(({ card }) => card.way === 'passive');
  return (
    <>
      <PageHeader
        title={check}
        trail={[{ href: '/checks', label: 'Checks' }]}
        note={<Note detail={detail} page={page} />}
        actions={
          hasThresholds && (
            <EditThresholds check={check} nodeId={chosenId} startsOpen={startsOpen} />
          )
        }
      />
      {nodeId !== undefined && (
        <Card title={`Explanation on ${explained?.nodeName ?? nodeId}`}>
          <CheckDiagnosis
            key={nodeId}
            nodeId={nodeId}
            check={check}
            mayRun={mayRun && !isPassive}
          />
          {isPassive && mayRun && <SubmitResult nodeId={nodeId} check={check} />}
        </Card>
      )}
      <div className="grid items-start gap-5 xl:grid-cols-2">
        <CheckDefinitions detail={detail} />
        <div className="flex min-w-0 flex-col gap-5">
          {hasThresholds && <CheckThresholds check={check} nodeId={chosenId} />}
          {isOfAgents && <CheckParameters detail={detail} />}
          <AvailabilityCard
            availability={props.availability}
            note={params.node === null ? 'mean per node' : undefined}
          />
          <CheckBacktest detail={detail} nodeId={chosenId} mayKeep={mayRun} />
        </div>
      </div>
      <CheckNodes
        check={check}
        page={page}
        firstSpans={first.spans}
        explained={explained?.nodeId ?? nodeId}
        onExplain={(node) => void setParams({ node })}
        onAfter={(after) => void setParams({ after })}
        isFurther={params.after !== null}
      />
      <CheckHistory
        check={check}
        nodeId={chosenId}
        first={first.history}
        pageSize={historySize}
        onAllNodes={() => void setParams({ node: null })}
      />
    </>
  );
}

/** The checks of SNMP devices cannot be run on demand. */
function offersOf({ detail, mayRun }: CheckPageViewProps, isOfAgents: boolean) {
  return {
    hasThresholds: detail.definitions.length > 0,
    mayRun: isOfAgents && mayRun,
  };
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

/** Effective thresholds and their sources. */
function CheckParameters({ detail }: { readonly detail: CheckDetail }) {
  const { parameters, definitions } = detail;
  const pack = definitions[0]?.card.pack;
  // A secret must not be passed as an argument.
  const example = parameters.find(({ parameter }) => !parameter.isSecret)?.parameter.name;
  return (
    <Card flush title="Effective parameters" note="before group, node and item overrides">
      {parameters.length === 0 ? (
        <p className="p-4 text-ink-2">
          {definitions.length === 0
            ? 'Unavailable without the check definition.'
            : 'This check has no parameters.'}
        </p>
      ) : (
        <>
          <ParameterTable parameters={parameters} of={detail.nodesLookedAt} />
          {pack !== undefined && example !== undefined && (
            <p className="px-4 py-3 text-small text-ink-3 [overflow-wrap:anywhere]">
              To set a value on the host itself, run{' '}
              <code className="font-mono text-ink-2">
                opsbro packs parameters set {pack} {example} VALUE
              </code>
            </p>
          )}
        </>
      )}
    </Card>
  );
}
