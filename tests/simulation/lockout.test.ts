// Covers: agent/compliance/applying/lockout, server/packs/rollouts
import { expect, test } from 'vitest';
import { TEST_SEED } from '../support/seed';
import { LockoutStory } from './lockout/lockout-story';

const ROUNDS = Number(process.env.OPSBRO_TEST_ROUNDS ?? 3);

test(
  'no host stays locked out, and no status lacks its confirmation, under cuts, crashes and outages',
  async () => {
    const seen = new Set<string>();
    for (let seed = TEST_SEED; seed < TEST_SEED + ROUNDS; seed++) {
      const story = new LockoutStory(seed);
      await story.play();
      expect(story.violations, `Seed ${seed}:\n${story.trace.join('\n')}`).toEqual([]);
      for (const situation of story.seen) seen.add(situation);
    }
    if (ROUNDS < 3) return;
    expect([...seen]).toEqual(
      expect.arrayContaining([
        ...['undo', 'outage', 'crash', 'reboot while locked out', 'good done', 'cut undone'],
        ...['rollback unconfirmed', 'rollback confirmed'],
      ]),
    );
  },
  ROUNDS * 300_000,
);
