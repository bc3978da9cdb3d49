import type { Condition } from './alert';
import type { SilenceSpan } from './engine/silence-calendar';
import type { Silence } from './silence';

export interface SilenceRow extends Silence {
  readonly state: 'active' | 'coming' | 'over';
  /** The current or next window; null if expired. */
  readonly window: SilenceSpan | null;
  /** Firing alerts that it suppresses. */
  readonly holding: number;
  /** Names of the matcher's nodes that still exist. */
  readonly nodeNames: readonly string[];
  /** Items that it names, but no check has; absent if there are none. */
  readonly warnings?: readonly string[];
}

/** What a silence would do. */
export interface SilencePreview {
  /** Nodes whose matching alerts would be suppressed. */
  readonly nodes: number;
  /** Monitors whose alerts would be suppressed. */
  readonly monitors: number;
  /** Metric rules whose alerts would be suppressed on every node, and without a node. */
  readonly metricRules: number;
  /** Up to 50 firing alerts that would be suppressed, most severe first. */
  readonly conditions: readonly Condition[];
  readonly conditionsTotal: number;
  /** Nodes, groups, checks, roles and items that it names, but the fleet does not have. */
  readonly warnings: readonly string[];
  /** The next windows, at most five. */
  readonly windows: readonly SilenceSpan[];
}
