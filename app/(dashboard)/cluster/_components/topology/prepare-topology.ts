import { formatCount, formatPlural, NOT_KNOWN } from '@/common/base/format';
import type { Topology, TopologyEdge, TopologyNode } from '@/common/fleet/membership-view';
import { nodeStatus } from '@/common/fleet/node';
import { ZoneTree } from '@/common/fleet/zone-tree';

export interface Zone {
  /** Empty for nodes that reported no zone. */
  readonly name: string;
  /** The parent zone; null at the top level. */
  readonly parent: string | null;
  readonly nodes: readonly TopologyNode[];
}

/** Zones in tree order with their nodes, relays first. Nodes without a zone come last. */
export function zonesOf({ nodes, zones: places }: Omit<Topology, 'edges'>): Zone[] {
  const tree = new ZoneTree(places);
  const byZone = new Map<string, TopologyNode[]>();
  for (const node of nodes) {
    const name = node.digest === '' ? '' : node.zone;
    const others = byZone.get(name) ?? [];
    others.push(node);
    byZone.set(name, others);
  }
  const zones = [...byZone].map(([name, members]) => ({
    name,
    parent: tree.parentOf(name),
    nodes: relaysFirst(members),
    way: [name, ...tree.above(name)].reverse().join(' '),
  }));
  return zones.sort(
    (a, b) => Number(a.name === '') - Number(b.name === '') || a.way.localeCompare(b.way),
  );
}

function relaysFirst(nodes: readonly TopologyNode[]): TopologyNode[] {
  return [...nodes].sort(
    (a, b) => Number(b.isRelay) - Number(a.isRelay) || a.name.localeCompare(b.name),
  );
}

export interface ZoneCounts {
  readonly live: number;
  /** Number of distinct membership views among reporting agents. */
  readonly views: number;
  /** From one member's list, which represents all if they agree. */
  readonly list: string;
}

export function countZone({ nodes }: Pick<Zone, 'nodes'>, nowMs: number): ZoneCounts {
  const live = nodes.filter((node) => nodeStatus(node, nowMs) === 'live');
  const lists = new Map(
    live.filter(({ digest }) => digest).map((one) => [one.digest, listText(one)]),
  );
  const [list = NOT_KNOWN] = lists.values();
  return { live: live.length, views: lists.size, list };
}

/** Summarises a node's member list: `10 members, 2 not alive`. */
export function listText({ members, gone }: Pick<TopologyNode, 'members' | 'gone'>): string {
  if (members === 0) return NOT_KNOWN;
  if (members === 1) return 'no peers';
  const states = gone === 0 ? 'all alive' : `${formatCount(gone)} not alive`;
  return `${formatPlural(members, 'member')}, ${states}`;
}

/** One zone's nodes and the edges between them. */
export function filterByZone(topology: Topology, zone: string | null): Topology {
  if (zone === null) return topology;
  const { nodes, edges } = topology;
  const shown = nodes.filter((node) => node.zone === zone);
  const ids = new Set(shown.map(({ id }) => id));
  return {
    ...topology,
    nodes: shown,
    edges: edges.filter(({ from, to }) => ids.has(from) && ids.has(to)),
  };
}

/** A node's shortest known edge. */
export function nearestOf(id: string, edges: readonly TopologyEdge[]): TopologyEdge | undefined {
  return edges
    .filter(({ from, to }) => from === id || to === id)
    .reduce<TopologyEdge | undefined>(
      (best, edge) => (best === undefined || edge.ms < best.ms ? edge : best),
      undefined,
    );
}
