'use client';
import { useEffect, useMemo, useRef, useState } from 'react';
import { useHealth } from '@/app/_components/ui/node-health';
import { StatusIcon } from '@/app/_components/ui/status';
import { cx } from '@/app/_lib/cx';
import { formatMs, formatPlural } from '@/common/base/format';
import { lookOf } from '@/common/base/health';
import type { Topology } from '@/common/fleet/membership-view';
import { zonesOf } from './prepare-topology';
import {
  type Layout,
  layoutTopology,
  type PlacedEdge,
  type PlacedNode,
  type PlacedZone,
} from './topology-layout';

const WIDTH_GUESS = 1_100;

/** Zones, nodes and nearest-neighbour distances. The table is the accessible alternative. */
export function TopologyMap({ topology }: { topology: Topology }) {
  const { element, width } = useWidth<HTMLDivElement>(WIDTH_GUESS);
  const [chosen, setChosen] = useState<string | null>(null);
  const layout = useMemo(
    () => layoutTopology(zonesOf(topology), topology.edges, width),
    [topology, width],
  );
  return (
    <div ref={element} className="overflow-hidden">
      <p className="sr-only">
        Map of {formatPlural(topology.nodes.length, 'node')}. Select “Table” for a text version.
      </p>
      <svg
        aria-hidden
        width={layout.width}
        height={layout.height}
        viewBox={`0 0 ${layout.width} ${layout.height}`}
        className="block max-w-full"
      >
        {layout.zones.map((zone) => (
          <ZoneBox key={zone.zone.name} placed={zone} />
        ))}
        <Edges layout={layout} chosen={chosen} />
        {layout.nodes.map((placed) => (
          <MapNode
            key={placed.node.id}
            placed={placed}
            isNamed={layout.isNamed}
            isChosen={chosen === placed.node.id}
            onChoose={setChosen}
          />
        ))}
        <EdgeLabels layout={layout} chosen={chosen} />
      </svg>
      <Legend />
    </div>
  );
}

function Legend() {
  return (
    <p
      aria-hidden
      className="mt-3 flex flex-wrap items-center gap-x-5 gap-y-1 text-small text-ink-3"
    >
      <span className="flex items-center gap-1.5">
        <svg aria-hidden width={14} height={14}>
          <circle cx={7} cy={7} r={5.5} fill="none" strokeWidth={2} className="stroke-accent" />
        </svg>
        zone relay
      </span>
      <span className="flex items-center gap-1.5">
        <svg aria-hidden width={18} height={14}>
          <line x1={0} y1={7} x2={18} y2={7} className="stroke-line-strong" />
        </svg>
        <span>
          nearest peers
          <span className="pointer-coarse:hidden">; hover over a node for latency</span>
          <span className="hidden pointer-coarse:inline">; see “Table” for latency</span>
        </span>
      </span>
    </p>
  );
}

function ZoneBox({ placed: { zone, x, y, width, height } }: { placed: PlacedZone }) {
  return (
    <g>
      <rect
        x={x + 0.5}
        y={y + 0.5}
        width={width - 1}
        height={height - 1}
        rx={8}
        className="fill-surface stroke-line"
        strokeDasharray={zone.name === '' ? '4 4' : undefined}
      />
      <text x={x + 16} y={y + 22} className="fill-ink text-base font-medium">
        {zone.name === '' ? 'not in the cluster' : zone.name}
        <tspan dx={8} className="fill-ink-3 text-small font-normal">
          {zone.nodes.length}
          {zone.parent !== null && ` · in ${zone.parent}`}
        </tspan>
      </text>
    </g>
  );
}

function Edges({ layout, chosen }: { layout: Layout; chosen: string | null }) {
  return (
    <g aria-hidden>
      {layout.edges.map((placed) => (
        <line
          key={`${placed.edge.from} ${placed.edge.to}`}
          x1={placed.from.x}
          y1={placed.from.y}
          x2={placed.to.x}
          y2={placed.to.y}
          className={cx(isOf(placed, chosen) ? 'stroke-accent' : 'stroke-line-strong')}
          strokeWidth={isOf(placed, chosen) ? 1.5 : 1}
          strokeOpacity={edgeOpacity(layout, placed, chosen)}
        />
      ))}
    </g>
  );
}

/** Large maps show only the selected node's edges and those between relays. */
function edgeOpacity(layout: Layout, placed: PlacedEdge, chosen: string | null): number {
  if (isOf(placed, chosen)) return 1;
  if (chosen !== null) return 0.15;
  const isBetweenRelays = placed.from.node.isRelay && placed.to.node.isRelay;
  if (isBetweenRelays) return 0.9;
  return layout.isNamed ? 0.45 : 0.15;
}

function isOf({ edge }: PlacedEdge, chosen: string | null): boolean {
  return chosen !== null && (edge.from === chosen || edge.to === chosen);
}

/** Distance labels for the selected node's edges. */
function EdgeLabels({ layout, chosen }: { layout: Layout; chosen: string | null }) {
  const shown = layout.edges.filter((placed) => isOf(placed, chosen));
  return (
    <g aria-hidden className="pointer-events-none">
      {shown.map(({ edge, from, to }) => {
        const other = edge.from === chosen ? to : from;
        return (
          <text
            key={`${edge.from} ${edge.to}`}
            x={other.x}
            y={other.y - 14}
            textAnchor="middle"
            strokeWidth={3}
            className="fill-ink stroke-surface text-small tabular-nums [paint-order:stroke]"
          >
            {formatMs(edge.ms)}
          </text>
        );
      })}
    </g>
  );
}

interface MapNodeProps {
  readonly placed: PlacedNode;
  readonly isNamed: boolean;
  readonly isChosen: boolean;
  readonly onChoose: (id: string | null) => void;
}

const NAME_LENGTH = 15;

function MapNode({ placed: { node, x, y }, isNamed, isChosen, onChoose }: MapNodeProps) {
  const { word, ...look } = lookOf(useHealth(node));
  const choose = () => onChoose(node.id);
  const leave = () => onChoose(null);
  const short =
    node.name.length > NAME_LENGTH ? `${node.name.slice(0, NAME_LENGTH - 1)}…` : node.name;
  return (
    <a
      href={`/nodes/${node.id}/agent?part=cluster`}
      tabIndex={-1}
      onPointerEnter={choose}
      onPointerLeave={leave}
    >
      <title>{`${node.name}: ${word}${node.isRelay ? ', relay' : ''}`}</title>
      <circle cx={x} cy={y} r={17} className="fill-transparent" />
      {node.isRelay && (
        <circle cx={x} cy={y} r={13} fill="none" strokeWidth={2} className="stroke-accent" />
      )}
      <g transform={`translate(${x - 8} ${y - 8})`}>
        <StatusIcon {...look} />
      </g>
      {(isNamed || isChosen) && (
        <text
          x={x}
          y={y + 30}
          textAnchor="middle"
          strokeWidth={3}
          className="fill-ink-2 stroke-surface text-small [paint-order:stroke]"
        >
          {short}
        </text>
      )}
    </a>
  );
}

/** An element's width in pixels. Returns the server's estimate until measured. */
function useWidth<Of extends HTMLElement>(guess: number) {
  const element = useRef<Of>(null);
  const [width, setWidth] = useState(guess);
  useEffect(() => {
    const { current } = element;
    if (current === null) return;
    const observer = new ResizeObserver(([entry]) => {
      if (entry !== undefined) setWidth(Math.max(1, Math.floor(entry.contentRect.width)));
    });
    observer.observe(current);
    return () => observer.disconnect();
  }, []);
  return { element, width };
}
