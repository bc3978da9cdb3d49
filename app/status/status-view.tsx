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
import { formatPlural } from '@/common/base/format';
import { percentText } from '@/common/monitoring/availability';
import { isResolved } from '@/common/monitoring/incident-note';
import {
  FEED_PATH,
  maintenanceText,
  type PublicComponent,
  type PublicNote,
  type PublicPeriod,
  type PublicState,
  type PublicStatus,
  periodText,
  STATE_LABELS,
} from '@/common/monitoring/public-status';
import { IncidentArticle } from './incident-article';

const REFRESH_MS = 30_000;

const KINDS: Readonly<Record<PublicState, StatusKind>> = {
  ok: 'ok',
  warning: 'warning',
  critical: 'critical',
  maintenance: 'pending',
  unknown: 'stale',
  stale: 'stale',
  pending: 'stale',
};

const HEADLINES: Readonly<Partial<Record<PublicState, string>>> = {
  ok: 'All services are operational',
  warning: 'Some services are degraded',
  critical: 'Some services are down',
  maintenance: 'Maintenance in progress',
};

export function StatusView({ status }: { status: PublicStatus }) {
  const { title, atMs, state, notes, components, incidents, maintenance } = status;
  const router = useRouter();
  useRefetch(
    useCallback(async () => router.refresh(), [router]),
    REFRESH_MS,
  );
  return (
    <main className="mx-auto flex max-w-3xl flex-col gap-5 px-4 py-10">
      <PageHeader
        title={title}
        actions={
          <a href={FEED_PATH} className="touch-target text-accent underline print:hidden">
            Atom feed
          </a>
        }
        note={
          <>
            Updated <RelativeTime atMs={atMs} />
          </>
        }
      />
      <p className="flex items-center gap-3 rounded-lg border border-line bg-surface p-4 text-title font-medium">
        <StatusIcon kind={KINDS[state]} className="size-6" />
        {HEADLINES[state] ?? 'Status is partly unavailable'}
      </p>
      <Notes title="Current incidents" notes={notes.filter((note) => !isResolved(note))} />
      {maintenance.length > 0 && (
        <Periods title="Scheduled maintenance" periods={maintenance} textOf={maintenanceText} />
      )}
      <Card flush title="Services" note="last 90 days">
        <ul>
          {components.map((component, index) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: labels may repeat, and IDs are not public
            <ComponentLine key={index} component={component} todayMs={atMs} />
          ))}
        </ul>
      </Card>
      <Notes title="Resolved incidents" notes={notes.filter(isResolved)} />
      <Periods title="Outages in the last 14 days" periods={incidents} textOf={periodText} />
    </main>
  );
}

const BARS: Readonly<Partial<Record<CheckState, readonly [height: number, className: string]>>> = {
  ok: [14, 'fill-ok/70'],
  warning: [19, 'fill-warning-bar'],
  critical: [24, 'fill-critical'],
};

function ComponentLine({ component, todayMs }: { component: PublicComponent; todayMs: number }) {
  const { label, state, uptimePercent, days, daysBeforeStart } = component;
  const outages = days.filter((day) => day === 'critical').length;
  return (
    <li className="flex flex-col gap-2 border-line px-4 py-3 not-first:border-t">
      <div className="flex flex-wrap items-center gap-x-3">
        <h3 className="mr-auto font-medium [overflow-wrap:anywhere]">{label}</h3>
        {uptimePercent !== null && (
          <span className="text-small text-ink-3">{percentText(uptimePercent)} uptime</span>
        )}
        <Status kind={KINDS[state]} word={STATE_LABELS[state]} />
      </div>
      <svg
        viewBox={`0 0 ${days.length * 4 - 1} 24`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${formatPlural(outages, 'day')} with an outage`}
        className="h-7 w-full"
      >
        {days.map((day, index) => {
          const isBeforeStart = index < daysBeforeStart;
          const [height, className] =
            BARS[day ?? 'stale'] ?? (isBeforeStart ? [1, 'fill-line'] : [6, 'fill-line-strong']);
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
              <title>{`${date}: ${isBeforeStart ? 'Not monitored yet' : STATE_LABELS[day ?? 'stale']}`}</title>
            </rect>
          );
        })}
      </svg>
    </li>
  );
}

interface PeriodsProps {
  readonly title: string;
  readonly periods: readonly PublicPeriod[];
  readonly textOf: (period: PublicPeriod) => string;
}

function Periods({ title, periods, textOf }: PeriodsProps) {
  return (
    <Card title={title}>
      {periods.length === 0 && <p className="text-ink-2">None.</p>}
      <ul className="flex flex-col gap-2">
        {periods.map((period) => (
          <li
            key={`${period.label} ${period.startMs} ${period.endMs}`}
            className="flex flex-wrap justify-between gap-x-4"
          >
            <span className="font-medium [overflow-wrap:anywhere]">{period.label}</span>
            <span className="text-ink-2">{textOf(period)}</span>
          </li>
        ))}
      </ul>
    </Card>
  );
}

function Notes({ title, notes }: { title: string; notes: readonly PublicNote[] }) {
  if (notes.length === 0) return null;
  return (
    <Card flush title={title}>
      {notes.map((note) => (
        <IncidentArticle key={note.id} note={note} />
      ))}
    </Card>
  );
}
