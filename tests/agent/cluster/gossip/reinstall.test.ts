import { expect, test } from 'vitest';
import { LAN } from '@/agent/cluster/gossip/config';
import { type Member, SmallZone } from './support/small-zone';
import { accusedNews } from './support/test-broadcasts';

/** Five members; the first was killed and is marked dead by the others. */
async function zoneWithDead() {
  const zone = new SmallZone();
  // Broadcasts are larger here than on the wire.
  zone.broadcastBytesMax = 2_400;
  const members: Member[] = [];
  for (const name of ['a', 'b', 'c', 'd', 'e']) {
    const [seed] = members;
    members.push(await zone.add(name, seed === undefined ? {} : { seed }));
  }
  const [dead, ...others] = members as [Member, Member, ...Member[]];
  dead.gossip.stop();
  zone.kill(dead);
  await zone.until(() => zone.opinions(others, 'a').every((state) => state === 'dead'), 20_000);
  zone.passes = () => true;
  zone.streamsPass = () => true;
  return { zone, dead, others };
}

test('a reinstalled agent converges with members that remember its dead predecessor', async () => {
  const { zone, dead, others } = await zoneWithDead();
  const again: Member[] = [];
  for (const { gossip, store } of others) {
    gossip.stop();
    again.push(await zone.add(gossip.self.metadata.name, { snapshot: store.snapshot }));
  }
  const [seed] = again as [Member];
  const fresh = await zone.add('f', { seed, address: dead.address });
  await zone.clock.advance(60_000);
  const [asked, sent] = [zone.requests.length, zone.packets.length];
  await zone.clock.advance(120_000);
  const told = zone.packets.slice(sent).filter(({ packet }) => packet.broadcasts.length > 0);
  expect(told).toEqual([]);
  // Five members exchange lists at the normal rate, plus up to 25% jitter, in at most two steps.
  const comparisons = (5 * 1.25 * 120_000) / LAN.exchangeIntervalMs;
  expect(zone.requests.length - asked).toBeLessThan(2 * comparisons);
  expect(zone.opinions([...again, fresh], 'f')).toEqual(Array(5).fill('alive'));
});

test('the last metadata of a dead member is sent with its suspicions', async () => {
  const { zone, others } = await zoneWithDead();
  const [seed] = others;
  const newcomer = await zone.add('f', { seed });
  const incarnation = seed.gossip.find('a')?.metadata.incarnation ?? 0;
  // An old suspicion is replayed in the newcomer's name, and the newcomer is corrected.
  const broadcasts = [accusedNews('c', 'a', 'no-answer', incarnation - 1)];
  zone.inject(seed, { kind: 'broadcasts', broadcasts }, newcomer.address);
  await zone.clock.advance(10);
  expect(newcomer.gossip.find('a')?.state).toBe('suspect');
  // An unconfirmed suspicion would take twelve seconds.
  await zone.until(() => newcomer.gossip.find('a')?.state === 'dead', 5_000);
});

test('name lookup returns the reinstalled host, not its predecessor', async () => {
  const { zone, others } = await zoneWithDead();
  const [seed] = others;
  const fresh = await zone.add('x', { seed, facts: { name: 'a', hostname: 'a.example.net' } });
  const { id } = fresh.gossip.self.metadata;
  expect(seed.gossip.find('a')).toMatchObject({ state: 'alive', metadata: { id } });
  expect(seed.gossip.find('a.example.net')?.metadata.id).toBe(id);
  await zone.add('y', { seed, facts: { name: 'a' } });
  expect(seed.gossip.find('a')).toBeUndefined();
});
