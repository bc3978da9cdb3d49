import type { ReactElement, ReactNode } from 'react';
import { LazyDisclosure } from '@/app/_components/ui/lazy-disclosure';
import { formatCount, formatPlural } from '@/common/base/format';
import { RULE_STATUSES, type RuleStatusName } from '@/common/compliance/compliance-view';

const OPEN_MAX = 10;
const PASSING: readonly RuleStatusName[] = ['compliant', 'fixed'];

interface FoldedRulesProps<Rule> {
  /** The most important first. */
  readonly rules: readonly Rule[];
  /** Whether the rule has this status on any node. */
  readonly has: (rule: Rule, status: RuleStatusName) => boolean;
  /** Rules that stay visible while they are compliant, so that they are easy to enforce. */
  readonly isPinned?: (rule: Rule) => boolean;
  readonly table: (rules: readonly Rule[], caption: string) => ReactNode;
}

/** The first rules that need attention. The rest, the compliant and the inapplicable are folded. */
export function FoldedRules<Rule>({
  rules,
  has,
  isPinned = () => false,
  table,
}: FoldedRulesProps<Rule>): ReactElement {
  const groupOf = (rule: Rule): 'open' | 'compliant' | 'inapplicable' => {
    const found = RULE_STATUSES.filter((status) => status !== 'not-eligible' && has(rule, status));
    if (found.length === 0) return 'inapplicable';
    return found.every((status) => PASSING.includes(status)) ? 'compliant' : 'open';
  };
  const { open = [], compliant = [], inapplicable = [] } = Object.groupBy(rules, groupOf);
  const rest = open.slice(OPEN_MAX);
  const pinned = compliant.filter(isPinned).slice(0, OPEN_MAX);
  const others = compliant.filter((rule) => !pinned.includes(rule));
  const folds = [
    [`${formatCount(rest.length)} more to review`, rest],
    [
      formatPlural(others.length, pinned.length > 0 ? 'more compliant rule' : 'compliant rule'),
      others,
    ],
    [`${formatCount(inapplicable.length)} not applicable`, inapplicable],
  ] as const;
  return (
    <div>
      {open.length > 0 && (
        <div className="mb-2">{table(open.slice(0, OPEN_MAX), 'Rules to review')}</div>
      )}
      {pinned.length > 0 && <div className="mb-2">{table(pinned, 'Your compliant rules')}</div>}
      {folds.map(
        ([summary, some], at) =>
          some.length > 0 && (
            <LazyDisclosure key={['rest', 'compliant', 'inapplicable'][at]} summary={summary}>
              {table(some, summary)}
            </LazyDisclosure>
          ),
      )}
    </div>
  );
}
