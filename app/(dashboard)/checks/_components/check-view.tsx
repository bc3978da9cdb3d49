'use client';
import { Download, Plus } from 'lucide-react';
import { useQueryStates } from 'nuqs';
import { useState } from 'react';
import { useAttentionText } from '@/app/_components/problem-summary';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useMayEdit } from '@/app/_lib/role';
import { saveFile } from '@/app/_lib/save-file';
import { checkCountText, sumOfCounts } from '@/common/base/check-counts';
import type { CheckGroupRow, CheckPage } from '@/common/monitoring/check-view';
import { checksAsCsv } from './check-csv';
import { CheckFilter } from './check-filter';
import { CheckGroups } from './check-groups';
import { CheckList } from './check-list';
import {
  type CheckChange,
  type CheckParams,
  checkParams,
  checkQueryOf,
  groupingOf,
} from './check-params';
import { CheckTabs } from './check-tabs';
import { useChecks } from './use-checks';

interface CheckViewProps {
  readonly first:
    | {
        readonly page: CheckPage;
        readonly groups: readonly CheckGroupRow[];
        readonly fault?: never;
      }
    | { readonly fault: string; readonly page?: never; readonly groups?: never };
  readonly firstParams: CheckParams;
}

/** The fleet's checks. By default: the failing ones, and then a summary of all. */
export function CheckView({ first, firstParams }: CheckViewProps) {
  const [params, setParams] = useQueryStates(checkParams, { history: 'push', scroll: false });
  // Typing creates a single history entry, regardless of pauses.
  const change = (wanted: CheckChange) =>
    void setParams(
      { after: null, ...wanted },
      {
        history: wanted.q === undefined ? 'push' : 'replace',
      },
    );
  const mayEdit = useMayEdit();
  const attention = useAttentionText('checks');
  const [held, setHeld] = useState(false);
  const query = checkQueryOf(params);
  const { page, isOld, error, refresh } = useChecks({
    query,
    first: first.page,
    firstQuery: checkQueryOf(firstParams),
    held,
  });
  const by = groupingOf(params);
  useCopyCall({ title: 'These checks', path: 'checks.list', type: 'query', input: query });
  const fault = error ?? (page === undefined ? first.fault : undefined);
  return (
    <>
      <PageHeader
        title="Checks"
        note={page === undefined ? undefined : `${noteOf(page)}. Whole fleet: ${attention}`}
        actions={
          <>
            <ButtonLink href="/checks/rules" prefetch={false}>
              Metric rules
            </ButtonLink>
            <ButtonLink href="/lab" prefetch={false}>
              Lab
            </ButtonLink>
            <Button
              icon={Download}
              disabled={page === undefined || page.rows.length === 0}
              onClick={() => saveFile('checks.csv', checksAsCsv(page?.rows ?? []), 'text/csv')}
            >
              CSV{' '}
            </Button>
            {mayEdit && (
              <ButtonLink href="/checks/new" prefetch={false} variant="primary" icon={Plus}>
                New check
              </ButtonLink>
            )}
          </>
        }
      />
      <CheckTabs />
      <CheckFilter params={params} page={page} onChange={change} />
      {fault !== undefined && (
        <ErrorCard
          title="Failed to load the checks"
          action={<Button onClick={refresh}>Try again</Button>}
        >
          <p className="whitespace-pre-wrap">{fault}</p>
          {page !== undefined && <p>Showing the last loaded data.</p>}
        </ErrorCard>
      )}
      {page !== undefined &&
        params.view === 'list' &&
        (by === undefined || page.rows.length > 0) && (
          <CheckList page={page} params={params} isOld={isOld} onChange={change} onHold={setHeld} />
        )}
      {page !== undefined && by !== undefined && (
        <CheckGroups
          by={by}
          totals={page}
          params={params}
          first={groupingOf(firstParams) === by ? first.groups : undefined}
        />
      )}
    </>
  );
}

function noteOf({ counts, silent }: CheckPage): string {
  const reporting = checkCountText(sumOfCounts(counts), counts.pending);
  const old = sumOfCounts(silent);
  return old === 0 ? reporting : `${reporting}, plus ${old} on nodes that are not reporting`;
}
