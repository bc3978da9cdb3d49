import type { CheckDelay } from './check-delay';
import type { CheckTraits } from './check-traits';

/** A parsed check with uncompiled expressions. */
export interface CheckDefinition {
  readonly summary: string;
  /** Runs only on these nodes, by a group set expression; null for all. */
  readonly group: string | null;
  /** Runs only where this expression is true. */
  readonly condition: string | null;
  /** Null for a check with a single state. */
  readonly items: ItemRules | null;
  readonly intervalMs: number;
  /** Run interval during a soft state; null uses the normal interval. */
  readonly retryMs: number | null;
  /** In evaluation order. Each may use earlier ones. */
  readonly variables: Readonly<Record<string, string>>;
  readonly source: CheckType;
  readonly attempts: number;
  readonly forMs: number;
  readonly delay: CheckDelay | null;
  readonly traits: CheckTraits;
  /** A template for the reason code of a result that is not OK. */
  readonly reasonCode: string | null;
}

export const WHEN_MISSING = ['forget', 'ok', 'keep', 'warning', 'critical'] as const;

/** How a check lists its items, and what it means when one leaves the list. */
export interface ItemRules {
  readonly forEach: string;
  /** True for an item that is present but cannot be measured now. */
  readonly skipIf: string | null;
  readonly whenMissing: (typeof WHEN_MISSING)[number];
  /** `whenMissing` applies to an item once this has been true; null for all items. */
  readonly rememberIf: string | null;
  /** Evaluated on the last data of an absent item. */
  readonly forgetIf: string | null;
  /** Lowers a critical absence to a warning. */
  readonly missingWarningIf: string | null;
  readonly missingOutput: string | null;
}

export type CheckType = ExpressionCheck | PluginCheck | PassiveCheck;

/** A check with warning and critical conditions. */
export interface ExpressionCheck {
  readonly kind: 'evaluated';
  readonly criticalIf: string | null;
  readonly warningIf: string | null;
  /** Makes the check unknown, unless it is warning or critical. */
  readonly unknownIf?: string | undefined;
  /** Recovery condition; null recovers as soon as neither condition holds. */
  readonly recoverIf: string | null;
  /** Whether an undetermined condition makes the check unknown instead of being false. */
  readonly unknownIfMissing: boolean;
  readonly outputs: CheckOutputs;
}

export interface CheckOutputs {
  readonly ok: string | null;
  readonly warning: string | null;
  readonly critical: string | null;
  readonly unknown?: string | undefined;
  /** Original format: `'%s used' % {{…}}` instead of `{{…}} used`. */
  readonly areExpressions: boolean;
}

/** A check that runs a Nagios-compatible plugin. */
export interface PluginCheck {
  readonly kind: 'plugin';
  /** The program and its arguments, which may contain `{{…}}` and `$macro | default$`. */
  readonly words: readonly string[];
  readonly timeoutMs: number;
  /** The check's other keys, which macros look up first, as in the original OpsBro. */
  readonly macros: Readonly<Record<string, string>>;
}

/** A check whose results are submitted externally. */
export interface PassiveCheck {
  readonly kind: 'passive';
  /**
   * The check becomes critical without a result for this long plus the grace period; null disables
   * this.
   */
  readonly expectEveryMs: number | null;
  readonly graceMs: number;
}
