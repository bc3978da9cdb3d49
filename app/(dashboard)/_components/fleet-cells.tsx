'use client';
import Link from 'next/link';
import { type FocusEvent, memo, type PointerEvent, useRef, useState } from 'react';
import { MaintenanceMark } from '@/app/_components/ui/maintenance-mark';
import { NodeStatus, nodeStatusWord } from '@/app/_components/ui/node-status';
import { StatusIcon, type StatusKind } from '@/app/_components/ui/status';
import { Tip } from '@/app/_components/ui/tip';
import { cx } from '@/app/_lib/cx';
import type { NodeRow } from '@/common/fleet/node';
import { collectorsText } from '@/common/fleet/node';
import { checksText, nodeKind, vitalsText } from './fleet-view';
import { useGridKeys } from './use-grid-keys';
import { Vitals } from './vitals';

interface FleetCellsProps {
  readonly nodes: readonly NodeRow[];
  readonly nowMs: number;
}

/** One small cell per node. The grid is a single tab stop with arrow key navigation. */
export function FleetCells({ nodes, nowMs }: FleetCellsProps) {
  const list = useRef<HTMLUListElement>(null);
  const [pointed, setPointed] = useState<HTMLElement | null>(null);
  const onKeyDown = useGridKeys(list);
  const pointedNode = nodes.find(({ id }) => id === pointed?.dataset.node);
  const point = (event: PointerEvent | FocusEvent) => {
    const { target } = event;
    if (target instanceof Element) setPointed(target.closest<HTMLElement>('a[data-node]'));
  };
  return (
    <div className="relative">
      <ul
        ref={list}
        className="grid grid-cols-[repeat(auto-fill,minmax(1.75rem,1fr))] gap-1 max-md:grid-cols-[repeat(auto-fill,minmax(2.125rem,1fr))]"
        onKeyDown={onKeyDown}
        onPointerOver={point}
        onPointerLeave={() => setPointed(null)}
        onFocus={point}
        onBlur={() => setPointed(null)}
      >
        {nodes.map((node, index) => (
          <FleetCell
            key={node.id}
            id={node.id}
            kind={nodeKind(node, nowMs)}
            level={Math.round((node.vitals.cpuPercent ?? 0) / 5) * 5}
            label={`${node.name}, ${nodeStatusWord(node, nowMs)}, ${vitalsText(node)}${spoken(node)}`}
            first={index === 0}
          />
        ))}
      </ul>
      {pointed !== null && pointedNode !== undefined && (
        <FleetTip node={pointedNode} anchor={pointed} />
      )}
    </div>
  );
}

function spoken(node: NodeRow): string {
  const words = checksText(node);
  return words === '' ? '' : `, checks: ${words}`;
}

interface FleetCellProps {
  readonly id: string;
  readonly kind: StatusKind;
  /** Fill level, 0 to 100. */
  readonly level: number;
  readonly label: string;
  readonly first: boolean;
}

const FleetCell = memo(function FleetCell({ id, kind, level, label, first }: FleetCellProps) {
  return (
    <li>
      <Link
        href={`/nodes/${id}`}
        prefetch={false}
        data-node={id}
        tabIndex={first ? 0 : -1}
        aria-label={label}
        className={cx(
          'relative grid h-7 place-items-center overflow-hidden rounded-sm transition-shadow hover:shadow-raised max-md:h-8.5',
          CELL_CLASSES[kind],
        )}
      >
        {kind === 'ok' ? (
          <svg aria-hidden="true" className="absolute inset-0 size-full">
            <rect
              y={`${100 - level}%`}
              width="100%"
              height={`${Math.max(4, level)}%`}
              className="fill-ok/55 transition-all duration-300"
            />
          </svg>
        ) : (
          <StatusIcon kind={kind} />
        )}
      </Link>
    </li>
  );
});

const CELL_CLASSES: Readonly<Record<StatusKind, string>> = {
  ok: 'bg-ok-tint',
  warning: 'bg-warning-tint',
  critical: 'bg-critical-tint',
  unknown: 'bg-unknown-tint',
  stale: 'bg-stale-tint',
  pending: 'bg-pending-tint',
  revoked: 'bg-stale-tint',
};

interface FleetTipProps {
  readonly node: NodeRow;
  /** The cell that the tooltip describes. */
  readonly anchor: HTMLElement;
}

/** Non-interactive tooltip that mirrors the cell's accessible name. */
function FleetTip({ node, anchor }: FleetTipProps) {
  return (
    <Tip anchor={anchor}>
      <p className="truncate font-medium">{node.name}</p>
      <p className="mb-2 text-small">
        <NodeStatus signs={node} /> <MaintenanceMark maintenance={node.maintenance} />
      </p>
      <Vitals vitals={node.vitals} />
      <p className="mt-2 truncate text-small text-ink-3">
        {[node.os, ...node.groups].filter(Boolean).join(' · ')}
      </p>
      {checksText(node) !== '' && (
        <p className="mt-1 text-small text-ink-2">Checks: {checksText(node)}</p>
      )}
      {node.collectorsFailing > 0 && (
        <p className="mt-1 text-small text-warning">{collectorsText(node)}</p>
      )}
    </Tip>
  );
}
