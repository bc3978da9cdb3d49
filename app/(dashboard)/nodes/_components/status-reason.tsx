'use client';
import Link from 'next/link';
import { useId, useState } from 'react';
import { peerText } from '@/app/_components/membership/peer-text';
import { useEvidence } from '@/app/_components/membership/use-evidence';
import { NodeStatus } from '@/app/_components/ui/node-status';
import { Tip } from '@/app/_components/ui/tip';
import { useNow } from '@/app/_lib/now';
import { type NodeRow, nodeStatus } from '@/common/fleet/node';

const REFRESH_MS = 3_000;

/** Node status. Hover shows a peer summary; a click opens the full evidence. */
export function StatusReason({ node }: { node: NodeRow }) {
  const [anchor, setAnchor] = useState<HTMLElement | null>(null);
  const id = useId();
  const leave = () => setAnchor(null);
  const status = <NodeStatus short signs={node} isHandled={node.health.handling !== null} />;
  if (node.deviceState !== undefined) return status;
  return (
    <Link
      href={`/nodes/${node.id}/agent?part=cluster`}
      prefetch={false}
      aria-describedby={anchor === null ? undefined : id}
      onPointerEnter={({ currentTarget }) => setAnchor(currentTarget)}
      onPointerLeave={leave}
      onFocus={({ currentTarget }) => setAnchor(currentTarget)}
      onBlur={leave}
      className="touch-target rounded-sm hover:underline"
    >
      {status}
      {anchor !== null && (
        <Tip anchor={anchor} id={id}>
          <Evidence node={node} />
        </Tip>
      )}
    </Link>
  );
}

function Evidence({ node }: { node: NodeRow }) {
  const status = useNow((nowMs) => nodeStatus(node, nowMs));
  const { data } = useEvidence(node.id, REFRESH_MS);
  if (data === undefined) return <p className="text-small text-ink-3">Loading peer reports…</p>;
  const words = peerText(data, status);
  return (
    <p className="text-small first-letter:uppercase">
      {words === '' ? 'No peer reports for this node.' : words}
    </p>
  );
}
