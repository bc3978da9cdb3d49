'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { useQueryStates } from 'nuqs';
import { BacktestStrip } from '@/app/_components/thresholds/backtest-strip';
import { messageText, problemText } from '@/app/_components/thresholds/prepare-backtest';
import { Card } from '@/app/_components/ui/card';
import { Segmented } from '@/app/_components/ui/segmented';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import type { PastAlerts as Alerts } from '@/common/alerting/incident';
import { formatCount, formatSeconds } from '@/common/base/format';
import type { CheckDetail } from '@/common/monitoring/check-view';
import { BacktestForm } from './backtest-form';
import {
  backtestParameters,
  backtestParams,
  readValues,
  textFrom,
  valuesFrom,
} from './backtest-values';

const DAYS = [
  { value: '1', label: '1d' },
  { value: '7', label: '7d' },
  { value: '14', label: '14d' },
  { value: '30', label: '30d' },
] as const;

interface CheckBacktestProps {
  readonly detail: CheckDetail;
  /** Restricts the backtest to this node. */
  readonly nodeId: string | undefined;
  readonly mayKeep: boolean;
}

/** Compares a check's past alerts with those that other values would have raised. */
export function CheckBacktest({ detail, nodeId, mayKeep }: CheckBacktestProps) {
  const trpc = useTRPC();
  const [params, setParams] = useQueryStates(backtestParams, { history: 'replace', scroll: false });
  const offered = backtestParameters(detail);
  const tried = valuesFrom(params.with);
  const input = {
    check: detail.check,
    days: Number(params.days),
    ...readValues(tried, offered).request,
    ...(nodeId === undefined ? {} : { nodeId }),
  };
  const { data, error, isFetching } = useQuery(
    trpc.alerts.backtest.queryOptions(input, { placeholderData: keepPreviousData, retry: false }),
  );
  useCopyCall({
    title: 'Check backtest',
    path: 'alerts.backtest',
    type: 'query',
    input,
  });
  return (
    <Card
      title="Backtest"
      actions={
        <Segmented
          label="Period"
          options={DAYS}
          value={params.days}
          onChange={(days) => void setParams({ days })}
        />
      }
    >
      <div className="flex flex-col gap-4">
        <BacktestForm
          key={params.with.join()}
          definition={detail.definitions[0]?.card}
          offered={offered}
          tried={tried}
          isBusy={isFetching}
          mayKeep={mayKeep}
          onTry={(values) => void setParams({ with: textFrom(values) })}
        />
        <div role="status" aria-busy={isFetching} className="flex flex-col gap-4">
          {error !== null && <p className="text-critical">{error.message}</p>}
          {error === null && data === undefined && <Skeleton className="h-20" />}
          {error === null && data !== undefined && (
            <>
              <BacktestSummaryView title="Actual" alerts={data.was} />
              {data.would !== null && (
                <BacktestSummaryView title="With these values" alerts={data.would} />
              )}
              {data.notes.map((note) => (
                <p key={note} className="text-small text-ink-2 [overflow-wrap:anywhere]">
                  {note}.
                </p>
              ))}
            </>
          )}
        </div>
      </div>
    </Card>
  );
}

interface BacktestSummaryViewProps {
  readonly title: string;
  readonly alerts: Alerts;
}

/** Actual or simulated alerts: count, timing, recipients and most affected nodes. */
export function BacktestSummaryView({ title, alerts }: BacktestSummaryViewProps) {
  const messages = messageText(alerts);
  return (
    <section aria-label={title} className="flex min-w-0 flex-col gap-1.5">
      <p>
        <span className="font-medium">{title}:</span> {problemText(alerts)}
      </p>
      <BacktestStrip ticks={alerts.ticks} />
      {messages !== '' && (
        <p className="text-small text-ink-2 first-letter:uppercase [overflow-wrap:anywhere]">
          {messages}.
        </p>
      )}
      {alerts.nodes.length > 0 && (
        <ul className="flex flex-wrap gap-x-4 gap-y-1 text-small text-ink-2">
          {alerts.nodes.map(({ id, name, problems, lastedMs }) => (
            <li key={id} className="flex min-w-0 gap-1 [overflow-wrap:anywhere]">
              <Link href={`/nodes/${encodeURIComponent(id)}/checks`} className="text-accent">
                {name}
              </Link>
              <span>
                {formatCount(problems)}×, {formatSeconds(lastedMs / 1_000)}
              </span>
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}
