'use client';
import { Wrench } from 'lucide-react';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { formatAge, formatExact } from '@/common/base/format';
import type { NodeMaintenance } from '@/common/fleet/node';

interface MaintenanceMarkProps {
  readonly maintenance: NodeMaintenance | null;
  /** Icon only, for rows. The reason and end time are in the tooltip and accessible name. */
  readonly short?: boolean;
}

/** Maintenance indicator that disappears when the window ends. */
export function MaintenanceMark({ maintenance, short = false }: MaintenanceMarkProps) {
  const leftMs = (nowMs: number) => (maintenance?.untilMs ?? 0) - nowMs;
  const words = useNow((nowMs) =>
    leftMs(nowMs) <= 0 ? '' : `Maintenance, ${formatAge(leftMs(nowMs))} left`,
  );
  if (maintenance === null || words === '') return null;
  const { untilMs, by, reason } = maintenance;
  return (
    <span
      title={`${reason} (${by}), until ${formatExact(untilMs)}`}
      suppressHydrationWarning
      className={cx('inline-flex items-center gap-1 align-middle text-ink-2', short && 'ml-1.5')}
    >
      <Wrench aria-hidden className="size-3.5 shrink-0" />
      <span className={cx(short && 'sr-only')}>{short ? `${words}: ${reason}` : words}</span>
    </span>
  );
}
