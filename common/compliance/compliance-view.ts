import type { NodeSigns } from '@/common/fleet/node';
import type { ComplianceState } from './compliance';
import type { ReportedRule, RulesDescriptor } from './reported-rules';
import type { WaiverEdit } from './waiver';

/**
 * Displayed rule statuses, worst first: the reported state, `waived`, or `no-report`, which is
 * never compliant.
 */
export const RULE_STATUSES = [
  'error',
  'drifted',
  'unknown',
  'no-report',
  'waived',
  'fixed',
  'pending',
  'compliant',
  'not-eligible',
] as const;
export type RuleStatusName = (typeof RULE_STATUSES)[number];

/** States that can be waived. */
export const WAIVABLE_STATES = ['error', 'drifted', 'unknown'] as const;

export type RuleCounts = Readonly<Record<RuleStatusName, number>>;

export interface Score {
  readonly kept: number;
  /** Rules that apply, have run and are not waived. */
  readonly counted: number;
}

export interface DayScore extends Score {
  /** Days since 1970-01-01. */
  readonly day: number;
}

export const SCORE_DAYS = 90;

export const NO_RULES: RuleCounts = Object.fromEntries(
  RULE_STATUSES.map((status) => [status, 0]),
) as RuleCounts;

export function scoreOf(counts: RuleCounts): Score {
  const compliant = counts.compliant + counts.fixed;
  const { error, drifted, unknown } = counts;
  return { kept: compliant, counted: compliant + error + drifted + unknown + counts['no-report'] };
}

/** Sorts the least compliant first. */
export function byLeastCompliant(
  one: Pick<RuleRow, 'counts'>,
  other: Pick<RuleRow, 'counts'>,
): number {
  const open = ({ counts }: Pick<RuleRow, 'counts'>) => {
    const { kept, counted } = scoreOf(counts);
    return counted - kept;
  };
  return open(other) - open(one);
}

/** Sums the counts of several rules. */
export function sumOfRules(rows: readonly RuleRow[]): RuleCounts {
  const sum = (status: (typeof RULE_STATUSES)[number]) =>
    rows.reduce((total, { counts }) => total + counts[status], 0);
  return Object.fromEntries(RULE_STATUSES.map((one) => [one, sum(one)])) as RuleCounts;
}

/**
 * Never 100 while any rule is non-compliant.
 * @returns null if no rule is counted
 */
export function scorePercent({ kept, counted }: Score): number | null {
  return counted === 0 ? null : Math.floor((kept / counted) * 100);
}

export const COMPLIANCE_GROUPINGS = ['pack', 'group', 'zone'] as const;
export type ComplianceGrouping = (typeof COMPLIANCE_GROUPINGS)[number];

export interface ComplianceGroupRow {
  readonly key: string;
  readonly counts: RuleCounts;
  /** Oldest first; days without a server are left out. */
  readonly days: readonly DayScore[];
}

/** Selects the results that a view counts. */
export interface ResultFilter {
  /** Leaves out generators, as the dashboard does. */
  readonly rulesOnly?: boolean | undefined;
  /** Only the members of this group; empty for all nodes. */
  readonly group?: string | undefined;
}

/** A rule over all nodes. */
export interface RuleRow {
  readonly rules: string;
  readonly rule: string;
  /** Display name, if the rule has one. */
  readonly title?: string;
  readonly counts: RuleCounts;
}

/** The most common version of a rule file. */
export interface RulesHead extends Pick<RulesDescriptor, 'id' | 'pack' | 'summary' | 'mode'> {
  /** A built-in file that only audits. */
  readonly isBaseline: boolean;
}

export interface ComplianceOverview {
  readonly counts: RuleCounts;
  readonly days: readonly DayScore[];
  /** Least compliant first. */
  readonly rows: readonly RuleRow[];
  readonly files: readonly RulesHead[];
  /** False while only the built-in audits run: no rule was added, enforced or waived. */
  readonly isInUse: boolean;
}

/** One column per node and one row per rule. */
export interface ComplianceMatrix {
  readonly nodes: readonly { readonly id: string; readonly name: string }[];
  /**
   * One character per node, in order: the index in `RULE_STATUSES`, or `-` if the node lacks the
   * rule.
   */
  readonly rows: readonly {
    readonly rules: string;
    readonly rule: string;
    /** Display name, if the rule has one. */
    readonly title?: string;
    readonly cells: string;
  }[];
  /** Number of nodes with rules, including those not shown. */
  readonly total: number;
}

export interface RuleMember
  extends NodeSigns,
    Omit<ReportedRule, 'name' | 'title' | 'type' | 'why' | 'state'> {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly standing: RuleStatusName;
  /** The last reported state. */
  readonly state: ComplianceState;
}

export interface RulePage {
  readonly rules: string;
  readonly rule: string;
  /** Display name, if the rule has one. */
  readonly title?: string;
  readonly type: string;
  readonly why: string;
  readonly file: Omit<RulesDescriptor, 'rules'>;
  readonly counts: RuleCounts;
  /** The worst first; at most 500. */
  readonly members: readonly RuleMember[];
  readonly waivers: readonly Waiver[];
}

export interface RuleHistoryRow {
  readonly id: string;
  readonly nodeId: string;
  readonly nodeName: string;
  readonly rules: string;
  readonly rule: string;
  readonly atMs: number;
  readonly from: ComplianceState;
  readonly to: ComplianceState;
  readonly text: string;
  readonly changes: readonly string[];
}

export interface Waiver extends WaiverEdit {
  readonly id: string;
  /** The rule's display name, if it has one. */
  readonly title?: string;
  readonly nodeName: string;
  readonly createdBy: string;
  readonly createdMs: number;
}

/** How long an offline node's last results count, so that a reboot does not move the score. */
export const RESULTS_VALID_MS = 15 * 60_000;

/** `web-1`, `group web` or `all nodes`. */
export function waiverScope({ nodeName, group }: Pick<Waiver, 'nodeName' | 'group'>): string {
  const parts = [nodeName, group && `group ${group}`].filter((part) => part !== '');
  return parts.join(' in ') || 'all nodes';
}
