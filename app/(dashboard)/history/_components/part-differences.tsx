import { PART_LABELS } from '@/app/_components/snapshot-parts';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { RULE_STATUS } from '@/app/_components/ui/rule-status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { formatCount } from '@/common/base/format';
import { RULE_STATUSES } from '@/common/compliance/compliance-view';
import type { PartDifference } from '@/common/fleet/node-snapshot';

const UNFOLDED_MAX = 5;

/** Differences between the two sides in one section. */
export function PartDifferences({ difference }: { readonly difference: PartDifference }) {
  const { part, differences, total, same, isKnown } = difference;
  const title = PART_LABELS[part];
  const missing = missingWords(isKnown);
  const note = `${formatCount(total)} different, ${formatCount(same)} identical`;
  return (
    <Disclosure
      summary={title}
      note={missing ?? note}
      open={total > 0 && total <= UNFOLDED_MAX}
      className="rounded-lg border border-line bg-surface px-4 py-1.5"
    >
      {missing === undefined && total > 0 && (
        <Table
          caption={`Differences: ${title}`}
          className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
        >
          <TableHead columns={['Item', 'Left', 'Right']} />
          <tbody>
            {differences.map(({ key, left, right }) => (
              <tr key={key} className="hover:bg-hover/60">
                <RowTh className="font-mono [overflow-wrap:anywhere] sm:w-1/3">{key}</RowTh>
                <Side label="Left" text={wordOf(part, left)} />
                <Side label="Right" text={wordOf(part, right)} />
              </tr>
            ))}
          </tbody>
        </Table>
      )}
      {missing === undefined && total > differences.length && (
        <p className="border-t border-line px-4 py-2 text-small text-ink-3">
          Showing the first {formatCount(differences.length)} of {formatCount(total)}.
        </p>
      )}
    </Disclosure>
  );
}

/** A snapshot stores the status of a rule under its internal name. */
function wordOf(part: PartDifference['part'], text: string | null): string | null {
  const status = RULE_STATUSES.find((name) => part === 'rules' && name === text);
  return status === undefined ? text : RULE_STATUS[status].word;
}

function Side({ label, text }: { readonly label: string; readonly text: string | null }) {
  return (
    <Td label={label} className="[overflow-wrap:anywhere] sm:w-1/3">
      {text ?? <span className="text-ink-3">absent</span>}
    </Td>
  );
}

/** Distinguishes unknown data from empty data. */
function missingWords([left, right]: PartDifference['isKnown']): string | undefined {
  if (left && right) return undefined;
  if (!left && !right) return 'no data on either side';
  return `no data on the ${left ? 'right' : 'left'}`;
}
