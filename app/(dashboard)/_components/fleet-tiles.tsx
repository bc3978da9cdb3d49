'use client';
import Link from 'next/link';
import type { ComponentProps } from 'react';
import { useRef } from 'react';
import { nodeStatusWord } from '@/app/_components/ui/node-status';
import { STATUS_TEXT, StatusIcon } from '@/app/_components/ui/status';
import { VitalMeter } from '@/app/_components/vital-meter';
import type { NodeRow } from '@/common/fleet/node';
import { nodeStatus } from '@/common/fleet/node';
import { nodeKind, percentOrUnknown } from './fleet-view';
import { useGridKeys } from './use-grid-keys';

interface FleetTilesProps {
  readonly nodes: readonly NodeRow[];
  readonly nowMs: number;
}

/** One tile per node, with its name and three usage bars. */
export function FleetTiles({ nodes, nowMs }: FleetTilesProps) {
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
          <Tile node={node} nowMs={nowMs} first={index === 0} />
        </li>
      ))}
    </ul>
  );
}

interface TileProps {
  readonly node: NodeRow;
  readonly nowMs: number;
  readonly first: boolean;
}

function Tile({ node, nowMs, first }: TileProps) {
  const kind = nodeKind(node, nowMs);
  const word = nodeStatusWord(node, nowMs);
  const isLive = nodeStatus(node, nowMs) === 'live';
  return (
    <Link
      href={`/nodes/${node.id}`}
      prefetch={false}
      tabIndex={first ? 0 : -1}
      className="flex h-full flex-col gap-2 rounded-md border border-line px-3 py-2.5 transition-colors hover:border-line-strong hover:bg-hover"
    >
      <span className="flex items-center gap-2">
        <StatusIcon kind={kind} label={isLive && kind !== 'ok' ? kind : word} />
        <span className="truncate font-medium">{node.name}</span>
      </span>
      {isLive ? (
        <TileBars node={node} />
      ) : (
        <span className={`text-small ${STATUS_TEXT[kind]}`}>{word}</span>
      )}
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
