'use client';
import { Server } from 'lucide-react';
import Link from 'next/link';
import { useState } from 'react';
import { DetectorDiagnosis } from '@/app/_components/explain/agent-explanation';
import { ExplainedRow } from '@/app/_components/explain/explained-row';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { NodeHealth } from '@/app/_components/ui/node-health';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useNodeRows } from '@/app/_lib/use-node-rows';
import type { GroupMember, GroupReason } from '@/common/monitoring/group-view';
import { SOURCE_LABELS } from '../../_components/source-text';

interface GroupMembersProps {
  readonly members: readonly GroupMember[];
  readonly group: string;
  /** Undefined if the user cannot change the group. */
  readonly onRemove: ((member: GroupMember) => void) | undefined;
}

const COLUMNS = 4;

/** A group's nodes and membership sources. Rule explanations are fetched from the node. */
export function GroupMembers({ members, group, onRemove }: GroupMembersProps) {
  const [open, setOpen] = useState<string>();
  const nodes = useNodeRows(members.map(({ nodeId }) => nodeId));
  if (members.length === 0) {
    return (
      <Card flush title="Members">
        <EmptyState icon={Server} title={`No nodes in ${group}`}>
          Operators add nodes here or from the node list. Detectors assign the group automatically
          when their condition matches.
        </EmptyState>
      </Card>
    );
  }
  return (
    <Card flush title="Members">
      <Table caption="Members" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
        <TableHead columns={['Node', 'Health', 'Source']} action="Explain" />
        <tbody>
          {members.map((member) => {
            const node = nodes.get(member.nodeId);
            const detector = member.reasons.find((reason) => reason.detector !== '')?.detector;
            const isOpen = open === member.nodeId && detector !== undefined;
            return (
              <ExplainedRow
                key={member.nodeId}
                columns={COLUMNS}
                isOpen={isOpen}
                onToggle={
                  detector === undefined
                    ? undefined
                    : () => setOpen(isOpen ? undefined : member.nodeId)
                }
                explanation={
                  detector !== undefined && (
                    <DetectorDiagnosis nodeId={member.nodeId} detector={detector} />
                  )
                }
              >
                <RowTh className="align-top font-medium">
                  <Link
                    href={`/nodes/${member.nodeId}`}
                    prefetch={false}
                    className="hover:underline [overflow-wrap:anywhere]"
                  >
                    {member.name}
                  </Link>
                </RowTh>
                <Td label="Health" className="align-top">
                  {node && <NodeHealth node={node} />}
                </Td>
                <Td label="Source" className="align-top">
                  <div className="flex flex-wrap items-baseline gap-x-3">
                    <Reasons reasons={member.reasons} />
                    {onRemove !== undefined &&
                      member.reasons.some(({ source }) => source === 'given') && (
                        <Button
                          variant="quiet"
                          aria-label={`Remove ${member.name} from ${group}`}
                          onClick={() => onRemove(member)}
                        >
                          Remove
                        </Button>
                      )}
                  </div>
                </Td>
              </ExplainedRow>
            );
          })}
        </tbody>
      </Table>
    </Card>
  );
}

function Reasons({ reasons }: { reasons: readonly GroupReason[] }) {
  return (
    <ul>
      {reasons.map(({ source, detector, sinceMs }) => (
        <li key={`${source} ${detector}`} className="text-ink-2">
          <span title={SOURCE_LABELS[source].help}>{SOURCE_LABELS[source].word}</span>
          {detector !== '' && (
            <>
              {' '}
              by <span className="font-mono">{detector}</span>
            </>
          )}
          <span className="text-small text-ink-3">
            {' · '}
            {sinceMs === null ? 'not yet confirmed by the node' : <Since atMs={sinceMs} />}
          </span>
        </li>
      ))}
    </ul>
  );
}

function Since({ atMs }: { atMs: number }) {
  return (
    <>
      since <RelativeTime atMs={atMs} />
    </>
  );
}
