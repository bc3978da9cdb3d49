'use client';

import { BellPlus } from 'lucide-react';
import Link from 'next/link';
import { useMayEdit } from '@/app/_lib/role';

const METRICS_MAX = 8;

/** Opens the "New check" form on a chart's metrics. */
export function CreateAlert({
  title,
  series,
}: {
  title: string;
  series: readonly { readonly metric: string }[];
}) {
  if (!useMayEdit() || series.length === 0) return null;
  const metrics = [...new Set(series.map(({ metric }) => metric.slice(0, 300)))].slice(
    0,
    METRICS_MAX,
  );
  const search = new URLSearchParams(metrics.map((metric) => ['metric', metric]));
  return (
    <Link
      href={`/checks/new?${search}`}
      prefetch={false}
      aria-label={`Create alert for ${title}`}
      title="Create alert"
      className="touch-target inline-flex size-8 shrink-0 items-center justify-center rounded-md text-ink-2 transition-colors hover:bg-hover hover:text-ink kiosk:hidden"
    >
      <BellPlus aria-hidden className="size-4" strokeWidth={1.75} />
    </Link>
  );
}
