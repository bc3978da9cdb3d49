import { HOUR_MS } from '@/common/base/duration';
import { spanOf, type TimeRange } from './time-range';

/** A chart's server query. It changes only occasionally as the window slides. */
export interface RangeRequest {
  readonly fromMs: number;
  readonly toMs: number;
  readonly points: number;
}

/** More points are visually indistinguishable. */
const POINTS_MAX = 720;
/** Higher limit for raw samples, enough for four hours at 10 s intervals. */
const SAMPLES_MAX = 1_500;
/** Ranges of this length or more use the server's hourly rollups. */
const HOURS_FROM_MS = 48 * HOUR_MS;

const AHEAD_MS_MIN = 60_000;
const AHEAD_MS_MAX = 300_000;

/**
 * Sliding ranges extend slightly into the future. Live samples fill the trailing buckets, and the
 * range is refetched when they run out.
 * @param intervalMs sample interval; narrower buckets would be mostly empty
 */
export function rangeRequest(range: TimeRange, nowMs: number, intervalMs: number): RangeRequest {
  if (range.kind === 'fixed') {
    return { fromMs: range.fromMs, toMs: range.toMs, points: pointsFor(range, intervalMs) };
  }
  const aheadMs = aheadOf(range.durationMs);
  const toMs = (Math.floor(nowMs / aheadMs) + 1) * aheadMs;
  const fromMs = toMs - aheadMs - range.durationMs;
  return { fromMs, toMs, points: pointsFor({ fromMs, toMs }, intervalMs) };
}

/** Update interval of a sliding chart, short enough that steps are imperceptible. */
function slideMs(durationMs: number): number {
  const wantedMs = durationMs / 900;
  return Math.min(60_000, Math.max(1_000, Math.floor(wantedMs / 1_000) * 1_000));
}

/** The currently visible span. */
export function shownSpan(range: TimeRange, nowMs: number) {
  if (range.kind === 'fixed') return spanOf(range, nowMs);
  const everyMs = slideMs(range.durationMs);
  return spanOf(range, Math.floor(nowMs / everyMs) * everyMs);
}

function aheadOf(durationMs: number): number {
  const wantedMs = Math.round(durationMs / 15 / 60_000) * 60_000;
  return Math.min(AHEAD_MS_MAX, Math.max(AHEAD_MS_MIN, wantedMs));
}

/** Adds one bucket to allow for alignment. */
function pointsFor({ fromMs, toMs }: { fromMs: number; toMs: number }, intervalMs: number): number {
  const spanMs = toMs - fromMs;
  const bucketMs = spanMs > HOURS_FROM_MS ? Math.max(HOUR_MS, intervalMs) : intervalMs;
  const buckets = Math.max(2, Math.floor(spanMs / bucketMs) + 1);
  return buckets <= SAMPLES_MAX ? buckets : POINTS_MAX;
}
