import { expect, test } from 'vitest';
import { LAN } from '@/agent/cluster/gossip/config';
import { tellScaleStory } from './scale-story';
import { failureText, tellStory } from './story';
import { SMALL } from './support/schedule';

const SEEDS = 200;
const AT_ONCE = 50;

test.each(Array.from({ length: SEEDS / AT_ONCE }, (_, index) => 1 + index * AT_ONCE))(
  'a small cluster converges within a minute after random faults (seeds from %i)',
  {
    timeout: 120_000,
  },
  (first) => {
    for (let seed = first; seed < first + AT_ONCE; seed++) {
      const story = tellStory(seed, SMALL);
      if (story.breaches.length > 0) expect.fail(failureText(story));
    }
  },
);

test('a cluster converges with real keys and encoded messages', { timeout: 120_000 }, () => {
  for (let seed = 1; seed <= 4; seed++) {
    const story = tellStory(seed, SMALL, true);
    if (story.breaches.length > 0) expect.fail(failureText(story));
  }
});

test('retries prevent most false suspicions under packet loss', {
  timeout: 60_000,
}, () => {
  const suspicions = (helperRounds: number) => {
    const config = { ...LAN, helperRounds };
    return tellScaleStory(1, { members: 60, crashes: 1, lossRate: 0.2, config }).falseSuspicions;
  };
  expect(suspicions(LAN.helperRounds) * 10).toBeLessThan(suspicions(1));
});

test('a seed always produces the same run', () => {
  for (const seed of [3, 14, 159]) {
    expect(tellStory(seed, SMALL).hash).toBe(tellStory(seed, SMALL).hash);
  }
});
