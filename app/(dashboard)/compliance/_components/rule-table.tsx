import { Card } from '@/app/_components/ui/card';
import { RuleNumbers } from '@/app/_components/ui/rule-status';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { formatCount, formatValue } from '@/common/base/format';
import {
  type RuleRow,
  type RulesHead,
  scoreOf,
  scorePercent,
} from '@/common/compliance/compliance-view';
import { ModeBadges } from './mode-badges';
import { RuleLink } from './rule-link';

interface RuleTableProps {
  readonly rows: readonly RuleRow[];
  readonly files: readonly RulesHead[];
  /** The modes of single rules are not recorded. */
  readonly isPast?: boolean;
}

/** All rules across the fleet, least compliant first. */
export function RuleTable({ rows, files, isPast = false }: RuleTableProps) {
  const heads = new Map(files.map((file) => [file.id, file]));
  return (
    <Card flush title="Rules" note="least compliant first">
      <Table caption="Rules" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
        <thead>
          <tr>
            <Th>Rule</Th>
            <Th>Nodes</Th>
            <Th numeric>Compliant</Th>
            {!isPast && <Th>Mode</Th>}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <Row
              key={`${row.rules} ${row.rule}`}
              row={row}
              head={heads.get(row.rules)}
              isPast={isPast}
            />
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

interface RowProps {
  readonly row: RuleRow;
  readonly head: RulesHead | undefined;
  readonly isPast: boolean;
}

function Row({ row, head, isPast }: RowProps) {
  const { rules, rule, counts } = row;
  const score = scoreOf(counts);
  const percent = scorePercent(score);
  return (
    <tr className="hover:bg-hover/60">
      <RowTh className="sm:max-w-md">
        <RuleLink rules={rules} rule={rule} title={row.title} className="font-medium" />
        <span className="block text-small text-ink-3">
          <span className="font-mono">{rules}</span> {head?.summary}
        </span>
      </RowTh>
      <Td>
        <RuleNumbers counts={counts} />
      </Td>
      <Td numeric label="Compliant" className="whitespace-nowrap">
        {formatValue(percent, 'percent')}
        <span className="block text-small text-ink-3">
          {formatCount(score.kept)} of {formatCount(score.counted)}
        </span>
      </Td>
      {!isPast && (
        <Td label="Mode">
          <ModeBadges rules={rules} rule={rule} fileMode={head?.mode ?? 'audit'} />
        </Td>
      )}
    </tr>
  );
}
