'use client';
import Link from 'next/link';
import { useState } from 'react';
import { RoleDiagnosis } from '@/app/_components/explain/agent-explanation';
import { ExplainedRow } from '@/app/_components/explain/explained-row';
import { Card } from '@/app/_components/ui/card';
import { NodeHealth } from '@/app/_components/ui/node-health';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useNow } from '@/app/_lib/now';
import { useNodeRows } from '@/app/_lib/use-node-rows';
import type { NodeRow } from '@/common/fleet/node';
import { nodeStatus } from '@/common/fleet/node';
import { EXCLUSION_TEXTS, preferredTargets, targetText } from '@/common/fleet/service-members';
import type { RoleMember } from '@/common/monitoring/role-view';
import { memberStatus } from '@/common/monitoring/service-status';
import { reasonParts } from './reason-parts';

interface RoleMembersProps {
  readonly members: readonly RoleMember[];
}

const COLUMNS = 7;

/** The role's health on each node, failing first. */
export function RoleMembers({ members }: RoleMembersProps) {
  const [open, setOpen] = useState<string>();
  const nodes = useNodeRows(members.map(({ nodeId }) => nodeId));
  return (
    <Card flush title="Members">
      <Table caption="Nodes with this service" className="cards-on-phones">
        <TableHead
          columns={['Node', 'Status', 'Address', 'Discovery', 'Since', 'Node health']}
          action="Explain"
        />
        <tbody>
          {members.map((member) => (
            <MemberRow
              key={`${member.nodeId} ${member.role}`}
              member={member}
              node={nodes.get(member.nodeId)}
              isOpen={open === member.nodeId}
              onToggle={() => setOpen(open === member.nodeId ? undefined : member.nodeId)}
            />
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

interface MemberRowProps {
  readonly member: RoleMember;
  /** Undefined while loading. */
  readonly node: NodeRow | undefined;
  readonly isOpen: boolean;
  readonly onToggle: () => void;
}

function MemberRow({ member, node, isOpen, onToggle }: MemberRowProps) {
  const isLive = useNow((nowMs) => nodeStatus(member, nowMs) === 'live');
  return (
    <ExplainedRow
      columns={COLUMNS}
      isOpen={isOpen}
      onToggle={onToggle}
      explanation={<RoleDiagnosis nodeId={member.nodeId} role={member.role} />}
    >
      <RowTh className="align-top font-medium">
        <Link
          href={`/nodes/${member.nodeId}`}
          prefetch={false}
          className="hover:underline [overflow-wrap:anywhere]"
        >
          {member.name}
        </Link>
        <span className="block text-small font-normal text-ink-3">zone {member.zone}</span>
      </RowTh>
      <Td label="Status" className="align-top">
        <Status {...memberStatus(member, isLive)} />
        {member.needsSetUp && (
          <Link
            href={`/nodes/${member.nodeId}/agent`}
            prefetch={false}
            className="block text-small text-accent underline"
          >
            See what is missing
          </Link>
        )}
      </Td>
      <Td label="Address" className="align-top font-mono text-ink-2">
        {preferredTargets(member.targets.length > 0 ? member.targets : member.endpoints)
          .map(targetText)
          .join(' ')}
      </Td>
      <Td label="Discovery" className="align-top text-ink-2 [overflow-wrap:anywhere]">
        <div className="min-w-0">
          <p>{discoveryText(member)}</p>
          <RoleReason nodeId={member.nodeId} reason={member.reason} />
        </div>
      </Td>
      <Td label="Since" className="align-top whitespace-nowrap text-ink-2">
        <RelativeTime atMs={member.sinceMs} />
      </Td>
      <Td label="Node health" className="align-top">
        {node && <NodeHealth node={node} />}
      </Td>
    </ExplainedRow>
  );
}

function discoveryText({ excludedBy, isGossiping }: RoleMember): string {
  if (excludedBy === 'loopback')
    return "Not advertised: it listens only on loopback. In the service's own configuration, listen on the node's address too and allow remote clients.";
  if (excludedBy !== null) return `Not advertised: ${EXCLUSION_TEXTS[excludedBy]}.`;
  return isGossiping ? 'Serving' : 'Serving, but not in DNS: gossip is off on this node.';
}

interface RoleReasonProps {
  readonly nodeId: string;
  readonly reason: string;
}

/** Why a role is unhealthy on a node, with links to its checks. */
function RoleReason({ nodeId, reason }: RoleReasonProps) {
  let at = 0;
  return reasonParts(reason).map(({ text, check }) => {
    const key = at;
    at += text.length;
    if (!check) return <span key={key}>{text}</span>;
    return (
      <Link
        key={key}
        href={`/checks/${encodeURIComponent(text)}?node=${nodeId}`}
        prefetch={false}
        className="text-accent underline"
      >
        {text}
      </Link>
    );
  });
}
