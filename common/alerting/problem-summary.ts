import type { CheckCounts } from '../base/check-counts';

/** The numbers behind the counters and badges of all pages. */
export interface ProblemSummary {
  /** Open alerts of every source, by severity. */
  readonly alerts: CheckCounts;
  /** The open alerts that are neither acknowledged nor suppressed. */
  readonly unhandled: CheckCounts;
  /** The checks of reporting nodes. */
  readonly checks: CheckCounts;
  /** Monitors that are not paused. */
  readonly monitors: CheckCounts;
  /** Alerting and recording rules that the server evaluates. */
  readonly metricRules: CheckCounts;
}
