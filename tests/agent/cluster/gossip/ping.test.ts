import { expect, test } from 'vitest';
import type { Pinged } from '@/agent/cluster/gossip/membership';
import { type Member, SmallZone } from './support/small-zone';

async function pair() {
  const zone = new SmallZone();
  const asker = await zone.add('a');
  return { zone, asker, asked: await zone.add('b', { seed: asker }) };
}

/** @returns the array that collects the results */
function ping(by: Member, of: Member, times = 1): Pinged[] {
  const answers: Pinged[] = [];
  for (let time = 0; time < times; time++) {
    by.gossip.ping(of.gossip.self.metadata.id, (answer) => answers.push(answer));
  }
  return answers;
}

test('a ping during a running probe shares its result', async () => {
  const { zone, asker, asked } = await pair();
  const answers = ping(asker, asked, 3);
  await zone.clock.advance(10);
  expect(answers).toEqual(Array(3).fill({ is: 'alive', roundTripMs: 2 }));
  zone.passes = () => false;
  const later = ping(asker, asked, 2);
  await zone.until(() => later.length > 0, 5_000);
  expect(later).toEqual(Array(2).fill({ is: 'silent', reason: 'no response' }));
});

test('an aborted probe resolves all waiters', async () => {
  const { zone, asker, asked } = await pair();
  zone.passes = () => false;
  const answers = ping(asker, asked);
  asker.gossip.stop();
  expect(answers).toMatchObject([{ is: 'unasked' }]);
});

test('a member of another zone is neither pinged nor reported as unresponsive', async () => {
  const zone = new SmallZone();
  const places = [
    { name: 'top', parent: null },
    { name: 'low', parent: 'top' },
  ];
  const above = await zone.add('t', { facts: { zone: 'top', isRelay: true }, places });
  const below = await zone.add('l', { facts: { zone: 'low', isRelay: true }, places, seed: above });
  await zone.until(() => above.gossip.find('l')?.state === 'alive', 60_000);
  expect(ping(above, below)).toEqual([
    { is: 'unasked', reason: 'reported by members of zone low' },
  ]);
});
