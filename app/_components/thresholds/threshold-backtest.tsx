'use client';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { type ReactElement, useState } from 'react';
import { Segmented } from '@/app/_components/ui/segmented';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';
import type { PastAlerts } from '@/common/alerting/incident';
import { formatCount, formatSeconds } from '@/common/base/format';
import type { ThresholdScope } from '@/common/monitoring/threshold';
import { BacktestStrip } from './backtest-strip';
import { messageText, problemText } from './prepare-backtest';

const PERIODS = ['1', '7', '14', '30'].map((days) => ({ value: days, label: `${days}d` }));

interface ThresholdBacktestProps {
  readonly check: string;
  readonly scope: ThresholdScope;
  readonly values: Readonly<Record<string, number>>;
}

/** Past problems, and those that the typed values would have caused. */
export function ThresholdBacktest({ check, scope, values }: ThresholdBacktestProps) {
  const [days, setDays] = useState('7');
  const group = scope.zone === '' ? scope.group : `zone:${scope.zone}`;
  const input = {
    check,
    days: Number(days),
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
    <section
      aria-label="Backtest"
      aria-busy={isFetching}
      className="flex flex-col gap-3 aria-busy:animate-breathe"
    >
      <div className="flex items-center justify-between gap-2">
        <h3 className="font-medium">Backtest</h3>
        <Segmented label="Period" options={PERIODS} value={days} onChange={setDays} />
      </div>
      {error !== null && <p className="text-critical">{error.message}</p>}
      {error === null && data === undefined && <Skeleton className="h-16" />}
      {data !== undefined && <Summary title={actual} alerts={data.was} />}
      {data?.would != null && <Summary title="With these values" alerts={data.would} />}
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

/** Actual or simulated alerts: count, timing, recipients and most affected nodes. */
function Summary({ title, alerts }: { title: string; alerts: PastAlerts }): ReactElement {
  const messages = messageText(alerts);
  return (
    <section aria-label={title} className="flex min-w-0 flex-col gap-1.5 [overflow-wrap:anywhere]">
      <p>
        <span className="font-medium">{title}:</span> {problemText(alerts)}
      </p>
      <BacktestStrip ticks={alerts.ticks} />
      {messages && <p className="text-small text-ink-2 first-letter:uppercase">{messages}.</p>}
      <ul className="flex flex-wrap gap-x-4 gap-y-1 text-small text-ink-2 empty:hidden">
        {alerts.nodes.map(({ id, name, problems, lastedMs }) => (
          <li key={id}>
            <Link
              href={`/nodes/${encodeURIComponent(id)}/checks`}
              className="text-accent underline"
            >
              {name}
            </Link>{' '}
            {formatCount(problems)}×, {formatSeconds(lastedMs / 1_000)}
          </li>
        ))}
      </ul>
    </section>
  );
}
