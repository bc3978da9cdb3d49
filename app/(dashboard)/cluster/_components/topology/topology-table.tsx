'use client';
import Link from 'next/link';
import { Badge } from '@/app/_components/ui/badge';
import { Card } from '@/app/_components/ui/card';
import { useHealth } from '@/app/_components/ui/node-health';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useNow } from '@/app/_lib/now';
import { formatMs, formatPlural, NOT_KNOWN } from '@/common/base/format';
import { lookOf } from '@/common/base/health';
import type { Topology, TopologyEdge, TopologyNode } from '@/common/fleet/membership-view';
import { nodeStatus } from '@/common/fleet/node';
import { listText, nearestOf, type Zone, zonesOf } from './prepare-topology';

/** Text equivalent of the map. */
export function TopologyTable({ topology }: { topology: Topology }) {
  const names = new Map(topology.nodes.map(({ id, name }) => [id, name]));
  return zonesOf(topology).map((zone) => (
    <ZoneTable key={zone.name} zone={zone} edges={topology.edges} names={names} />
  ));
}

function zoneNote({ nodes, parent }: Zone): string {
  const count = formatPlural(nodes.length, 'node');
  return parent === null ? count : `${count}, in ${parent}`;
}

interface ZoneTableProps {
  readonly zone: Zone;
  readonly edges: readonly TopologyEdge[];
  readonly names: ReadonlyMap<string, string>;
}

function ZoneTable({ zone, edges, names }: ZoneTableProps) {
  const title = zone.name === '' ? 'Not in the cluster' : `Zone ${zone.name}`;
  return (
    <Card flush title={title} note={zoneNote(zone)}>
      <Table caption={title} className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
        <TableHead columns={['Node', 'Health', 'Relay', 'Nearest', 'Member list']} />
        <tbody>
          {zone.nodes.map((node) => (
            <NodeRow key={node.id} node={node} edges={edges} names={names} />
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

interface NodeRowProps extends Pick<ZoneTableProps, 'edges' | 'names'> {
  readonly node: TopologyNode;
}

/** Offline and stale nodes show their last reported data. */
function NodeRow({ node, edges, names }: NodeRowProps) {
  const status = useNow((nowMs) => nodeStatus(node, nowMs));
  const health = useHealth(node);
  const isLive = status === 'live';
  const isUp = isLive || status === 'unreporting';
  const list = listText(node);
  const relay = isUp ? <Badge>relay</Badge> : 'former relay';
  return (
    <tr className="hover:bg-hover/60">
      <RowTh className="font-medium">
        <Link
          href={`/nodes/${node.id}/agent?part=cluster`}
          prefetch={false}
          className="hover:underline [overflow-wrap:anywhere]"
        >
          {node.name}
        </Link>
      </RowTh>
      <Td label="Health">
        <Status {...lookOf(health)} />
      </Td>
      <Td label="Relay">{node.isRelay ? relay : 'no'}</Td>
      <Td label="Nearest">{isUp ? nearest(node.id, edges, names) : NOT_KNOWN}</Td>
      <Td label="Member list" className={isLive ? 'text-ink-2' : 'text-ink-3'}>
        {isLive || list === NOT_KNOWN ? list : `last: ${list}`}
      </Td>
    </tr>
  );
}

function nearest(
  id: string,
  edges: readonly TopologyEdge[],
  names: ReadonlyMap<string, string>,
): string {
  const edge = nearestOf(id, edges);
  if (edge === undefined) return NOT_KNOWN;
  const other = edge.from === id ? edge.to : edge.from;
  return `${names.get(other) ?? other}, ${formatMs(edge.ms)}`;
}
