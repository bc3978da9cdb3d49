import { expect, test } from 'vitest';
import { type Member, SmallZone } from './support/small-zone';

const PLACES = [
  { name: 'top', parent: null },
  { name: 'low', parent: 'top' },
];

/** Two relays in the parent zone, and the named members in a subzone. */
async function stacked(names: readonly string[]) {
  const zone = new SmallZone();
  const started = (name: string, of: string) => {
    const member = zone.create(name, { facts: { zone: of, isRelay: true }, places: PLACES });
    member.gossip.start();
    return member;
  };
  const above = ['t', 'u'].map((name) => started(name, 'top')) as [Member, Member];
  const below = names.map((name) => started(name, 'low'));
  const [{ address }] = above;
  for (const { gossip } of [...above, ...below]) gossip.setSeeds([address]);
  const isKnown = (name: string) => zone.opinions(above, name).every((state) => state === 'alive');
  await zone.until(() => names.every(isKnown), 60_000);
  return { zone, above, below };
}

test('the parent zone learns when the only agent of a subzone leaves', async () => {
  const { zone, above, below } = await stacked(['l']);
  below[0]?.gossip.leave(() => {});
  await zone.until(() => zone.opinions(above, 'l').every((state) => state === 'left'), 2_000);
});

test('the parent zone detects the loss and return of a whole subzone', async () => {
  const { zone, above, below } = await stacked(['l', 'm']);
  const states = () => ['l', 'm'].flatMap((name) => zone.opinions(above, name));
  const { passes, streamsPass } = zone;
  for (const member of below) zone.kill(member);
  await zone.clock.advance(60_000);
  expect(states()).toEqual(Array(4).fill('alive'));
  await zone.until(() => states().every((state) => state === 'dead'), 120_000);
  const [died] = above[0].gossip.history().filter(({ change }) => change === 'died');
  expect(died?.detail).toBe('alive → dead: no zone relay is reachable');

  Object.assign(zone, { passes, streamsPass });
  for (const { gossip } of below) gossip.stop();
  for (const { gossip, store } of below) {
    const { name, isRelay, zone: of } = gossip.self.metadata;
    const facts = { isRelay, zone: of };
    await zone.add(name, { snapshot: store.snapshot, facts, places: PLACES, seed: above[1] });
  }
  await zone.until(() => states().every((state) => state === 'alive'), 60_000);
});

test('a relay cut off from a subzone does not mark it dead while another relay reaches it', async () => {
  const { zone, above, below } = await stacked(['l', 'm']);
  const [cut] = above;
  const isCut = (from: string, to: string) =>
    [from, to].includes(cut.address) && below.some(({ address }) => [from, to].includes(address));
  zone.passes = (from, to) => !isCut(from, to);
  await zone.clock.advance(900_000);
  expect(zone.opinions(above, 'l')).toEqual(['alive', 'alive']);
  const changes = above.flatMap(({ gossip }) => gossip.history()).map(({ change }) => change);
  expect(changes).not.toContain('died');
});

test('the parent zone keeps all members of a partitioned subzone whose halves mark each other dead', async () => {
  const names = ['l', 'm', 'n', 'o'];
  const { zone, above, below } = await stacked(names);
  const sideOf = (address: string) => below.findIndex((one) => one.address === address) >> 1;
  zone.passes = (from, to) => sideOf(from) + sideOf(to) !== 1;
  await zone.clock.advance(120_000);
  expect(zone.opinions(below, 'l')).toEqual(['alive', 'alive', 'dead', 'dead']);
  const told = () => above.flatMap(({ gossip }) => gossip.history());
  const before = told();
  await zone.clock.advance(600_000);
  expect(told()).toEqual(before);
  expect(names.flatMap((name) => zone.opinions(above, name))).toEqual(Array(8).fill('alive'));
});
