'use client';
import Link from 'next/link';
import { useQueryState } from 'nuqs';
import { byLabel } from '@/app/_components/counter';
import { Card } from '@/app/_components/ui/card';
import { Segmented } from '@/app/_components/ui/segmented';
import { Status } from '@/app/_components/ui/status';
import { formatCount, formatPlural } from '@/common/base/format';
import { byHealth } from '@/common/base/health';
import type { NodeRow } from '@/common/fleet/node';
import { FleetCells } from './fleet-cells';
import { FleetTable } from './fleet-table';
import { FleetTiles } from './fleet-tiles';
import { byGroup, type FleetGroup, fleetDensity } from './fleet-view';
import { NodeCard } from './node-card';
import { overviewParams } from './overview-params';

interface FleetProps {
  readonly nodes: readonly NodeRow[];
  /** Number of nodes that are not loaded. */
  readonly leftOut: number;
  /** Number of revoked nodes, which are listed but not part of any total. */
  readonly revoked: number;
}

const VIEWS = [
  { value: 'table', label: 'Table' },
  { value: 'name', label: 'Grid' },
  { value: 'group', label: 'By group' },
] as const;

/** Shows nodes as cards, tiles or cells, depending on fleet size. */
export function Fleet({ nodes, leftOut, revoked }: FleetProps) {
  const [by, setBy] = useQueryState('by', overviewParams.by);
  const density = fleetDensity(nodes.length + leftOut);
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
  const total = formatPlural(nodes.length + leftOut - revoked, 'node');
  return (
    <Card
      flush={by === 'table'}
      title="Fleet"
      note={revoked > 0 ? `${total} and ${formatCount(revoked)} revoked` : total}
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
        <FleetTable nodes={nodes} total={nodes.length + leftOut} />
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
              <Shown nodes={group.nodes} />
            </section>
          ))}
          {density === 'cells' && <Legend nodes={nodes} />}
        </div>
      )}
    </Card>
  );
}

function Legend({ nodes }: Pick<FleetProps, 'nodes'>) {
  const labels = byLabel(nodes.map(({ health }) => ({ ...health, count: 1 })).sort(byHealth));
  return (
    <p className="flex flex-wrap gap-x-4 gap-y-1 text-small text-ink-3">
      {labels.map(({ label, ...look }) => label !== 'healthy' && <Status key={label} {...look} />)}A
      healthy node’s fill shows its CPU usage.
    </p>
  );
}
