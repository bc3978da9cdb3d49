import Link from 'next/link';
import { Evidence } from '@/app/_components/rule-evidence';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RuleStatus } from '@/app/_components/ui/rule-status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { formatPlural } from '@/common/base/format';
import type { ComplianceMode } from '@/common/compliance/compliance';
import { type RuleMember, WAIVABLE_STATES } from '@/common/compliance/compliance-view';
import { DriftCauseList } from './drift-cause-list';
import type { Waived } from './waive-dialog';

interface RuleMembersProps {
  readonly rules: string;
  readonly rule: string;
  readonly type: string;
  readonly members: readonly RuleMember[];
  readonly fileMode: ComplianceMode;
  /** Undefined without permission. */
  readonly onWaive: ((what: Waived) => void) | undefined;
  /** Previews remediation; undefined without permission. */
  readonly onFix: ((member: RuleMember) => void) | undefined;
}

/** Each node's status, with expected and actual values. */
export function RuleMembers({
  rules,
  rule,
  type,
  members,
  fileMode,
  onWaive,
  onFix,
}: RuleMembersProps) {
  return (
    <Card flush title="Nodes" note={formatPlural(members.length, 'node')}>
      <Table caption="Nodes" className="cards-on-phones">
        <TableHead columns={['Node', 'State', 'Mode', 'Evidence', 'Since']} action="Actions" />
        <tbody>
          {members.map((member) => (
            <tr key={member.nodeId} className="align-top hover:bg-hover/60">
              <RowTh className="align-top font-medium">
                <Link
                  href={`/nodes/${member.nodeId}/compliance`}
                  prefetch={false}
                  className="hover:underline [overflow-wrap:anywhere]"
                >
                  {member.nodeName}
                </Link>
              </RowTh>
              <Td className="align-top">
                <RuleStatus status={member.standing} />
              </Td>
              <Td label="Mode" className="align-top text-ink-2">
                {(member.mode ?? fileMode) === 'enforce' ? 'Enforce' : 'Audit'}
              </Td>
              <Td className="align-top">
                <Evidence {...member} />
                {isWaivable(member) && (
                  <DriftCauseList nodeId={member.nodeId} rules={rules} rule={rule} />
                )}
              </Td>
              <Td label="Since" className="align-top whitespace-nowrap text-ink-2">
                <RelativeTime atMs={member.sinceMs} />
              </Td>
              <Td className="text-right align-top whitespace-nowrap">
                {onFix !== undefined && isFixable(member, type) && (
                  <Button variant="quiet" className="-my-1.5" onClick={() => onFix(member)}>
                    Preview fix
                  </Button>
                )}
                {onWaive !== undefined && isWaivable(member) && (
                  <Button variant="quiet" className="-my-1.5" onClick={() => onWaive(member)}>
                    Waive
                  </Button>
                )}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

function isWaivable({ standing }: RuleMember): boolean {
  return WAIVABLE_STATES.some((state) => state === standing);
}

/** The fix of a command also repeats a run for the zone that failed, or has no result. */
function isFixable({ standing }: RuleMember, type: string): boolean {
  const isUnsettled = standing === 'error' || standing === 'unknown';
  return standing === 'drifted' || (type === 'command' && isUnsettled);
}
