'use client';
import { useQueries, useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { parseAsStringLiteral, useQueryState } from 'nuqs';
import type { ReactElement } from 'react';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { Segmented } from '@/app/_components/ui/segmented';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import { DAY_MS, parseDuration } from '@/common/base/duration';
import { formatAge, formatBytes, formatValue, NOT_KNOWN } from '@/common/base/format';
import { type DiskForecast, diskQueries, forecastDisks } from '@/common/metrics/disk-forecast';
import {
  FORECAST_MS_MAX,
  type ForecastLines,
  forecastLines,
  usageQuery,
} from '@/common/metrics/disk-forecast-lines';
import { usePage } from '../../compliance/access/_components/use-page';
import { ForecastChart } from './forecast-chart';

const PERIODS = ['1h', '6h', '1d', '7d'] as const;
const PERIOD = parseAsStringLiteral(PERIODS).withDefault('6h');
const DISKS_PER_PAGE = 20;

/** The file systems of all reporting nodes, by when they will be full. */
export function DiskList(): ReactElement {
  const { metrics } = useTRPC();
  const [period, setPeriod] = useQueryState('trend', PERIOD);
  const { available, used, trend, older } = diskQueries(period);
  const results = useQueries({
    queries: [available, used, trend, older].map((query) =>
      metrics.instantQuery.queryOptions({ query }, { retry: false }),
    ),
  });
  const [free = [], percents = [], rates = [], counts = []] = results.map(
    ({ data }) => data?.series,
  );
  const disks = forecastDisks({ available: free, used: percents, trend: rates, older: counts });
  const isLoading = results.some(({ isPending }) => isPending);
  const [shown, pages] = usePage(disks, DISKS_PER_PAGE);
  const toMs = results[0]?.dataUpdatedAt ?? 0;
  const range = { fromMs: toMs - (parseDuration(period) ?? 0), toMs };
  const options = { enabled: !isLoading && shown.length > 0, retry: false };
  const usage = useQuery(metrics.rangeQuery.queryOptions(usageQuery(shown, range), options));
  const error = [...results, usage].find((result) => result.error !== null)?.error;
  const rows = shown.map((disk) => ({
    disk,
    lines: forecastLines(disk, usage.data?.series ?? [], range),
  }));
  return (
    <>
      <div className="flex flex-wrap items-center gap-3 text-ink-2">
        <span>Extrapolate the trend of the last</span>
        <Segmented
          label="Trend period"
          options={PERIODS.map((value) => ({ value, label: value }))}
          value={period}
          onChange={(value) => void setPeriod(value)}
        />
      </div>
      {error && <ErrorCard title="Failed to query the disks">{error.message}</ErrorCard>}
      <WarningList warnings={[...new Set(results.flatMap(({ data }) => data?.warnings ?? []))]} />
      {isLoading ? <Skeleton className="h-40" /> : <DiskTable rows={rows} />}
      {pages}
    </>
  );
}

interface Row {
  readonly disk: DiskForecast;
  readonly lines: ForecastLines;
}

function DiskTable({ rows }: { readonly rows: readonly Row[] }): ReactElement {
  if (rows.length === 0) return <EmptyState title="No node has reported a disk in five minutes" />;
  return (
    <Card flush title="Disks" note="The dashed line is the forecast. The top edge is 100 %.">
      <Table caption="Disks by when they will be full" className="cards-on-phones">
        <TableHead
          columns={['Disk', 'Usage and forecast', 'Full in', 'Used', 'Free', 'Growth per day']}
        />
        <tbody>
          {rows.map((row) => (
            <DiskRow key={`${row.disk.node} ${row.disk.mount}`} {...row} />
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

function DiskRow({ disk, lines }: Row): ReactElement {
  const { node, mount, usedPercent, availableBytes, growthBytesPerDay } = disk;
  const chart = `diskusage_pct_used{node=${JSON.stringify(node)},mount=${JSON.stringify(mount)}}`;
  return (
    <tr className="hover:bg-hover/60">
      <RowTh className="[overflow-wrap:anywhere]">
        <Link
          href={`/dashboards/explore?${new URLSearchParams({ t: chart, range: '24h' })}`}
          prefetch={false}
          className="hover:underline"
        >
          <span className="font-medium">{node}</span> {mount}
        </Link>
      </RowTh>
      <Td className="w-full sm:w-1/3">
        <ForecastChart {...lines} />
      </Td>
      <Td
        label="Full in"
        className={
          !disk.isEarly && (disk.fullInMs ?? Infinity) < DAY_MS
            ? 'font-medium text-warning'
            : undefined
        }
      >
        {fullInText(disk)}
        {disk.isEarly && (
          <span className="block font-normal text-small text-ink-3">under 10 min of data</span>
        )}
      </Td>
      <Td label="Used">{formatValue(usedPercent, 'percent')}</Td>
      <Td label="Free">{formatBytes(availableBytes)}</Td>
      <Td label="Growth per day">
        {growthBytesPerDay === null ? NOT_KNOWN : formatBytes(Math.max(0, growthBytesPerDay))}
      </Td>
    </tr>
  );
}

function fullInText({ fullInMs }: DiskForecast): string {
  if (fullInMs === null) return 'Unknown';
  if (fullInMs === 0) return 'Full';
  if (fullInMs === Infinity) return 'Not growing';
  return fullInMs > FORECAST_MS_MAX ? 'Over a year' : formatAge(fullInMs);
}
