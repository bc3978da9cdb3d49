import { RuleBar, RuleNumbers } from '@/app/_components/ui/rule-status';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import type { RuleRow, RulesHead } from '@/common/compliance/compliance-view';
import { FoldedRules } from './folded-rules';
import { ModeBadges } from './mode-badges';
import { RuleLink } from './rule-link';

interface RuleTableProps {
  readonly rows: readonly RuleRow[];
  readonly files: readonly RulesHead[];
  /** The modes of single rules are not recorded. */
  readonly isPast?: boolean;
  /** The user has chosen these rows, so none is folded. */
  readonly isFiltered?: boolean;
}

/** Rules across the fleet: your own before the baseline, each least compliant first. */
export function RuleTable({ rows, files, isPast = false, isFiltered = false }: RuleTableProps) {
  const heads = new Map(files.map((file) => [file.id, file]));
  const rank = ({ rules, counts }: RuleRow): number =>
    (counts.drifted + counts.error > 0 ? 0 : 2) + Number(heads.get(rules)?.isBaseline === true);
  const table = (some: readonly RuleRow[], caption: string) => (
    <div className="rounded-lg border border-line bg-surface">
      <Table caption={caption} className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
        <thead>
          <tr>
            <Th>Rule</Th>
            <Th className="sm:w-2/5">Nodes</Th>
            {!isPast && <Th className="sm:w-40">Mode</Th>}
          </tr>
        </thead>
        <tbody>
          {some.map(({ rules, rule, title, counts }) => (
            <tr key={`${rules} ${rule}`} className="hover:bg-hover/60">
              <RowTh>
                <RuleLink rules={rules} rule={rule} title={title} className="font-medium" />
                <span className="block font-mono text-small text-ink-3">{rules}</span>
              </RowTh>
              <Td>
                <RuleBar counts={counts} className="mb-1 w-full min-w-40" />
                <RuleNumbers counts={counts} />
              </Td>
              {!isPast && (
                <Td label="Mode">
                  <ModeBadges
                    rules={rules}
                    rule={rule}
                    fileMode={heads.get(rules)?.mode ?? 'audit'}
                  />
                </Td>
              )}
            </tr>
          ))}
        </tbody>
      </Table>
    </div>
  );
  const sorted = rows.toSorted((one, other) => rank(one) - rank(other));
  if (isFiltered) return table(sorted, 'Rules');
  return (
    <FoldedRules
      rules={sorted}
      has={({ counts }, status) => counts[status] > 0}
      isPinned={({ rules }) => heads.get(rules)?.isBaseline === false}
      table={table}
    />
  );
}
