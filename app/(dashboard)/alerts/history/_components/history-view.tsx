'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Download, History } from 'lucide-react';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { cx } from '@/app/_lib/cx';
import { saveFile } from '@/app/_lib/save-file';
import { useTRPC } from '@/app/_lib/trpc';
import { useAlertUpdates } from '@/app/_lib/use-alert-updates';
import type { IncidentPage } from '@/common/alerting/incident';
import { formatPlural } from '@/common/base/format';
import { AlertFilter } from '../../_components/alert-filter';
import {
  type AlertParams,
  historyQueryOf,
  isFiltered,
  NO_FILTER,
} from '../../_components/alert-params';
import { AlertTabs } from '../../_components/alert-tabs';
import { AlertPager } from '../../_components/open-list';
import { useAlertParams } from '../../_components/use-alert-params';
import { historyAsCsv } from './history-csv';
import { HistoryTable } from './history-table';

interface HistoryViewProps {
  /** Undefined if the query in the URL failed. */
  readonly first: IncidentPage | undefined;
  readonly firstParams: AlertParams;
}

/** Past alerts, most recently ended first. */
export function HistoryView({ first, firstParams }: HistoryViewProps) {
  const trpc = useTRPC();
  const [params, change] = useAlertParams();
  const query = historyQueryOf(params);
  const isFirst = JSON.stringify(query) === JSON.stringify(historyQueryOf(firstParams));
  const { data, error, refetch, isPlaceholderData } = useQuery(
    trpc.alerts.history.queryOptions(query, {
      ...(isFirst && first !== undefined ? { initialData: first } : {}),
      placeholderData: keepPreviousData,
    }),
  );
  useAlertUpdates(() => void refetch());
  useCopyCall({ title: 'These alerts', path: 'alerts.history', type: 'query', input: query });
  const page = data ?? first;
  return (
    <>
      <PageHeader
        title="Alerts"
        note={noteOf(page)}
        actions={
          <>
            <ButtonLink href="/alerts/noise" prefetch={false}>
              Noise report
            </ButtonLink>
            <Button
              icon={Download}
              disabled={page === undefined || page.rows.length === 0}
              onClick={() => saveFile('alerts.csv', historyAsCsv(page?.rows ?? []), 'text/csv')}
            >
              CSV
            </Button>
          </>
        }
      />
      <AlertTabs />
      <AlertFilter params={params} onChange={change} />
      {error !== null && (
        <ErrorCard
          title="Failed to load the alerts"
          action={<Button onClick={() => void refetch()}>Try again</Button>}
        >
          <p className="whitespace-pre-wrap">{error.message}</p>
        </ErrorCard>
      )}
      {page !== undefined && (
        <>
          <section
            aria-label="Alert history"
            aria-busy={isPlaceholderData}
            className={cx(
              'min-w-0 rounded-lg border border-line bg-surface transition-opacity',
              isPlaceholderData && 'opacity-60',
            )}
          >
            {page.rows.length > 0 && <HistoryTable page={page} />}
            {page.rows.length === 0 && (
              <EmptyState
                icon={History}
                title={isFiltered(params) ? 'No matching past alerts' : 'No past alerts yet'}
                action={
                  isFiltered(params) && (
                    <Button onClick={() => change(NO_FILTER)}>Clear filters</Button>
                  )
                }
              >
                Ended alerts and their notifications appear here.
              </EmptyState>
            )}
          </section>
          <AlertPager page={page} after={params.after} onAfter={(after) => change({ after })} />
        </>
      )}
    </>
  );
}

function noteOf(page: IncidentPage | undefined): string | undefined {
  return page && formatPlural(page.total, 'past alert', 'past alerts');
}
