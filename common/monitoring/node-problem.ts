import type { Health } from '@/common/base/health';
import type { AlertOfProblem } from '@/common/fleet/node';
import type { CheckTraits } from './check-traits';

/** One thing that is wrong with a node. */
export interface NodeProblemRow extends Health {
  /** `alert`: raised by the server, such as by a metric rule. `rule`: newly failing. */
  readonly kind: 'node' | 'check' | 'collector' | 'rule' | 'alert';
  readonly title: string;
  /** Further detail or a fix; may be empty. */
  readonly text: string;
  /** Its page in the dashboard. */
  readonly path: string;
  readonly sinceMs: number | null;
  /** Check ID; null for other problems. */
  readonly check: string | null;
  /** The mount, unit or other item of the check. */
  readonly item?: string;
  /** What the check's results mean. */
  readonly traits?: CheckTraits;
  /** Forgetting the item ends the problem. */
  readonly canForget?: boolean;
  /** The node is not reporting, so this is the last known state. */
  readonly isOutdated?: boolean;
  readonly alert?: AlertOfProblem;
}

export interface NodeProblems {
  /** Those that need attention first. */
  readonly rows: readonly NodeProblemRow[];
  /** Rules that have been failing for more than a week, or since the first audit. */
  readonly otherFailingRules: number;
}
