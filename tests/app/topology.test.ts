import { describe, expect, test } from 'vitest';
import {
  countZone,
  filterByZone,
  nearestOf,
  zonesOf,
} from '@/app/(dashboard)/cluster/_components/topology/prepare-topology';
import { layoutTopology } from '@/app/(dashboard)/cluster/_components/topology/topology-layout';
import type { TopologyNode } from '@/common/fleet/membership-view';

const NOW_MS = 1_800_000_000_000;

function node(name: string, more: Partial<TopologyNode> = {}): TopologyNode {
  return {
    ...{ id: name, name, zone: 'lan', isRelay: false, digest: 'a', gone: 0, members: 3 },
    ...{ admission: 'active', lastReportMs: NOW_MS, peers: null, ...more },
  };
}

const ofNodes = (nodes: readonly TopologyNode[]) => zonesOf({ nodes, zones: [] });

const many = (count: number, zones: number) =>
  Array.from({ length: count }, (_, index) =>
    node(`n${index}`, { zone: `z${index % zones}`, isRelay: index < zones }),
  );

test('zones sort by name with relays first, and nodes without a zone come last', () => {
  const zones = ofNodes([
    node('b', { zone: 'dmz' }),
    node('lost', { digest: '' }),
    node('c'),
    node('r', { isRelay: true }),
  ]);
  expect(zones.map(({ name, nodes }) => [name, ...nodes.map((one) => one.name)])).toEqual([
    ['dmz', 'b'],
    ['lan', 'r', 'c'],
    ['', 'lost'],
  ]);
});

test('a zone follows its parent and names it', () => {
  const zones = zonesOf({
    nodes: ['attic', 'lab', 'paris', 'top'].map((zone) => node(`in ${zone}`, { zone })),
    zones: [
      { name: 'attic', parent: 'paris' },
      { name: 'lab', parent: 'top' },
      { name: 'paris', parent: 'top' },
      { name: 'top', parent: null },
    ],
  });
  expect(zones.map(({ name, parent }) => [name, parent])).toEqual([
    ['top', null],
    ['lab', 'top'],
    ['paris', 'top'],
    ['attic', 'paris'],
  ]);
});

test('only the views of reporting agents are counted', () => {
  const [zone] = ofNodes([
    node('a', { members: 4, gone: 1 }),
    node('b', { members: 4, gone: 1 }),
    node('c', { digest: 'other' }),
    node('d', { digest: 'old', lastReportMs: NOW_MS - 60_000 }),
  ]);
  if (zone === undefined) throw new Error('no zone');
  expect(countZone(zone, NOW_MS)).toEqual({
    live: 3,
    views: 2,
    list: '4 members, 1 not alive',
  });
});

test('the zone filter keeps only internal edges, and the nearest peer has the lowest latency', () => {
  const nodes = [node('a'), node('b'), node('c', { zone: 'dmz' })];
  const edges = [
    { from: 'a', to: 'b', ms: 2 },
    { from: 'a', to: 'c', ms: 1 },
  ];
  expect(filterByZone({ nodes, edges, zones: [] }, 'lan').edges).toEqual([edges[0]]);
  expect(nearestOf('a', edges)).toBe(edges[1]);
  expect(nearestOf('x', edges)).toBeUndefined();
});

describe.each([
  [1, 1],
  [2, 1],
  [25, 3],
  [25, 1],
  [300, 1],
  [300, 12],
])('a map of %i nodes in %i zones', (count, zones) => {
  test.each([343, 720, 1_100])('fits into %i pixels, and no two nodes touch', (width) => {
    const layout = layoutTopology(ofNodes(many(count, zones)), [], width);
    expect(layout.nodes).toHaveLength(count);
    const boxes = new Map(layout.zones.map((placed) => [placed.zone.name, placed]));
    for (const { node: placed, x, y } of layout.nodes) {
      const box = boxes.get(placed.zone);
      if (box === undefined) throw new Error(`${placed.zone} is not on the map`);
      expect(x - 13).toBeGreaterThanOrEqual(box.x);
      expect(x + 13).toBeLessThanOrEqual(box.x + box.width);
      expect(y + 13).toBeLessThanOrEqual(box.y + box.height);
    }
    expect(Math.max(...layout.zones.map((box) => box.x + box.width))).toBeLessThanOrEqual(width);
    expect(nearestPx(layout.nodes)).toBeGreaterThanOrEqual(32);
  });
});

function nearestPx(nodes: readonly { readonly x: number; readonly y: number }[]): number {
  let nearest = Number.POSITIVE_INFINITY;
  for (const [index, one] of nodes.entries()) {
    for (const other of nodes.slice(index + 1)) {
      nearest = Math.min(nearest, Math.hypot(one.x - other.x, one.y - other.y));
    }
  }
  return nearest;
}
