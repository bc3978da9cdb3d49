import { expect, test } from 'vitest';
import { type Member, SmallZone } from './support/small-zone';
import { accusedNews } from './support/test-broadcasts';

/** No member dies during a test, and there are no unscheduled probes. */
const PATIENT = { suspicionFactor: 1_000, witnessesExpected: 0 };

async function zoneOfFive(awarenessMax = 8) {
  const zone = new SmallZone();
  const config = { ...PATIENT, awarenessMax };
  const watched = await zone.add('a', { config });
  const others: Member[] = [];
  for (const name of 'bcde') others.push(await zone.add(name, { config, seed: watched }));
  await zone.clock.advance(10_000);
  const probesIn = async (seconds: number) => {
    const before = watched.gossip.counters.probes;
    await zone.clock.advance(seconds * 1_000);
    return watched.gossip.counters.probes - before;
  };
  const cutOff = ({ address }: Member) => {
    zone.passes = (from, to) => from !== address && to !== address;
  };
  return { zone, watched, others, probesIn, cutOff };
}

test('a member probes less often while indirect probers are also unresponsive', async () => {
  const { zone, watched, probesIn, cutOff } = await zoneOfFive();
  expect(await probesIn(45)).toBe(45);
  cutOff(watched);
  await probesIn(45);
  expect(await probesIn(45)).toBe(5);
  zone.passes = () => true;
  await probesIn(90);
  expect(await probesIn(45)).toBe(45);
});

test('without local health the probe rate is unchanged', async () => {
  const { watched, probesIn, cutOff } = await zoneOfFive(0);
  cutOff(watched);
  await probesIn(45);
  expect(await probesIn(45)).toBeGreaterThanOrEqual(40);
});

test('nacks from indirect probers keep the probe rate unchanged', async () => {
  const { others, probesIn, cutOff } = await zoneOfFive();
  cutOff(others[0] as Member);
  await probesIn(45);
  expect(await probesIn(45)).toBeGreaterThanOrEqual(40);
});

test('a member that must refute skips a probe', async () => {
  const { zone, watched, probesIn } = await zoneOfFive();
  expect(await probesIn(10)).toBe(10);
  const broadcasts = [accusedNews('b', 'a', 'no-answer', watched.gossip.self.metadata.incarnation)];
  zone.inject(watched, { kind: 'broadcasts', broadcasts });
  expect(await probesIn(10)).toBe(9);
});

test.each([
  ['accuses nobody whose answer it has not read yet', 2_000, false],
  ['for ever still suspects others', 600_000, true],
])('a member that lags %s', async (_, behindMs, isAccusing) => {
  const { zone, watched } = await zoneOfFive();
  zone.streamsPass = () => false;
  zone.behindMs.set(watched.address, behindMs);
  await zone.clock.advance(20_000);
  expect(watched.gossip.counters.probesFailed > 0).toBe(isAccusing);
});
