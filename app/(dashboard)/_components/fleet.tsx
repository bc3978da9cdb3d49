'use client';
import Link from 'next/link';
import { parseAsStringLiteral, useQueryState } from 'nuqs';
import { Card } from '@/app/_components/ui/card';
import { Segmented } from '@/app/_components/ui/segmented';
import { StatusIcon, type StatusKind } from '@/app/_components/ui/status';
import { formatPlural } from '@/common/base/format';
import type { NodeRow } from '@/common/fleet/node';
import { FleetCells } from './fleet-cells';
import { FleetTable } from './fleet-table';
import { FleetTiles } from './fleet-tiles';
import { byGroup, type FleetGroup, fleetDensity, nodeKind } from './fleet-view';
import { NodeCard } from './node-card';

interface FleetProps {
  readonly nodes: readonly NodeRow[];
  /** Number of nodes omitted from a large fleet. */
  readonly leftOut: number;
  readonly nowMs: number;
}

const VIEWS = [
  { value: 'table', label: 'Table' },
  { value: 'name', label: 'Grid' },
  { value: 'group', label: 'By group' },
] as const;

/** Shows nodes as cards, tiles or cells, depending on fleet size. */
export function Fleet({ nodes, leftOut, nowMs }: FleetProps) {
  const [by, setBy] = useQueryState(
    'by',
    parseAsStringLiteral(VIEWS.map(({ value }) => value)).withDefault('table'),
  );
  const density = fleetDensity(nodes.length);
  if (density === 'cards') {
    return (
      <section aria-label="Nodes" className="grid min-w-0 gap-5">
        {nodes.map((node) => (
          <NodeCard key={node.id} node={node} />
        ))}
      </section>
    );
  }
  const groups: FleetGroup[] = by === 'group' ? byGroup(nodes) : [{ name: '', nodes }];
  const Shown = density === 'tiles' ? FleetTiles : FleetCells;
  return (
    <Card
      flush={by === 'table'}
      title="Fleet"
      note={formatPlural(nodes.length + leftOut, 'node')}
      actions={
        <Segmented
          label="Fleet view"
          value={by}
          onChange={(value) => void setBy(value)}
          options={VIEWS}
        />
      }
    >
      {by === 'table' ? (
        <FleetTable nodes={nodes} total={nodes.length + leftOut} nowMs={nowMs} />
      ) : (
        <div className="flex flex-col gap-4">
          {leftOut > 0 && (
            <p className="text-small text-ink-3">
              Showing the {nodes.length} nodes that most need attention.{' '}
              <Link href="/nodes" prefetch={false} className="text-ink underline">
                All nodes
              </Link>
            </p>
          )}
          {groups.map((group) => (
            <section key={group.name} aria-label={group.name || 'All nodes'}>
              {group.name !== '' && (
                <h3 className="mb-2 flex items-baseline gap-2">
                  {group.name}
                  <span className="text-small text-ink-3">{group.nodes.length}</span>
                </h3>
              )}
              <Shown nodes={group.nodes} nowMs={nowMs} />
            </section>
          ))}
          <Legend
            cells={density === 'cells'}
            kinds={new Set(nodes.map((node) => nodeKind(node, nowMs)))}
          />
        </div>
      )}
    </Card>
  );
}

/** Legend of the status icons in use. */
const LEGEND = [
  ['critical', 'Critical or quarantined'],
  ['warning', 'Warning or failing collector'],
  ['unknown', 'Unknown, or needs set-up'],
  ['stale', 'No data from the node or a check'],
  ['pending', 'No results yet, or awaiting approval'],
  ['revoked', 'Revoked'],
] as const satisfies readonly (readonly [StatusKind, string])[];

interface LegendProps {
  readonly cells: boolean;
  readonly kinds: ReadonlySet<StatusKind>;
}

function Legend({ cells, kinds }: LegendProps) {
  return (
    <ul className="flex flex-wrap gap-x-4 gap-y-1 text-small text-ink-3">
      <li className="flex items-center gap-1.5">
        {cells ? (
          <svg viewBox="0 0 16 16" aria-hidden="true" className="size-4">
            <rect x="1" y="1" width="14" height="14" rx="3" className="fill-ok-tint" />
            <rect x="1" y="8" width="14" height="7" rx="3" className="fill-ok" />
          </svg>
        ) : (
          <StatusIcon kind="ok" />
        )}
        {cells ? 'Healthy (fill shows CPU usage)' : 'Healthy'}
      </li>
      {LEGEND.filter(([kind]) => kinds.has(kind)).map(([kind, words]) => (
        <li key={kind} className="flex items-center gap-1.5">
          <StatusIcon kind={kind} /> {words}
        </li>
      ))}
    </ul>
  );
}
