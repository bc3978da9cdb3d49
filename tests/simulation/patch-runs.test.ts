import { expect, test } from 'vitest';
import { TEST_SEED } from '../support/seed';
import { playPatchStory } from './patching/patch-story';

const ROUNDS = Number(process.env.OPSBRO_TEST_ROUNDS ?? 300);

test(
  'patch runs keep their invariants under failures, cancels, pauses, restarts and lost messages',
  async () => {
    const seen = new Set<string>();
    for (let seed = TEST_SEED; seed < TEST_SEED + ROUNDS; seed++) {
      const outcome = await playPatchStory(seed);
      expect([...outcome.violations], `Seed ${seed}:\n${outcome.trace.join('\n')}`).toEqual([]);
      for (const situation of outcome.seen) seen.add(situation);
    }
    if (ROUNDS < 300) return;
    expect([...seen]).toEqual(
      expect.arrayContaining([
        ...['install', 'restart', 'reboot', 'complete', 'done incomplete', 'cancelled incomplete'],
        ...['checking-roles verified', 'verifying needed', 'failed needed', 'failed verified'],
      ]),
    );
  },
  400_000 + ROUNDS * 100,
);
