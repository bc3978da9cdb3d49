'use client';

import Link from 'next/link';
import type { ReactElement, ReactNode } from 'react';
import { counterOf } from '@/app/_components/counter';
import { useSummary } from '@/app/_components/problem-summary';
import type { StatusKind } from '@/app/_components/ui/status';
import { STATUS_TEXT, StatusIcon } from '@/app/_components/ui/status';
import { cx } from '@/app/_lib/cx';
import { useConnectionLost } from '@/app/_lib/use-connection-lost';
import type { CheckCounts } from '@/common/base/check-counts';
import { formatCount, formatPlural, NOT_KNOWN } from '@/common/base/format';
import type { ComplianceOverview } from '@/common/compliance/compliance-view';
import { scoreOf, scorePercent } from '@/common/compliance/compliance-view';
import type { NodeCounts } from '@/common/fleet/node';
import { nodeCounterStatus } from './health-status';

/** One counter for each source of problems. Each links to what it counts. */
export function FleetNumbers({
  counts,
  compliance,
}: {
  counts: NodeCounts;
  compliance: ComplianceOverview;
}): ReactElement {
  const summary = useSummary();
  const alerts = counterOf(summary.alerts);
  const silent = counts.down + counts.stale + counts.unreporting;
  const score = scorePercent(scoreOf(compliance.counts));
  const failingRules = compliance.rows.filter(
    (row) => row.counts.drifted + row.counts.error > 0,
  ).length;
  return (
    <dl className="grid grid-cols-3 gap-px overflow-hidden rounded-lg border border-line bg-line xl:grid-cols-6">
      <NumberCell
        href="/alerts"
        label="Alerts"
        state="open"
        kind={alerts.kind ?? 'ok'}
        note={alerts.text}
      >
        {formatCount(alerts.failing)}
      </NumberCell>
      <NumberCell
        href="/nodes?sort=state&dir=desc"
        label="Nodes"
        state="not reporting"
        kind={nodeCounterStatus(counts)}
        note={`${formatCount(counts.live)} live`}
        total={counts.live + silent + counts.pending}
      >
        {formatCount(silent)}
      </NumberCell>
      <FailingCell href="/checks" label="Checks" counts={summary.checks} />
      <FailingCell href="/monitors" label="Monitors" counts={summary.monitors} />
      <FailingCell href="/checks/rules" label="Metric rules" counts={summary.metricRules} />
      <NumberCell
        href="/compliance"
        label="Compliance"
        state="score"
        kind={failingRules > 0 ? 'warning' : undefined}
        note={failingRules > 0 ? formatPlural(failingRules, 'failing rule') : ''}
      >
        {score === null ? NOT_KNOWN : `${Math.floor(score)}%`}
      </NumberCell>
    </dl>
  );
}

function FailingCell({
  counts,
  ...link
}: {
  href: string;
  label: string;
  counts: CheckCounts;
}): ReactElement {
  const { failing, total, kind, text } = counterOf(counts);
  return (
    <NumberCell
      {...link}
      kind={kind}
      total={total}
      state="failing"
      note={kind === undefined ? 'none active' : text}
    >
      {formatCount(failing)}
    </NumberCell>
  );
}

interface NumberCellProps {
  readonly href: string;
  readonly label: string;
  /** What the number means. */
  readonly state: string;
  readonly kind: StatusKind | undefined;
  readonly total?: number;
  readonly note: string;
  readonly children: ReactNode;
}

function NumberCell({
  href,
  label,
  state,
  kind: known,
  total,
  note,
  children,
}: NumberCellProps): ReactElement {
  // A page without live updates does not know that a zero is current.
  const kind = useConnectionLost() && known === 'ok' ? 'unknown' : known;
  return (
    <div
      className={cx(
        'relative bg-surface px-2.5 py-2 transition-colors has-[a:hover]:bg-hover sm:px-4',
        kind !== 'ok' && kind !== undefined && STATUS_TEXT[kind],
      )}
    >
      <dt className="flex items-start justify-between text-small text-ink-3">
        <Link href={href} prefetch={false} className="after:absolute after:inset-0">
          {label} <span className="max-sm:block">{state}</span>
        </Link>
        {kind !== undefined && <StatusIcon kind={kind} />}
      </dt>
      <dd>
        <p className="truncate text-title font-medium">
          {children}
          {total !== undefined && (
            <span className="text-small font-normal text-ink-3"> / {formatCount(total)}</span>
          )}
        </p>
        <p className="truncate text-small text-ink-3 max-sm:hidden">{note}</p>
      </dd>
    </div>
  );
}
