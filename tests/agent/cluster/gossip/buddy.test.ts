import { expect, test } from 'vitest';
import { SmallZone } from './support/small-zone';
import { accusedNews } from './support/test-broadcasts';

/** Probes far apart, no witnesses, no lists compared: what gossip lost is told by a ping or not at all. */
const SLOW = { probeIntervalMs: 30_000, witnessesExpected: 0, exchangeIntervalMs: 3_600_000 };

/** `judge` suspects `b`, and all its gossip of that was lost; returns once it has pinged `b` again. */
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
  // Just after a probe, so that none falls into the cut.
  await nextPing();
  const accusation = accusedNews('a', 'b', 'no-answer', suspect.gossip.self.card.incarnation);
  zone.passes = () => false;
  zone.inject(judge, { kind: 'news', news: [accusation] });
  await zone.clock.advance(5_000);
  // A suspect that speaks first is told in the answer: of the judge it hears nothing but pings.
  zone.streamsPass = () => false;
  zone.passes = (from, to) =>
    from !== judge.address || to !== suspect.address || zone.packets.at(-1)?.packet.kind === 'ping';
  expect(judge.gossip.find('b')?.state).toBe('suspect');
  expect(suspect.gossip.counters.refuted).toBe(0);
  return { suspect, judge, accusation, ping: await nextPing() };
}

test('a suspect that missed the gossip learns of it from the next ping and refutes', async () => {
  const { suspect, judge, accusation, ping } = await pingedSuspect(true);
  expect(ping?.news).toEqual([accusation]);
  expect(suspect.gossip.counters.refuted).toBe(1);
  expect(judge.gossip.find('b')?.state).toBe('alive');
});

test('without the buddy system it answers that ping, learns nothing and stays suspect', async () => {
  const { suspect, judge, ping } = await pingedSuspect(false);
  expect(ping?.news).toEqual([]);
  expect(suspect.gossip.counters.refuted).toBe(0);
  expect(judge.gossip.find('b')?.state).toBe('suspect');
});
