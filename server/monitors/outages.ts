import type { SilenceSpan } from '@/common/alerting/engine/silence-calendar';
import type { CheckSpan } from '@/common/monitoring/check-span';

export interface Outage {
  readonly startMs: number;
  /** Null until a recovery is observed. */
  readonly endMs: number | null;
}

/**
 * A monitor's unplanned outages, oldest first. Missing results neither end nor split an outage.
 * If the target is up when results resume, the outage ends where they stopped.
 * @param checkedMs the time of the latest result
 */
export function outagesOf(
  spans: readonly CheckSpan[],
  maintenance: readonly SilenceSpan[],
  checkedMs: number,
): Outage[] {
  const outages: Outage[] = [];
  let open: { readonly startMs: number; readonly downUntilMs: number } | undefined;
  const close = (isOver: boolean): void => {
    if (open === undefined) return;
    const { startMs, downUntilMs } = open;
    const isPlanned = maintenance.some(
      (span) => span.startMs <= startMs && downUntilMs <= span.endMs,
    );
    if (!isPlanned) outages.push({ startMs, endMs: isOver ? downUntilMs : null });
    open = undefined;
  };
  for (const [index, { state, fromMs }] of spans.entries()) {
    if (state === 'critical') {
      const downUntilMs = spans[index + 1]?.fromMs ?? checkedMs;
      open = { startMs: open?.startMs ?? fromMs, downUntilMs };
    } else if (state !== 'unknown' && state !== 'stale') close(true);
  }
  close(false);
  return outages;
}
