import { expect, test } from 'vitest';
import { LAN } from '@/agent/cluster/gossip/config';
import { ZoneTree } from '@/common/fleet/zone-tree';
import { RunningRules } from './support/running-rules';
import { SimCluster } from './support/sim-cluster';
import { FAIR } from './support/weather';

const MINUTE_MS = 60_000;
const ZONES = ['top', 'low', 'deep'];
const tree = new ZoneTree([
  { name: 'top', parent: null },
  { name: 'low', parent: 'top' },
  { name: 'deep', parent: 'low' },
]);

function stacked(seed: number): SimCluster {
  const witness = new RunningRules();
  const zoneOf = (member: number) => ZONES[member % ZONES.length] ?? '';
  const zones = { tree, isStacked: true, zoneOf };
  const cluster = new SimCluster({ seed, members: 9, zones, config: LAN, witness });
  witness.watch(cluster);
  return cluster;
}

test.each([1, 2])(
  'parent zones mark a zone as lost only if it dies entirely (seed %i)',
  { timeout: 60_000 },
  (seed) => {
    const cluster = stacked(seed);
    const above = cluster.members.filter(({ zone }) => zone === 'top');
    const below = cluster.members.filter(({ zone }) => zone !== 'top');
    const states = () =>
      new Set(above.flatMap(({ gossip }) => below.map(({ id }) => gossip?.find(id)?.state)));
    const deaths = () =>
      above
        .flatMap(({ gossip }) => gossip?.history() ?? [])
        .filter(({ change }) => change === 'died');

    cluster.run(MINUTE_MS);
    expect(states()).toEqual(new Set(['alive']));
    cluster.network.weather = { ...FAIR, lossRate: 0.2 };
    cluster.run(15 * MINUTE_MS);
    expect(deaths()).toEqual([]);

    cluster.network.weather = FAIR;
    for (const member of below) member.crash();
    cluster.run(4 * MINUTE_MS);
    expect(states()).toEqual(new Set(['dead']));
    for (const member of below) member.start(true);
    cluster.run(MINUTE_MS);
    expect(states()).toEqual(new Set(['alive']));
  },
);

test.each([1, 2])(
  'relays considered lost two zones below are not declared dead, and refute (seed %i)',
  { timeout: 60_000 },
  (seed) => {
    const cluster = stacked(seed);
    const of = (name: string) => cluster.members.filter(({ zone }) => zone === name);
    cluster.run(MINUTE_MS);
    const relays = of('top').filter(({ gossip }) => gossip?.self.metadata.isRelay);
    const isRelay = (id: string) => relays.some((relay) => relay.id === id);
    const states = () =>
      new Set(of('deep').flatMap(({ gossip }) => relays.map(({ id }) => gossip?.find(id)?.state)));

    cluster.network.partition(new Map(of('top').map(({ address }) => [address, 1])));
    for (const member of of('low')) member.crash();
    for (const member of of('low')) member.start(false);
    cluster.run(MINUTE_MS);
    expect(states()).toEqual(new Set(['left']));
    const historyEntries = of('deep').flatMap(({ gossip }) => gossip?.history() ?? []);
    expect(historyEntries.filter(({ change, id }) => change === 'died' && isRelay(id))).toEqual([]);

    cluster.network.partition(new Map());
    cluster.network.rejoin();
    cluster.run(MINUTE_MS);
    expect(states()).toEqual(new Set(['alive']));
  },
);

test.each(ZONES)(
  'no member is declared dead when %s learns of a zone tree change first',
  (first) => {
    const cluster = stacked(1);
    cluster.run(MINUTE_MS);
    const flat = new ZoneTree(
      ZONES.map((name) => ({ name, parent: name === 'top' ? null : 'top' })),
    );
    for (const { gossip, zone } of cluster.members) {
      if (zone === first) gossip?.setPlaces(flat.seenFrom(zone));
    }
    cluster.run(1.5 * MINUTE_MS);
    const historyEntries = cluster.members.flatMap(({ gossip }) => gossip?.history() ?? []);
    expect(historyEntries.filter(({ change }) => change === 'died')).toEqual([]);
  },
);

test.each([
  { wiped: ['top', 'low'], kept: 'deep' },
  { wiped: ['low', 'deep'], kept: 'top' },
])('when $wiped lose their state, $kept receives their new metadata', ({ wiped, kept }) => {
  const cluster = stacked(1);
  const lost = cluster.members.filter(({ zone }) => wiped.includes(zone));
  const others = cluster.members.filter(({ zone }) => zone === kept);
  for (let round = 0; round < 6; round++) {
    cluster.run(MINUTE_MS / 6);
    for (const member of lost) member.change();
  }
  cluster.run(MINUTE_MS);
  for (const member of lost) member.crash();
  for (const member of lost) member.start(false);
  cluster.run(2 * MINUTE_MS);
  const cards = lost.flatMap(({ gossip }) => gossip?.self.metadata ?? []);
  for (const metadata of cards.filter((one) => tree.sees(kept, one))) {
    const views = others.map(({ gossip }) => gossip?.find(metadata.id));
    expect(views).toMatchObject(others.map(() => ({ state: 'alive', metadata })));
  }
});

test('a relay reports whether the relays of its parent zone respond', { timeout: 60_000 }, () => {
  const cluster = stacked(1);
  const of = (name: string) => cluster.members.filter(({ zone }) => zone === name);
  const reaches = () => new Set(of('low').flatMap(({ gossip }) => gossip?.reaches('top') ?? []));
  cluster.run(MINUTE_MS);
  expect(reaches()).toEqual(new Set([true]));
  for (const member of of('top')) member.crash();
  cluster.run(MINUTE_MS);
  expect(reaches()).toEqual(new Set([false]));
  for (const member of of('top')) member.start(true);
  cluster.run(MINUTE_MS);
  expect(reaches()).toEqual(new Set([true]));
});
