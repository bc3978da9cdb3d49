import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { formatCount, formatPlural } from '@/common/base/format';
import type { ComplianceOverview, RuleRow } from '@/common/compliance/compliance-view';
import { scoreOf } from '@/common/compliance/compliance-view';
import { RuleLink } from '../compliance/_components/rule-link';

const SHOWN = 3;

/** The compliance score and the rules that fail most often, in place of one event per rule. */
export function TopFixes({ compliance }: { compliance: ComplianceOverview }) {
  const failures = ({ counts }: RuleRow) => counts.drifted + counts.error;
  const failing = compliance.rows
    .filter((row) => failures(row) > 0)
    .sort((a, b) => failures(b) - failures(a));
  if (failing.length === 0) return null;
  const { kept, counted } = scoreOf(compliance.counts);
  return (
    <Card
      title="Top compliance fixes"
      note={`${formatCount(kept)} of ${formatCount(counted)} results pass`}
    >
      <ul className="flex flex-col gap-2">
        {failing.slice(0, SHOWN).map((row) => (
          <li
            key={`${row.rules} ${row.rule}`}
            className="flex items-baseline justify-between gap-3"
          >
            <RuleLink
              rules={row.rules}
              rule={row.rule}
              title={row.title}
              className="min-w-0 [overflow-wrap:anywhere]"
            />
            <span className="text-small whitespace-nowrap text-ink-3">
              {formatPlural(failures(row), 'node')}
            </span>
          </li>
        ))}
        <li>
          <Link href="/compliance" prefetch={false} className="text-accent hover:underline">
            All {formatPlural(failing.length, 'failing rule')}
          </Link>
        </li>
      </ul>
    </Card>
  );
}
