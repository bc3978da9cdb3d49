'use client';
import { Activity } from 'lucide-react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { cx } from '@/app/_lib/cx';
import { subjectName } from '@/common/alerting/alert';
import type { IncidentMember } from '@/common/alerting/incident';
import { formatPlural } from '@/common/base/format';
import { SeverityStatus } from '../../_components/severity-status';
import { isCheck } from './prepare-incident';
import { ProblemSubject } from './problem-subject';

interface MemberTableProps {
  readonly members: readonly IncidentMember[];
  /** Includes members omitted from the list. */
  readonly total: number;
  readonly title: string;
  /** The member whose explanation is shown. */
  readonly explained: string | undefined;
  readonly onExplain: (key: string) => void;
}

/** An incident's problems, with their states and notifications. */
export function MemberTable({ members, total, title, explained, onExplain }: MemberTableProps) {
  return (
    <Card flush title="Problems" note={formatPlural(total, 'problem')}>
      <Table
        caption="Problems in this alert"
        className="cards-on-phones max-h-144 overflow-y-auto [&_tbody_tr:last-child>*]:border-b-0"
      >
        <TableHead columns={['State', 'Problem', 'Since']} action="Explain" />
        <tbody>
          {members.map((member) => (
            <tr
              key={member.key}
              className={cx('align-top', member.key === explained && 'bg-accent-tint/40')}
            >
              <Td className="w-28 align-top">
                {member.isUnreachable && member.severity !== 'ok' ? (
                  <Status kind="stale" word="Unreachable" />
                ) : (
                  <SeverityStatus severity={member.severity} isGone={member.isGone} />
                )}
              </Td>
              <RowTh className="align-top">
                <Subject member={member} title={title} />
              </RowTh>
              <Td label="Since" className="align-top whitespace-nowrap text-ink-2">
                <RelativeTime atMs={member.sinceMs} />
              </Td>
              <Td className="text-right align-top sm:[&_button]:-my-1.5">
                {isCheck(member) && member.key !== explained && (
                  <Button
                    variant="quiet"
                    onClick={() => onExplain(member.key)}
                    aria-label={`Explain ${subjectName(member)} on ${member.nodeName}`}
                  >
                    Explain
                  </Button>
                )}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
      {members.length < total && (
        <p className="border-t border-line px-4 py-2 text-small text-ink-3">
          Showing the first {members.length} of {total}.
        </p>
      )}
    </Card>
  );
}

function Subject({ member, title }: { readonly member: IncidentMember; readonly title: string }) {
  const { item, text, isFlapping, toldTo, why } = member;
  return (
    <>
      <p className="[overflow-wrap:anywhere]">
        {item !== undefined && <span className="font-medium">{item} · </span>}
        <ProblemSubject member={member} />
      </p>
      <p className="text-ink-2 [overflow-wrap:anywhere]">{title.includes(text) ? '' : text}</p>
      <p className="flex flex-wrap gap-x-3 text-small text-ink-3 [overflow-wrap:anywhere]">
        {isFlapping && (
          <span className="inline-flex items-center gap-1">
            <Activity aria-hidden className="size-3" />
            flapping
          </span>
        )}
        {toldTo.length > 0 && <span>notified: {toldTo.join(', ')}</span>}
        {!['', 'OK', text].includes(why) && <span>{why}</span>}
      </p>
    </>
  );
}
