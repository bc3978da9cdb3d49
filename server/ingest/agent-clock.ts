import type { Clock } from '@/common/base/clock';
import type { ReportedCheckStatus } from '@/common/monitoring/check-status';
import type { Report } from '@/common/protocol/report';
import { EVENT_SECTIONS } from '@/common/protocol/report-sections';

/** Smaller skews are displayed but not corrected. */
const SKEW_MS_MAX = 600_000;

/** The maximum agent backlog. Older timestamps must come from a wrong clock. */
const RETENTION_MS_MAX = 7 * 86_400_000;

/**
 * The assumed age of a frame from before a clock step: half the second in which a report is
 * collected. Nearer to either end, it could get the timestamp of a neighbouring report's sample.
 */
const FRAME_AGE_MS = 500;

/** An agent's clock, measured when its session opened. */
export interface AgentClock {
  /** Agent time minus server time, compensated for later steps of the server clock. */
  skewMs(): number;
  /**
   * Corrects a report's timestamps if the skew exceeds ten minutes. Timestamps from before the
   * clock went wrong are unchanged.
   */
  redated(report: Report): Report;
}

export function createAgentClock(clock: Clock, skewAtOpenMs: number): AgentClock {
  const originMs = clock.wallMs() - clock.nowMs();

  function skewMs(): number {
    return skewAtOpenMs - (clock.wallMs() - clock.nowMs() - originMs);
  }

  return {
    skewMs,
    redated(report) {
      const skew = skewMs();
      const straight = straightened(report);
      if (Math.abs(skew) <= SKEW_MS_MAX) return straight;
      const nowMs = clock.wallMs();
      const timeOf = (atMs: number) =>
        isDatedWrongly(atMs - nowMs, skew) ? Math.max(0, atMs - Math.round(skew)) : atMs;
      return { ...moved(straight, timeOf), checks: straight.checks.map(statusMapper(timeOf)) };
    },
  };
}

/**
 * A report's contents date from just before it was closed. A frame that is a week older, or in the
 * future, indicates a clock step in between.
 */
function straightened(report: Report): Report {
  const { atMs, frames } = report;
  const strange = frames.map((frame) => frame.atMs).filter((one) => isOfAnotherClock(one, atMs));
  if (strange.length === 0) return report;
  const byMs = atMs - FRAME_AGE_MS - Math.max(...strange);
  return moved(report, (one) => (isOfAnotherClock(one, atMs) ? Math.max(0, one + byMs) : one));
}

function isOfAnotherClock(atMs: number, closedMs: number): boolean {
  return atMs > closedMs + SKEW_MS_MAX || atMs < closedMs - RETENTION_MS_MAX;
}

/**
 * Future timestamps are always wrong. Past ones may be backlog, so they are wrong only if they
 * match the current skew or are older than any backlog.
 * @param aheadMs the timestamp's offset from server time
 */
function isDatedWrongly(aheadMs: number, skewMs: number): boolean {
  if (skewMs > 0) return aheadMs > SKEW_MS_MAX;
  return Math.abs(aheadMs - skewMs) <= SKEW_MS_MAX || aheadMs < -RETENTION_MS_MAX;
}

function moved(report: Report, timeOf: (atMs: number) => number): Report {
  const move = <Dated extends { readonly atMs: number }>(one: Dated): Dated => {
    return { ...one, atMs: timeOf(one.atMs) };
  };
  return {
    ...move(report),
    frames: report.frames.map(move),
    ...Object.fromEntries(EVENT_SECTIONS.map((name) => [name, report[name].map(move)])),
  };
}

/** A check's state can be older than any backlog. */
function statusMapper(timeOf: (atMs: number) => number) {
  return (status: ReportedCheckStatus): ReportedCheckStatus => {
    const { sinceMs, lastResultMs } = status;
    const resultMs = lastResultMs === null ? null : timeOf(lastResultMs);
    return { ...status, sinceMs: timeOf(sinceMs), lastResultMs: resultMs };
  };
}
