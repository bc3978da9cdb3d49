import type { StatusKind } from '@/app/_components/ui/status';
import type { CollectorView } from '@/common/fleet/node';

type State = CollectorView['state'];

export const COLLECTOR_STATUS: Readonly<Record<State, readonly [StatusKind, string]>> = {
  ok: ['ok', 'OK'],
  error: ['critical', 'Error'],
  'missing-configuration': ['unknown', 'Needs set-up'],
  'not-eligible': ['pending', 'Not applicable'],
  pending: ['pending', 'Not run yet'],
};

const ORDER: readonly State[] = ['error', 'missing-configuration', 'pending', 'ok', 'not-eligible'];

/** Sorts by urgency, then by name. Inapplicable collectors come last. */
export function byUrgency(collectors: readonly CollectorView[]): readonly CollectorView[] {
  return [...collectors].sort(
    (a, b) =>
      ORDER.indexOf(a.state) - ORDER.indexOf(b.state) || a.collector.localeCompare(b.collector),
  );
}

export interface Cost {
  /** Run time in milliseconds per minute. */
  readonly msPerMinute: number;
  /** Share of the node's total collector time; null before any run. */
  readonly sharePercent: number | null;
}

/** Cost per collector, from its run duration and interval. */
export function costsOf(collectors: readonly CollectorView[]): ReadonlyMap<string, Cost> {
  const perMinute = (view: CollectorView) =>
    view.runs === 0 ? 0 : (view.durationMsMean * 60_000) / view.intervalMs;
  const totalMs = collectors.reduce((sum, view) => sum + perMinute(view), 0);
  return new Map(
    collectors.map((view) => {
      const msPerMinute = perMinute(view);
      const sharePercent = totalMs === 0 ? null : (100 * msPerMinute) / totalMs;
      return [view.collector, { msPerMinute, sharePercent }];
    }),
  );
}
