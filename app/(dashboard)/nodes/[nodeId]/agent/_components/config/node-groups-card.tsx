'use client';
import Link from 'next/link';
import { useState } from 'react';
import { DetectorDiagnosis } from '@/app/_components/explain/agent-explanation';
import { ExplainedRow } from '@/app/_components/explain/explained-row';
import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { SOURCE_LABELS } from '@/app/(dashboard)/nodes/groups/_components/source-text';
import { formatPlural } from '@/common/base/format';
import { groupsInOrder, type NodeDetail } from '@/common/fleet/node';
import type { NodeConfiguration } from '@/common/packs/configuration-view';
import { type GroupWithSources, groupsWithSources } from './prepare-groups';

interface NodeGroupsCardProps {
  readonly node: NodeDetail;
  readonly configuration: NodeConfiguration;
}

const COLUMNS = 4;

/** A node's groups and their sources. Rule explanations are fetched from the node. */
export function NodeGroupsCard({ node, configuration }: NodeGroupsCardProps) {
  const [open, setOpen] = useState<string>();
  const reasons = groupsWithSources(node.groups, configuration.memberships);
  const failing = configuration.detectors.filter(({ state }) => state === 'error');
  return (
    <Card flush title="Groups" note={formatPlural(groupsInOrder(node).length, 'group')}>
      {failing.map(({ id, reason }) => (
        <p key={id} className="border-b border-line px-4 py-2 text-critical">
          Detector <code className="font-mono">{id}</code> failed: {reason}
        </p>
      ))}
      {reasons.length === 0 ? (
        <p className="px-4 py-3 text-ink-2">
          No groups. Assign groups with Edit, or let detectors assign them automatically.
        </p>
      ) : (
        <Table caption="Groups" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
          <TableHead columns={['Group', 'Source', 'Since']} action="Explain" />
          <tbody>
            {reasons.map((reason) => (
              <GroupRow
                key={reason.key}
                nodeId={node.id}
                reason={reason}
                isOpen={open === reason.key}
                onToggle={() => setOpen(open === reason.key ? undefined : reason.key)}
              />
            ))}
          </tbody>
        </Table>
      )}
    </Card>
  );
}

interface GroupRowProps {
  readonly nodeId: string;
  readonly reason: GroupWithSources;
  readonly isOpen: boolean;
  readonly onToggle: () => void;
}

function GroupRow({ nodeId, reason, isOpen, onToggle }: GroupRowProps) {
  const { group, source, detector, sinceMs } = reason;
  return (
    <ExplainedRow
      columns={COLUMNS}
      isOpen={isOpen}
      onToggle={detector === '' ? undefined : onToggle}
      explanation={<DetectorDiagnosis nodeId={nodeId} detector={detector} />}
    >
      <RowTh>
        <Link
          href={`/nodes/groups/${encodeURIComponent(group)}`}
          prefetch={false}
          className="font-mono hover:underline [overflow-wrap:anywhere]"
        >
          {group}
        </Link>
      </RowTh>
      <Td label="Source" className="text-ink-2">
        {/* A single wrapper, because table cells on phones spread their children apart. */}
        <span title={SOURCE_LABELS[source].help}>
          {SOURCE_LABELS[source].word}
          {detector !== '' && (
            <>
              {' '}
              by <code className="font-mono">{detector}</code>
            </>
          )}
        </span>
      </Td>
      <Td label="Since" className="whitespace-nowrap text-ink-2">
        {sinceMs === null ? 'not confirmed yet' : <RelativeTime atMs={sinceMs} />}
      </Td>
    </ExplainedRow>
  );
}
