import type { TimeRange } from '@/app/_components/chart/time-range';
import type { IncidentDetail } from '@/common/alerting/incident';

const BEFORE_MS = 30 * 60_000;
const LAST_MS_MAX = 7 * 86_400_000;

/** From 30 minutes before the start until 30 minutes after the end, or until now if ongoing. */
export function timeAround(
  { openedMs, closedMs }: Pick<IncidentDetail, 'openedMs' | 'closedMs'>,
  nowMs: number,
): TimeRange {
  if (closedMs !== null) {
    const toMs = Math.min(nowMs, closedMs + BEFORE_MS);
    return { kind: 'fixed', fromMs: openedMs - BEFORE_MS, toMs };
  }
  const durationMs = Math.max(BEFORE_MS, nowMs - openedMs) + BEFORE_MS;
  return {
    kind: 'last',
    durationMs: Math.min(LAST_MS_MAX, Math.ceil(durationMs / 60_000) * 60_000),
  };
}
