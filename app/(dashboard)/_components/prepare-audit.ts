import {
  type ComplianceOverview,
  type RuleRow,
  scoreOf,
} from '@/common/compliance/compliance-view';

export interface FailingRule extends RuleRow {
  /** A built-in rule that only audits. Its drift is information, because nobody asked for it. */
  readonly isBaseline: boolean;
}

type Results = Pick<ComplianceOverview, 'rows' | 'files'>;

/** Rules that have drifted or cannot run on a node, with the baseline last. */
export function failingRules({ rows, files }: Results): FailingRule[] {
  const baseline = new Set(files.filter(({ isBaseline }) => isBaseline).map(({ id }) => id));
  return rows
    .filter(({ counts }) => counts.drifted + counts.error > 0)
    .map((row) => ({ ...row, isBaseline: baseline.has(row.rules) }))
    .sort((one, other) => Number(one.isBaseline) - Number(other.isBaseline));
}

/** Rules that apply to a node, have run there and are not waived. */
export function countAuditedRules({ rows }: Results): number {
  return rows.filter(({ counts }) => scoreOf(counts).counted > 0).length;
}
