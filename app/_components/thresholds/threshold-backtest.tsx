'use client';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';
import { BacktestSummaryView } from '@/app/(dashboard)/checks/[check]/_components/check-backtest';
import type { ThresholdScope } from '@/common/monitoring/threshold';

interface ThresholdBacktestProps {
  readonly check: string;
  readonly scope: ThresholdScope;
  readonly values: Readonly<Record<string, number>>;
}

/** The last week's problems, and those that the typed values would have caused. */
export function ThresholdBacktest({ check, scope, values }: ThresholdBacktestProps) {
  const group = scope.zone === '' ? scope.group : `zone:${scope.zone}`;
  const input = {
    check,
    days: 7,
    parameters: values,
    ...(scope.mount !== '' && { mount: scope.mount }),
    ...(group !== '' && { group }),
    ...(scope.nodeId !== '' && { nodeId: scope.nodeId }),
  };
  // A backtest can take seconds, so typing does not start another until the last one has finished.
  const [asked, setAsked] = useState(input);
  const { data, error, isFetching } = useQuery(
    useTRPC().alerts.backtest.queryOptions(asked, {
      placeholderData: keepPreviousData,
      retry: false,
    }),
  );
  if (!isFetching && JSON.stringify(asked) !== JSON.stringify(input)) setAsked(input);
  const actual = scope.mount === '' ? 'Actual' : 'Actual, all mounts';
  return (
    <section aria-label="Backtest" aria-busy={isFetching} className="flex flex-col gap-3">
      <h3 className="font-medium">Backtest, last 7 days</h3>
      {error !== null && <p className="text-critical">{error.message}</p>}
      {error === null && data === undefined && <Skeleton className="h-16" />}
      {data !== undefined && <BacktestSummaryView title={actual} alerts={data.was} />}
      {data?.would != null && <BacktestSummaryView title="With these values" alerts={data.would} />}
      {data?.notes.map((note) => (
        <p
          key={note}
          className="text-small text-ink-3 [overflow-wrap:anywhere] first-letter:uppercase"
        >
          {note}.
        </p>
      ))}
    </section>
  );
}
