'use client';
import { useQueries } from '@tanstack/react-query';
import Link from 'next/link';
import { parseAsStringLiteral, useQueryState } from 'nuqs';
import type { ReactElement } from 'react';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { Meter } from '@/app/_components/ui/meter';
import { Segmented } from '@/app/_components/ui/segmented';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { WarningList } from '@/app/_components/ui/warning-list';
import { useTRPC } from '@/app/_lib/trpc';
import { DAY_MS } from '@/common/base/duration';
import { formatAge, formatBytes, formatCount, formatValue, NOT_KNOWN } from '@/common/base/format';
import { type DiskForecast, diskQueries, forecastDisks } from '@/common/metrics/disk-forecast';

const PERIODS = ['1h', '6h', '1d', '7d'] as const;
const PERIOD = parseAsStringLiteral(PERIODS).withDefault('6h');
const SHOWN_MAX = 200;
const YEAR_MS = 365 * DAY_MS;

/** The file systems of all reporting nodes, by when they will be full. */
export function DiskList(): ReactElement {
  const { metrics } = useTRPC();
  const [period, setPeriod] = useQueryState('trend', PERIOD);
  const { available, used, trend } = diskQueries(period);
  const results = useQueries({
    queries: [available, used, trend].map((query) =>
      metrics.instantQuery.queryOptions({ query }, { retry: false }),
    ),
  });
  const [free = [], percents = [], rates = []] = results.map(({ data }) => data?.series);
  const disks = forecastDisks({ available: free, used: percents, trend: rates });
  const error = results.find((result) => result.error !== null)?.error;
  const isLoading = results.some(({ isPending }) => isPending);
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
      {isLoading ? <Skeleton className="h-40" /> : <DiskTable disks={disks} />}
    </>
  );
}

function DiskTable({ disks }: { readonly disks: readonly DiskForecast[] }): ReactElement {
  if (disks.length === 0) return <EmptyState title="No node has reported a disk in five minutes" />;
  const count = formatCount(disks.length);
  return (
    <Card
      flush
      title="Disks"
      note={disks.length > SHOWN_MAX ? `first ${SHOWN_MAX} of ${count}` : count}
    >
      <Table caption="Disks by when they will be full" className="cards-on-phones">
        <TableHead columns={['Disk', 'Full in', 'Used', 'Free', 'Growth per day']} />
        <tbody>
          {disks.slice(0, SHOWN_MAX).map((disk) => (
            <DiskRow key={`${disk.node} ${disk.mount}`} disk={disk} />
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

function DiskRow({ disk }: { readonly disk: DiskForecast }): ReactElement {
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
      <Td
        label="Full in"
        className={(disk.fullInMs ?? Infinity) < DAY_MS ? 'font-medium text-warning' : undefined}
      >
        {fullInText(disk)}
      </Td>
      <Td label="Used">
        {formatValue(usedPercent, 'percent')}
        <Meter percent={usedPercent} className="max-w-32" />
      </Td>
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
  return fullInMs > YEAR_MS ? 'Over a year' : formatAge(fullInMs);
}
