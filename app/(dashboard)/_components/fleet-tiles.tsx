'use client';
import Link from 'next/link';
import type { ComponentProps } from 'react';
import { useRef } from 'react';
import { Status } from '@/app/_components/ui/status';
import { VitalMeter } from '@/app/_components/vital-meter';
import { useNow } from '@/app/_lib/now';
import { lookOf } from '@/common/base/health';
import type { NodeRow } from '@/common/fleet/node';
import { nodeStatus } from '@/common/fleet/node';
import { percentOrUnknown } from './fleet-view';
import { useGridKeys } from './use-grid-keys';

interface FleetTilesProps {
  readonly nodes: readonly NodeRow[];
}

/** One tile per node, with its name and three usage bars. */
export function FleetTiles({ nodes }: FleetTilesProps) {
  const list = useRef<HTMLUListElement>(null);
  const onKeyDown = useGridKeys(list);
  return (
    <ul
      ref={list}
      onKeyDown={onKeyDown}
      className="grid grid-cols-[repeat(auto-fill,minmax(15rem,1fr))] gap-2 max-sm:grid-cols-1"
    >
      {nodes.map((node, index) => (
        <li key={node.id}>
          <Tile node={node} first={index === 0} />
        </li>
      ))}
    </ul>
  );
}

function Tile({ node, first }: { node: NodeRow; first: boolean }) {
  const isLive = useNow((nowMs) => nodeStatus(node, nowMs) === 'live');
  return (
    <Link
      href={`/nodes/${node.id}`}
      prefetch={false}
      tabIndex={first ? 0 : -1}
      className="flex h-full flex-col gap-2 rounded-md border border-line px-3 py-2.5 transition-colors hover:border-line-strong hover:bg-hover"
    >
      <span className="flex items-center justify-between gap-2">
        <span className="truncate font-medium">{node.name}</span>
        <Status {...lookOf(node.health)} className="text-small" />
      </span>
      {isLive && <TileBars node={node} />}
    </Link>
  );
}

function TileBars({ node: { id, vitals } }: { node: NodeRow }) {
  return (
    <span className="grid grid-cols-3 gap-3">
      <Bar nodeId={id} vital="cpu" label="CPU" percent={vitals.cpuPercent} />
      <Bar nodeId={id} vital="memory" label="Mem" percent={vitals.memoryPercent} />
      <Bar nodeId={id} vital="disk" label="Disk" percent={vitals.diskPercent} />
    </span>
  );
}

function Bar({ label, percent, ...meter }: ComponentProps<typeof VitalMeter> & { label: string }) {
  return (
    <span className="flex min-w-0 flex-col gap-1 text-small text-ink-3">
      <VitalMeter {...meter} percent={percent} className="h-1" />
      <span className="flex justify-between gap-1">
        {label} <span className="text-ink-2">{percentOrUnknown(percent)}</span>
      </span>
    </span>
  );
}
