import type { CheckCounts } from '../base/check-counts';
import type { Health } from '../base/health';

export interface HealthCount extends Health {
  readonly count: number;
}

export type CountedSection = 'alerts' | 'nodes' | 'checks' | 'monitors' | 'metricRules';

/** The numbers behind the counters and badges of all pages. */
export interface ProblemSummary {
  /** Counts by state and handling, worst first. */
  readonly sections: Readonly<Record<CountedSection, readonly HealthCount[]>>;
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
