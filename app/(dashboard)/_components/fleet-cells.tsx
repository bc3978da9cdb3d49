'use client';
import Link from 'next/link';
import { type FocusEvent, memo, type PointerEvent, useRef, useState } from 'react';
import { CheckNumbers } from '@/app/_components/ui/check-numbers';
import { MaintenanceMark } from '@/app/_components/ui/maintenance-mark';
import { Status, StatusIcon, type StatusKind } from '@/app/_components/ui/status';
import { Tip } from '@/app/_components/ui/tip';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { lookOf } from '@/common/base/health';
import { collectorsText, type NodeRow, nodeStatus } from '@/common/fleet/node';
import { vitalsText } from './fleet-view';
import { useGridKeys } from './use-grid-keys';
import { Vitals } from './vitals';

interface FleetCellsProps {
  readonly nodes: readonly NodeRow[];
}

/** One small cell per node. The grid is a single tab stop with arrow key navigation. */
export function FleetCells({ nodes }: FleetCellsProps) {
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
            {...lookOf(node.health)}
            level={Math.round((node.vitals.cpuPercent ?? 0) / 5) * 5}
            label={`${node.name}, ${lookOf(node.health).word}, ${vitalsText(node)}`}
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

interface FleetCellProps {
  readonly id: string;
  readonly kind: StatusKind;
  readonly isMuted: boolean;
  /** Fill level, 0 to 100. */
  readonly level: number;
  readonly label: string;
  readonly first: boolean;
}

const FleetCell = memo(function FleetCell({
  id,
  kind,
  isMuted,
  level,
  label,
  first,
}: FleetCellProps) {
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
          CELL_CLASSES[isMuted ? 'pending' : kind],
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
          <StatusIcon kind={kind} isMuted={isMuted} />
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
  const isOld = useNow((nowMs) => nodeStatus(node, nowMs) !== 'live');
  return (
    <Tip anchor={anchor}>
      <p className="truncate font-medium">{node.name}</p>
      <p className="mb-2 text-small">
        <Status {...lookOf(node.health)} /> <MaintenanceMark maintenance={node.maintenance} />
      </p>
      <Vitals vitals={node.vitals} />
      <p className="mt-2 truncate text-small text-ink-3">
        {[node.os, ...node.groups].filter(Boolean).join(' · ')}
      </p>
      <p className="mt-1 text-small text-ink-2">
        Checks:{' '}
        <CheckNumbers counts={node.checks} handled={node.handledCheckStates} isOld={isOld} />
      </p>
      {node.collectorsFailing > 0 && (
        <p className="mt-1 text-small text-warning">{collectorsText(node)}</p>
      )}
    </Tip>
  );
}
