import { expect, test } from 'vitest';
import { SmallZone } from './support/small-zone';
import { accusedNews } from './support/test-broadcasts';

/** Rare probes, no confirmations and no list exchange: only a ping can deliver lost gossip. */
const SLOW = { probeIntervalMs: 30_000, witnessesExpected: 0, exchangeIntervalMs: 3_600_000 };

/** Makes `judge` suspect `b` and drops the gossip. Returns after its next ping of `b`. */
async function pingedSuspect(hasBuddy: boolean) {
  const zone = new SmallZone();
  const config = { ...SLOW, hasBuddy };
  const seed = await zone.add('a', { config });
  const suspect = await zone.add('b', { config, seed });
  const judge = await zone.add('c', { config, seed });
  await zone.clock.advance(5_000);
  const nextPing = async () => {
    const sent = zone.packets.length;
    const find = () =>
      zone.packets
        .slice(sent)
        .filter(({ from, to }) => from === judge.address && to === suspect.address)
        .find(({ packet }) => packet.kind === 'ping');
    await zone.until(() => find() !== undefined, 4 * SLOW.probeIntervalMs);
    await zone.clock.advance(1_000);
    return find()?.packet;
  };
  // Start just after a probe, so that none occurs during the partition.
  await nextPing();
  const report = accusedNews('a', 'b', 'no-answer', suspect.gossip.self.metadata.incarnation);
  zone.passes = () => false;
  zone.inject(judge, { kind: 'broadcasts', broadcasts: [report] });
  await zone.clock.advance(5_000);
  // A response would inform the suspect, so let it receive only pings from `judge`.
  zone.streamsPass = () => false;
  zone.passes = (from, to) =>
    from !== judge.address || to !== suspect.address || zone.packets.at(-1)?.packet.kind === 'ping';
  expect(judge.gossip.find('b')?.state).toBe('suspect');
  expect(suspect.gossip.counters.refuted).toBe(0);
  return { suspect, judge, report, ping: await nextPing() };
}

test('a suspect that missed the gossip learns of it from the next ping and refutes', async () => {
  const { suspect, judge, report, ping } = await pingedSuspect(true);
  expect(ping?.broadcasts).toEqual([report]);
  expect(suspect.gossip.counters.refuted).toBe(1);
  expect(judge.gossip.find('b')?.state).toBe('alive');
});

test('without the buddy system it answers that ping, learns nothing and stays suspect', async () => {
  const { suspect, judge, ping } = await pingedSuspect(false);
  expect(ping?.broadcasts).toEqual([]);
  expect(suspect.gossip.counters.refuted).toBe(0);
  expect(judge.gossip.find('b')?.state).toBe('suspect');
});
