'use client';

import { BellPlus } from 'lucide-react';
import Link from 'next/link';
import { useMayEdit } from '@/app/_lib/role';
import type { Labels } from '@/common/base/metric';
import { isDeviceMetric } from '@/common/monitoring/devices/device-metric';

const METRICS_MAX = 12;

/** Opens the "New check" form on a chart's metrics. */
export function CreateAlert({
  title,
  series,
  preferred,
  nodeId,
}: {
  nodeId: string | undefined;
  title: string;
  series: readonly { readonly metric: string; readonly labels: Labels }[];
  /** The metric to preselect. Default: the first. */
  preferred?: string | undefined;
}) {
  if (!useMayEdit() || series.every(isDeviceMetric)) return null;
  const names = [preferred ?? [], series.map(({ metric }) => metric.slice(0, 300))].flat();
  const metrics = [...new Set(names)].slice(0, METRICS_MAX);
  const search = new URLSearchParams(metrics.map((metric) => ['metric', metric]));
  if (nodeId !== undefined) search.set('node', nodeId);
  // The chart of all CPUs must not become an alert on any single core.
  if (series.every(({ labels }) => labels.cpu === 'cpu_all')) search.set('cpu', 'cpu_all');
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
