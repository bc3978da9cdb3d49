'use client';

import Link from 'next/link';
import type { ReactNode } from 'react';
import type { StatusKind } from '@/app/_components/ui/status';
import { STATUS_TEXT, StatusIcon } from '@/app/_components/ui/status';
import { cx } from '@/app/_lib/cx';
import { useConnectionLost } from '@/app/_lib/use-connection-lost';
import { formatCount, NOT_KNOWN } from '@/common/base/format';
import { scoreOf, scorePercent } from '@/common/compliance/compliance-view';
import type { NodeCounts } from '@/common/fleet/node';
import { checkCounterStatus, nodeCounterStatus } from './health-status';
import type { FleetHealth } from './use-fleet-health';

/** Worst first. */
const MONITOR_PROBLEMS = ['critical', 'warning', 'unknown', 'stale', 'pending'] as const;

/** The fleet's health in six numbers; each links to what it counts. */
export function FleetNumbers({ counts, health }: { counts: NodeCounts; health: FleetHealth }) {
  const { live, stale, pending, down, unreporting } = counts;
  const { critical, warning } = health.checks.counts;
  const silent = down + stale + unreporting;
  const { total: incidents, rows } = health.incidents;
  const score = scorePercent(scoreOf(health.compliance.counts));
  // A page without live updates does not know that a zero is current.
  const zero = useConnectionLost() ? 'unknown' : 'ok';
  const current = (kind: StatusKind): StatusKind => (kind === 'ok' ? zero : kind);
  const worst = rows[0]?.severity ?? 'ok';
  const { monitorStates } = health;
  const monitorProblem = MONITOR_PROBLEMS.find((state) => monitorStates.includes(state));
  return (
    <dl className="grid grid-cols-2 gap-px overflow-hidden rounded-lg border border-line bg-line sm:grid-cols-3 xl:grid-cols-6">
      <NumberCell
        href="/checks?state=critical"
        kind={current(checkCounterStatus(health.checks.counts, 'critical'))}
        label="Critical checks"
      >
        {formatCount(critical)}
      </NumberCell>
      <NumberCell
        href="/checks?state=warning"
        kind={current(checkCounterStatus(health.checks.counts, 'warning'))}
        label="Warnings"
      >
        {formatCount(warning)}
      </NumberCell>
      <NumberCell
        href="/nodes?sort=state&dir=desc"
        kind={current(nodeCounterStatus(counts))}
        label="Nodes not reporting"
      >
        {formatCount(silent)}
        <span className="text-ink-3"> / {formatCount(live + silent + pending)}</span>
      </NumberCell>
      <NumberCell
        href="/monitors"
        kind={monitorStates.length === 0 ? undefined : (monitorProblem ?? zero)}
        label="Monitors down"
      >
        {formatCount(monitorStates.filter((state) => state === 'critical').length)}
        <span className="text-ink-3"> / {formatCount(monitorStates.length)}</span>
      </NumberCell>
      <NumberCell href="/alerts" kind={current(worst)} label="Open incidents">
        {formatCount(incidents)}
      </NumberCell>
      <NumberCell href="/compliance" kind={undefined} label="Compliance">
        {score === null ? NOT_KNOWN : `${Math.floor(score)}%`}
      </NumberCell>
    </dl>
  );
}

interface NumberCellProps {
  readonly href: string;
  readonly label: string;
  /** Undefined if no status icon is needed, as for a zero count. */
  readonly kind: StatusKind | undefined;
  readonly children: ReactNode;
}

function NumberCell({ href, label, kind, children }: NumberCellProps) {
  return (
    <div
      className={cx(
        'relative flex flex-col justify-between bg-surface px-4 py-3 transition-colors has-[a:hover]:bg-hover',
        kind !== 'ok' && kind !== undefined && STATUS_TEXT[kind],
      )}
    >
      <dt className="text-small text-ink-3">
        <Link href={href} prefetch={false} className="after:absolute after:inset-0">
          {label}
        </Link>
      </dt>
      <dd className="mt-1 flex items-center gap-2 text-title font-medium">
        <span className="min-w-0 flex-1 truncate">{children}</span>
        {kind !== undefined && <StatusIcon kind={kind} className="size-5" />}
      </dd>
    </div>
  );
}
