import type { ComplianceMode } from '@/common/compliance/compliance';
import type {
  ComplianceOverview,
  RuleRow,
  RuleStatusName,
} from '@/common/compliance/compliance-view';
import type { DeployedRuleMode } from '@/common/packs/rule-form';

/** The statuses of which a rule must have one on some node. */
const WANTED = {
  failing: ['error', 'drifted'],
  unknown: ['unknown'],
  'no-report': ['no-report'],
  waived: ['waived'],
} as const satisfies Record<string, readonly RuleStatusName[]>;

export interface RuleFilter {
  readonly q: string;
  readonly result: keyof typeof WANTED | 'compliant' | 'all';
  readonly mode: ComplianceMode | 'all';
}

export function filterRules(
  { rows, files }: Pick<ComplianceOverview, 'rows' | 'files'>,
  { q, result, mode }: RuleFilter,
  ruleModes: readonly DeployedRuleMode[] = [],
): RuleRow[] {
  const heads = new Map(files.map((file) => [file.id, file]));
  const words = q.toLowerCase().split(/\s+/);
  return rows.filter((row) => {
    const head = heads.get(row.rules);
    const text = [row.rules, row.rule, row.title, head?.summary].join(' ').toLowerCase();
    const own = ruleModes.filter(({ rules, rule }) => rules === row.rules && rule === row.rule);
    const general = own.find(({ group }) => group === undefined)?.mode ?? head?.mode;
    const isMode = mode === 'all' || mode === general || own.some((entry) => entry.mode === mode);
    return isMode && hasResult(row, result) && words.every((word) => text.includes(word));
  });
}

function hasResult({ counts }: RuleRow, result: RuleFilter['result']): boolean {
  const hasAny = (statuses: readonly RuleStatusName[]) => statuses.some((one) => counts[one] > 0);
  if (result === 'all') return true;
  if (result !== 'compliant') return hasAny(WANTED[result]);
  return hasAny(['compliant', 'fixed']) && !hasAny([...Object.values(WANTED).flat(), 'pending']);
}
