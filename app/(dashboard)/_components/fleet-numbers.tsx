'use client';

import Link from 'next/link';
import type { ReactElement, ReactNode } from 'react';
import { counterOf } from '@/app/_components/counter';
import { useSummary } from '@/app/_components/problem-summary';
import { StatusIcon, type StatusKind, textClass } from '@/app/_components/ui/status';
import { cx } from '@/app/_lib/cx';
import { useConnectionLost } from '@/app/_lib/use-connection-lost';
import { formatCount, formatPlural, NOT_KNOWN } from '@/common/base/format';
import type { ComplianceOverview } from '@/common/compliance/compliance-view';
import { scoreOf, scorePercent } from '@/common/compliance/compliance-view';
import { failingRules } from './prepare-audit';

const COUNTERS = [
  { section: 'alerts', label: 'Alerts', href: '/alerts' },
  { section: 'nodes', label: 'Nodes', href: '/nodes' },
  { section: 'checks', label: 'Checks', href: '/checks' },
  { section: 'monitors', label: 'Monitors', href: '/monitors' },
  { section: 'metricRules', label: 'Metric rules', href: '/checks/rules' },
] as const;

/** One counter for each source of problems that is in use. Each links to what it counts. */
export function FleetNumbers({ compliance }: { compliance: ComplianceOverview }): ReactElement {
  const { sections } = useSummary();
  const used = COUNTERS.filter(
    ({ section }) => section === 'alerts' || sections[section].length > 0,
  );
  const score = scorePercent(scoreOf(compliance.counts));
  const failing = failingRules(compliance);
  return (
    <dl className="flex flex-wrap gap-px overflow-hidden rounded-lg border border-line bg-line">
      {used.map(({ section, ...link }) => {
        const { attention, verb, total, look, text } = counterOf(sections[section]);
        const shown = look ?? (section === 'alerts' ? { kind: 'ok' as const } : undefined);
        return (
          <NumberCell key={section} {...link} look={shown} unit={verb} note={text}>
            {formatCount(attention)}
            {total > 0 && (
              <span className="text-small font-normal text-ink-3"> / {formatCount(total)}</span>
            )}
          </NumberCell>
        );
      })}
      {compliance.isInUse && (
        <NumberCell
          href="/compliance"
          label="Compliance"
          unit="score"
          look={failing.some(({ isBaseline }) => !isBaseline) ? { kind: 'warning' } : undefined}
          note={failing.length > 0 ? formatPlural(failing.length, 'failing rule') : ''}
        >
          {score === null ? NOT_KNOWN : `${Math.floor(score)} %`}
        </NumberCell>
      )}
    </dl>
  );
}

interface NumberCellProps {
  readonly href: string;
  readonly label: string;
  /** What the number means. */
  readonly unit: string;
  readonly look: { readonly kind: StatusKind; readonly isMuted?: boolean } | undefined;
  readonly note: string;
  readonly children: ReactNode;
}

function NumberCell({
  href,
  label,
  unit,
  look: known,
  note,
  children,
}: NumberCellProps): ReactElement {
  // A page without live updates does not know that a zero is current.
  const look = useConnectionLost() && known?.kind === 'ok' ? { kind: 'unknown' as const } : known;
  return (
    <div
      className={cx(
        'relative flex-1 basis-36 bg-surface px-3 py-2 transition-colors has-[a:hover]:bg-hover sm:px-4',
        look !== undefined && look.kind !== 'ok' && textClass(look),
      )}
    >
      <dt className="flex items-start justify-between text-small text-ink-3">
        <Link href={href} prefetch={false} className="after:absolute after:inset-0">
          {label}
        </Link>
        {look !== undefined && <StatusIcon {...look} />}
      </dt>
      <dd>
        <p className="flex flex-wrap items-baseline gap-x-1.5">
          <span className="text-title font-medium">{children}</span>{' '}
          <span className="text-small text-ink-3">{unit}</span>
        </p>
        <p className="text-small text-ink-3 max-sm:hidden">{note}</p>
      </dd>
    </div>
  );
}
