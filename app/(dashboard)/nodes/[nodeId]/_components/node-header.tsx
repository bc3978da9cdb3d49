'use client';
import { Info, Pencil } from 'lucide-react';
import dynamic from 'next/dynamic';
import Link from 'next/link';
import { useState } from 'react';
import { peerText } from '@/app/_components/membership/peer-text';
import { useEvidence } from '@/app/_components/membership/use-evidence';
import { NodeOwner } from '@/app/_components/node-owner';
import { Button } from '@/app/_components/ui/button';
import { MaintenanceMark } from '@/app/_components/ui/maintenance-mark';
import { NodeHealth } from '@/app/_components/ui/node-health';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useHotkey } from '@/app/_lib/hotkeys';
import { useNow } from '@/app/_lib/now';
import { HOUR_MS } from '@/common/base/duration';
import { formatElapsed, formatExact } from '@/common/base/format';
import { IN_CONTAINER } from '@/common/fleet/container-agent';
import { type NodeDetail, nodeState, nodeStatus } from '@/common/fleet/node';
import { STATUS_PROBLEMS } from '@/common/monitoring/attention';
import { GroupLinks } from './group-links';
import { NodeMenu } from './node-menu';
import { useNode } from './use-node';

const DOUBTED_MS = 3_000;
const CALM_MS = 20_000;

/** One-line summary of the peers that suspect the node, with their probes, or that can reach it. */
function PeerEvidence({ node }: { node: NodeDetail }) {
  const status = useNow((nowMs) => nodeStatus(node, nowMs));
  const isDoubted = status !== 'live' || node.peers !== null;
  const { data } = useEvidence(node.id, isDoubted ? DOUBTED_MS : CALM_MS);
  if (data === undefined) return null;
  const words = peerText(data, status);
  if (words === '') return null;
  return (
    <Link
      href={`/nodes/${node.id}/agent?part=cluster`}
      prefetch={false}
      className="text-ink-3 [overflow-wrap:anywhere] hover:text-ink hover:underline"
    >
      {words}
    </Link>
  );
}

const EditDialog = dynamic(() => import('./edit-dialog').then((module) => module.EditDialog), {
  ssr: false,
});

const NodeFacts = dynamic(() => import('./node-facts').then((module) => module.NodeFacts));
const ContainerNotice = dynamic(() =>
  import('./container-notice').then((module) => module.ContainerNotice),
);
const AdmissionBanner = dynamic(() =>
  import('./admission-banner').then((module) => module.AdmissionBanner),
);

interface NodeHeaderProps {
  readonly first: NodeDetail;
  readonly mayEdit: boolean;
  /** Whether the user may approve and revoke nodes. */
  readonly mayDecide: boolean;
}

/** The node's name, status, supporting evidence and host details. */
export function NodeHeader({ first, mayEdit, mayDecide }: NodeHeaderProps) {
  const { node, refresh } = useNode(first);
  useCopyCall({
    title: 'This node',
    path: 'nodes.find',
    type: 'query',
    input: { nodeId: node.id },
    onNode: 'opsbro agent info',
  });
  const [showsDetails, setShowsDetails] = useState(false);
  const [editing, setEditing] = useState(false);
  useHotkey('e', 'Edit this node', () => mayEdit && setEditing(true));
  return (
    <div className="flex flex-col gap-4">
      <PageHeader
        title={node.name}
        trail={[{ href: '/nodes', label: 'Nodes' }]}
        note={<Evidence node={node} />}
        actions={
          <>
            <Button
              icon={Info}
              aria-expanded={showsDetails}
              onClick={() => setShowsDetails(!showsDetails)}
            >
              Host details
            </Button>
            {mayEdit && (
              <Button icon={Pencil} onClick={() => setEditing(true)}>
                Edit
              </Button>
            )}
            <NodeMenu node={node} mayDecide={mayDecide} onChanged={refresh} />
          </>
        }
      />
      <NodeOwner nodeId={node.id} />
      {node.admission === 'active' ? (
        <OfflineBanner node={node} />
      ) : (
        <AdmissionBanner node={node} mayDecide={mayDecide} onChanged={refresh} />
      )}
      {node.capabilities?.includes(IN_CONTAINER) && <ContainerNotice />}
      {showsDetails && <NodeFacts node={node} />}
      {editing && <EditDialog node={node} onClose={() => setEditing(false)} />}
    </div>
  );
}

/** Status, last report and assigned groups. */
function Evidence({ node }: { node: NodeDetail }) {
  const { lastReportMs } = node;
  const lastSeen = useNow((nowMs) =>
    lastReportMs === null ? 'no report yet' : `last report ${formatElapsed(nowMs - lastReportMs)}`,
  );
  return (
    <div className="mt-1 flex flex-wrap items-center gap-x-2 gap-y-1.5">
      <NodeHealth withStatus node={node} />
      <MaintenanceMark maintenance={node.maintenance} />
      <div className="contents max-sm:hidden">
        <span
          className="text-ink-3"
          title={lastReportMs === null ? undefined : formatExact(lastReportMs)}
          suppressHydrationWarning
        >
          {lastSeen}
        </span>
        {node.admission === 'active' && <PeerEvidence node={node} />}
        <GroupLinks groups={node.groups} />
      </div>
    </div>
  );
}

/** Shows the age of an offline node's data, which remains readable. */
function OfflineBanner({ node }: { node: NodeDetail }) {
  const { id, lastReportMs } = node;
  const state = useNow((nowMs) => nodeState(node, nowMs));
  if (state === 'live' || lastReportMs === null) return null;
  const reason = node.unreachableBehind
    ? `is unreachable behind ${node.unreachableBehind}`
    : (STATUS_PROBLEMS[state]?.text ?? 'has left the cluster');
  return (
    <p
      role="status"
      className="rounded-md border border-line bg-stale-tint px-3 py-2 text-stale"
      suppressHydrationWarning
    >
      This node {reason}. Showing data as of {formatExact(lastReportMs)}. The agent buffers data and
      sends it when it reconnects.{' '}
      <Link
        href={`/nodes/${id}?from=${lastReportMs - HOUR_MS}&to=${lastReportMs}`}
        className="font-medium text-accent hover:underline"
      >
        Show the last hour of data
      </Link>
    </p>
  );
}
