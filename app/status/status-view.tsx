'use client';

import { useRouter } from 'next/navigation';
import { useCallback } from 'react';
import { Card } from '@/app/_components/ui/card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import type { StatusKind } from '@/app/_components/ui/status';
import { Status, StatusIcon } from '@/app/_components/ui/status';
import { useRefetch } from '@/app/_lib/use-refetch';
import type { CheckState } from '@/common/base/check-state';
import { DAY_MS } from '@/common/base/duration';
import { formatExact, formatPlural, formatSeconds } from '@/common/base/format';
import { percentText } from '@/common/monitoring/availability';
import type { PublicComponent, PublicPeriod, PublicStatus } from '@/common/monitoring/status-page';

const REFRESH_MS = 30_000;

const LOOKS: Readonly<Record<PublicComponent['state'], { kind: StatusKind; word: string }>> = {
  ok: { kind: 'ok', word: 'Operational' },
  warning: { kind: 'warning', word: 'Degraded' },
  critical: { kind: 'critical', word: 'Outage' },
  maintenance: { kind: 'pending', word: 'Maintenance' },
  unknown: { kind: 'stale', word: 'No data' },
  stale: { kind: 'stale', word: 'No data' },
  pending: { kind: 'stale', word: 'No data' },
};

function headlineOf(components: readonly PublicComponent[]): readonly [StatusKind, string] {
  const has = (state: PublicComponent['state']) => components.some((one) => one.state === state);
  if (has('critical')) return ['critical', 'Some services are down'];
  if (has('warning')) return ['warning', 'Some services are degraded'];
  if (has('maintenance')) return ['pending', 'Maintenance in progress'];
  const isUp = components.length > 0 && components.every(({ state }) => state === 'ok');
  return isUp ? ['ok', 'All services are operational'] : ['stale', 'Status is partly unavailable'];
}

export function StatusView({ status }: { status: PublicStatus }) {
  const { title, atMs, components, incidents, maintenance } = status;
  const router = useRouter();
  useRefetch(
    useCallback(async () => router.refresh(), [router]),
    REFRESH_MS,
  );
  const [kind, headline] = headlineOf(components);
  return (
    <main className="mx-auto flex max-w-3xl flex-col gap-5 px-4 py-10">
      <PageHeader
        title={title}
        note={
          <>
            Updated <RelativeTime atMs={atMs} />
          </>
        }
      />
      <p className="flex items-center gap-3 rounded-lg border border-line bg-surface p-4 text-title font-medium">
        <StatusIcon kind={kind} className="size-6" />
        {headline}
      </p>
      {maintenance.length > 0 && <Periods title="Maintenance" periods={maintenance} />}
      <Card flush title="Services" note="last 90 days">
        <ul>
          {components.map((component, index) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: labels may repeat, and IDs are not public
            <ComponentLine key={index} component={component} todayMs={atMs} />
          ))}
        </ul>
      </Card>
      <Periods title="Incidents in the last 14 days" periods={incidents} />
    </main>
  );
}

const BARS: Readonly<Partial<Record<CheckState, readonly [height: number, className: string]>>> = {
  ok: [14, 'fill-ok/70'],
  warning: [19, 'fill-warning'],
  critical: [24, 'fill-critical'],
};

function ComponentLine({ component, todayMs }: { component: PublicComponent; todayMs: number }) {
  const { label, state, uptimePercent, days } = component;
  const outages = days.filter((day) => day === 'critical').length;
  return (
    <li className="flex flex-col gap-2 border-line px-4 py-3 not-first:border-t">
      <div className="flex flex-wrap items-center gap-x-3">
        <h3 className="mr-auto font-medium [overflow-wrap:anywhere]">{label}</h3>
        {uptimePercent !== null && (
          <span className="text-small text-ink-3">{percentText(uptimePercent)} uptime</span>
        )}
        <Status {...LOOKS[state]} />
      </div>
      <svg
        viewBox={`0 0 ${days.length * 4 - 1} 24`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${formatPlural(outages, 'day')} with an outage`}
        className="h-7 w-full"
      >
        {days.map((day, index) => {
          const [height, className] = BARS[day ?? 'stale'] ?? [6, 'fill-line-strong'];
          const date = new Date(todayMs - (days.length - 1 - index) * DAY_MS)
            .toISOString()
            .slice(0, 10);
          return (
            <rect
              key={date}
              x={index * 4}
              y={24 - height}
              width="3"
              height={height}
              className={className}
            >
              <title>{`${date}: ${LOOKS[day ?? 'stale'].word}`}</title>
            </rect>
          );
        })}
      </svg>
    </li>
  );
}

function Periods({ title, periods }: { title: string; periods: readonly PublicPeriod[] }) {
  return (
    <Card title={title}>
      {periods.length === 0 && <p className="text-ink-2">None.</p>}
      <ul className="flex flex-col gap-2">
        {periods.map(({ label, startMs, endMs }) => (
          <li key={`${label} ${startMs}`} className="flex flex-wrap justify-between gap-x-4">
            <span className="font-medium [overflow-wrap:anywhere]">{label}</span>
            <span className="text-ink-2">
              {formatExact(startMs, 'UTC')},{' '}
              {endMs === null ? 'ongoing' : `for ${formatSeconds((endMs - startMs) / 1_000)}`}
            </span>
          </li>
        ))}
      </ul>
    </Card>
  );
}
