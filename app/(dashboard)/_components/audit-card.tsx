import type { ReactElement } from 'react';
import { RULE_STATUS } from '@/app/_components/ui/rule-status';
import { Status } from '@/app/_components/ui/status';
import { formatCount, formatPlural } from '@/common/base/format';
import { type ComplianceOverview, scoreOf } from '@/common/compliance/compliance-view';
import { RuleLink } from '../compliance/_components/rule-link';
import { countAuditedRules, type FailingRule, failingRules } from './prepare-audit';
import { SummaryCard } from './summary-card';

const SHOWN_MAX = 3;
const INCONCLUSIVE = ['error', 'unknown', 'no-report'] as const;

interface AuditCardProps {
  readonly compliance: ComplianceOverview | undefined;
  readonly error: { readonly message: string } | null;
  readonly isFleet: boolean;
}

/** The compliance audit: its totals and the first failing rules. */
export function AuditCard({ compliance, error, isFleet }: AuditCardProps): ReactElement {
  return (
    <SummaryCard
      title="Compliance audit"
      note={undefined}
      link={{ href: '/compliance', label: 'All rules' }}
      error={error}
    >
      {compliance && <AuditResults compliance={compliance} isFleet={isFleet} />}
    </SummaryCard>
  );
}

interface AuditResultsProps {
  readonly compliance: ComplianceOverview;
  readonly isFleet: boolean;
}

function AuditResults({ compliance, isFleet }: AuditResultsProps): ReactElement {
  const { counts, isInUse } = compliance;
  const audited = countAuditedRules(compliance);
  if (audited === 0) {
    return (
      <p className="px-4 py-3 text-ink-2">
        No results yet. Agents audit the built-in rules shortly after they start.
      </p>
    );
  }
  const totals = [
    [audited, audited === 1 ? 'rule audited' : 'rules audited'],
    [scoreOf(counts).kept, 'compliant'],
    [counts.drifted, 'failing'],
  ] as const;
  const others = INCONCLUSIVE.filter((status) => counts[status] > 0).map(
    (status) => `${RULE_STATUS[status].word}: ${formatCount(counts[status])}.`,
  );
  const notes = [
    isFleet && 'Each rule has one result per node.',
    ...others,
    !isInUse && 'The built-in rules only report, and change nothing.',
  ];
  const failing = failingRules(compliance).slice(0, SHOWN_MAX);
  return (
    <>
      <div className="px-4 py-3">
        <p className="flex flex-wrap gap-x-5">
          {totals.map(([count, label]) => (
            <span key={label} className="text-ink-2">
              <span className="font-medium text-ink">{formatCount(count)}</span> {label}
            </span>
          ))}
        </p>
        <p className="text-small text-ink-3">{notes.filter(Boolean).join(' ')}</p>
      </div>
      {failing.length > 0 && (
        <ul aria-label="Failing rules" className="divide-y divide-line border-t border-line">
          {failing.map((rule) => (
            <RuleLine key={`${rule.rules} ${rule.rule}`} row={rule} isFleet={isFleet} />
          ))}
        </ul>
      )}
    </>
  );
}

function RuleLine({ row, isFleet }: { row: FailingRule; isFleet: boolean }): ReactElement {
  const { rules, rule, title, counts, isBaseline } = row;
  const state = counts.drifted > 0 ? 'drifted' : 'error';
  const label = RULE_STATUS[state].word.toLowerCase();
  const word = isFleet ? `${label} on ${formatPlural(counts[state], 'node')}` : label;
  return (
    <li className="flex items-start gap-3 px-4 py-2">
      <p className="min-w-0 flex-1">
        <RuleLink rules={rules} rule={rule} title={title} className="touch-target" />
      </p>
      {isBaseline ? (
        <span className="whitespace-nowrap text-ink-3">{word}</span>
      ) : (
        <Status kind="warning" word={word} />
      )}
    </li>
  );
}
