import type { Handling } from '@/common/base/health';
import type { Labels } from '../promql/vector';

/** A series that currently matches an alerting rule. */
export interface RuleAlert {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly state: 'pending' | 'firing';
  readonly activeAtMs: number;
  /** Text, because JSON has no NaN or infinity. */
  readonly value: string;
  /** When it stopped matching, while `keep_firing_for` keeps it firing. */
  readonly keepFiringSinceMs?: number;
}

/** A rule and the result of its last evaluation. */
export interface RuleStatus {
  readonly type: 'alerting' | 'recording';
  readonly name: string;
  readonly query: string;
  readonly forMs: number;
  readonly keepFiringForMs: number;
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly health: 'ok' | 'err' | 'unknown';
  readonly lastError: string;
  /** Number of series that the query returned. */
  readonly series: number;
  readonly durationMs: number;
  readonly alerts: readonly RuleAlert[];
  /** For a deployed rule: set if all its problems are handled. */
  readonly handling?: Handling | null;
}

export interface RuleGroupStatus {
  readonly file: string;
  readonly name: string;
  readonly intervalMs: number;
  readonly limit: number;
  /** 0 before the first evaluation. */
  readonly evaluatedMs: number;
  readonly durationMs: number;
  readonly rules: readonly RuleStatus[];
}
