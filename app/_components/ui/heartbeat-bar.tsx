'use client';
import { useNow } from '@/app/_lib/now';
import type { CheckState } from '@/common/base/check-state';
import { formatExact } from '@/common/base/format';
import { HEALTH_STATES } from '@/common/base/health';
import {
  type CheckSpan,
  runsOf,
  type Tick,
  type TickRun,
  ticksOf,
} from '@/common/monitoring/check-span';

const TICKS = 50;
const WINDOW_MS = 24 * 3_600_000;
/** Advance once a minute to avoid redrawing a hundred bars every second. */
const STEP_MS = 60_000;

interface HeartbeatBarProps {
  readonly spans: readonly CheckSpan[];
  /** The node's last report. Later states are unknown. */
  readonly lastReportMs: number | null;
}

/** A check's last 24 hours as 50 ticks, each showing the worst state in about 30 minutes. */
export function HeartbeatBar({ spans, lastReportMs }: HeartbeatBarProps) {
  const toMs = useNow((nowMs) => Math.ceil(nowMs / STEP_MS) * STEP_MS);
  const silentMs = useNow((nowMs) =>
    nowMs - (lastReportMs ?? 0) > STEP_MS ? (lastReportMs ?? 0) : 0,
  );
  const ticks = ticksOf(spans, {
    fromMs: toMs - WINDOW_MS,
    toMs,
    knownUntilMs: silentMs === 0 ? toMs : silentMs,
    ticks: TICKS,
  });
  return (
    <svg
      viewBox={`0 0 ${TICKS * 4} 20`}
      preserveAspectRatio="none"
      role="img"
      aria-label={inWords(ticks)}
      className="h-5 w-full max-w-60 min-w-28"
    >
      {runsOf(ticks).map((run) => (
        <TickMarks key={run.fromMs} run={run} />
      ))}
    </svg>
  );
}

/** Height also encodes the state, so the bar does not rely on colour. */
export const STATE_BARS: Readonly<
  Record<CheckState, { readonly height: number; readonly className: string }>
> = {
  ok: { height: 9, className: 'fill-ok/70' },
  warning: { height: 14, className: 'fill-warning-bar' },
  critical: { height: 20, className: 'fill-critical' },
  unknown: { height: 12, className: 'fill-unknown' },
  stale: { height: 6, className: 'fill-stale' },
  pending: { height: 4, className: 'fill-pending/60' },
};
const NOBODY_KNOWS = { height: 2, className: 'fill-line-strong' };

/** One element per run of ticks, since a page can have a hundred bars. */
function TickMarks({ run }: { readonly run: TickRun }) {
  const { height, className } = run.state === null ? NOBODY_KNOWS : STATE_BARS[run.state];
  const word = run.state === null ? 'unknown' : HEALTH_STATES[run.state].word;
  const marks = Array.from({ length: run.ticks }, (_, index) => {
    return `M${(run.first + index) * 4} ${20 - height}h3v${height}h-3z`;
  });
  return (
    <path d={marks.join('')} className={className}>
      <title>{`${word}, from ${formatExact(run.fromMs)} until ${formatExact(run.toMs)}`}</title>
    </path>
  );
}

/** `last 24 h: OK 96 %, Critical 4 %` */
function inWords(ticks: readonly Tick[]): string {
  const known = ticks.filter(({ state }) => state !== null);
  if (known.length === 0) return 'last 24 h: no data';
  const counts = new Map<CheckState, number>();
  for (const { state } of known)
    if (state !== null) counts.set(state, (counts.get(state) ?? 0) + 1);
  const shares = [...counts].map(([state, count]) => {
    return `${HEALTH_STATES[state].word} ${Math.round((100 * count) / known.length)} %`;
  });
  return `last 24 h: ${shares.join(', ')}`;
}
