import { expect, test } from 'vitest';
import { factsOf, type Member, SmallZone } from './support/small-zone';

const MINUTE_MS = 60_000;

async function zoneOfFive() {
  const zone = new SmallZone();
  const members: Member[] = [];
  for (const name of ['a', 'b', 'c', 'd', 'e']) {
    const [seed] = members;
    members.push(await zone.add(name, seed === undefined ? {} : { seed }));
  }
  await zone.clock.advance(5_000);
  return { zone, members: members as [Member, Member, Member, Member, Member] };
}

/**
 * Applies `meanwhile` to a while d and e are partitioned and consider it dead.
 * @returns d and e, afterwards
 */
async function afterCut(meanwhile: (a: Member, zone: SmallZone) => Promise<void>) {
  const { zone, members } = await zoneOfFive();
  const beyond = members.slice(3);
  const isBeyond = (address: string) => beyond.some((one) => one.address === address);
  let isCut = true;
  zone.passes = (from, to) => !isCut || isBeyond(from) === isBeyond(to);
  await zone.clock.advance(2 * MINUTE_MS);
  await meanwhile(members[0], zone);
  await zone.clock.advance(5 * MINUTE_MS);
  expect(zone.opinions(beyond, 'a')).toEqual(['dead', 'dead']);
  isCut = false;
  await zone.clock.advance(10 * MINUTE_MS);
  expect(zone.opinions(beyond, 'b')).toEqual(['alive', 'alive']);
  return { zone, beyond };
}

test('a member that changed and died during a partition stays dead afterwards', async () => {
  const { beyond } = await afterCut(async (a, zone) => {
    a.gossip.setFacts({ ...factsOf('a', a.address), groups: ['web'] });
    await zone.clock.advance(10_000);
    zone.kill(a);
  });
  const changes = beyond.flatMap(({ gossip }) => gossip.history());
  expect(changes.filter(({ name, change }) => name === 'a' && change === 'returned')).toEqual([]);
});

test('a member that left during a partition changes from dead to left afterwards', async () => {
  const { zone, beyond } = await afterCut(async (a) => a.gossip.leave(() => {}));
  expect(zone.opinions(beyond, 'a')).toEqual(['left', 'left']);
});

test('an unknown member that left causes no list difference', async () => {
  const { zone, members } = await zoneOfFive();
  members[0].gossip.leave(() => {});
  await zone.clock.advance(MINUTE_MS);
  await zone.add('f', { seed: members[1] });
  await zone.clock.advance(MINUTE_MS);
  zone.requests.length = 0;
  await zone.clock.advance(10 * MINUTE_MS);
  expect(new Set(zone.requests.map(({ request }) => request.kind))).toEqual(new Set(['compare']));
});

test('a run that reuses the previous incarnation is informed and increments it', async () => {
  const { zone, members } = await zoneOfFive();
  const [a, b] = members;
  a.gossip.stop();
  const { incarnation } = a.gossip.self.metadata;
  const snapshot = a.store.snapshot && { ...a.store.snapshot, incarnation: incarnation - 1 };
  const again = await zone.add('a', { snapshot });
  await zone.clock.advance(5_000);
  expect(again.gossip.self.metadata.incarnation).toBe(incarnation + 1);
  expect(b.gossip.find('a')?.metadata).toEqual(again.gossip.self.metadata);
});

test('list exchange tries another peer if the first does not respond', async () => {
  const { zone, members } = await zoneOfFive();
  const [asker, ...others] = members;
  const shut = others.slice(1).map(({ address }) => address);
  zone.streamsPass = (from, to) => from !== asker.address || !shut.includes(to);
  zone.requests.length = 0;
  await zone.clock.advance(20 * MINUTE_MS);
  const compared = zone.requests.filter(({ from, to, request }) => {
    return from === asker.address && !shut.includes(to) && request.kind === 'compare';
  });
  // Sixty are due; without retries, one in four would reach the responsive member.
  expect(compared.length).toBeGreaterThan(30);
});
