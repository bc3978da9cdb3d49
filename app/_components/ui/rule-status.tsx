import { formatCount } from '@/common/base/format';
import {
  RULE_STATUSES,
  type RuleCounts,
  type RuleStatusName,
} from '@/common/compliance/compliance-view';
import { STATUS_TEXT, Status, StatusIcon, type StatusKind } from './status';
import { StatusBar } from './status-bar';

interface Look {
  readonly kind: StatusKind;
  readonly word: string;
}

export const RULE_STATUS: Readonly<Record<RuleStatusName, Look>> = {
  error: { kind: 'critical', word: 'Error' },
  drifted: { kind: 'critical', word: 'Failing' },
  unknown: { kind: 'unknown', word: 'Unknown' },
  'no-report': { kind: 'stale', word: 'No report' },
  waived: { kind: 'revoked', word: 'Waived' },
  fixed: { kind: 'warning', word: 'Fixed' },
  pending: { kind: 'pending', word: 'Not run yet' },
  compliant: { kind: 'ok', word: 'Compliant' },
  'not-eligible': { kind: 'pending', word: 'Not applicable' },
};

/** A rule's status on a node. */
export function RuleStatus({ status }: { readonly status: RuleStatusName }) {
  return <Status {...RULE_STATUS[status]} />;
}

/** Statuses shown as counts. The score already covers compliant rules. */
const COUNTED: readonly RuleStatusName[] = RULE_STATUSES.filter(
  (status) => status !== 'compliant' && status !== 'not-eligible',
);

/** Result counts by status, worst first. */
export function RuleNumbers({ counts }: { readonly counts: RuleCounts }) {
  const shown = COUNTED.filter((status) => counts[status] > 0);
  if (shown.length === 0) {
    const compliant = counts.compliant;
    return (
      <span className="text-ink-3">
        {compliant === 0 ? 'no applicable nodes' : 'all compliant'}
      </span>
    );
  }
  return (
    <span className="inline-flex flex-wrap items-center gap-x-3 gap-y-0.5">
      {shown.map((status) => (
        <span
          key={status}
          className={`inline-flex items-center gap-1 whitespace-nowrap ${STATUS_TEXT[RULE_STATUS[status].kind]}`}
        >
          <StatusIcon kind={RULE_STATUS[status].kind} className="size-3.5" />
          {formatCount(counts[status])} {RULE_STATUS[status].word.toLowerCase()}
        </span>
      ))}
    </span>
  );
}

interface RuleBarProps {
  readonly counts: RuleCounts;
  readonly hasLegend?: boolean;
  readonly className?: string;
}

/** The share of each status among the results that apply. */
export function RuleBar({ counts, ...look }: RuleBarProps) {
  const parts = RULE_STATUSES.filter((status) => status !== 'not-eligible').map((status) => ({
    ...RULE_STATUS[status],
    count: counts[status],
  }));
  return <StatusBar parts={parts} {...look} />;
}
