import { expect, test } from 'vitest';
import { rotationFailure, tellRotationStory } from './rotation-story';

const SEEDS = 2;
const OPTIONS = { members: 20, lossRate: 0.3, durationMs: 300_000, isRotating: true };

test.each([
  { where: 'everywhere', uplinkLossRate: 0.3, changesMin: 5 },
  // Thirty are due; the last may still be waiting for a killed member.
  { where: 'among its members, every ten seconds', uplinkLossRate: 0, changesMin: 27 },
])(
  'repeated key rotation under loss $where loses no members',
  { timeout: 120_000 },
  ({ uplinkLossRate, changesMin }) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const story = tellRotationStory(seed, { ...OPTIONS, uplinkLossRate });
      if (story.breaches.length > 0) expect.fail(rotationFailure(story));
      expect(story.changes).toBeGreaterThanOrEqual(changesMin);
      // Members that missed two rotations and rejoined through the server.
      expect(story.backMs.length).toBeGreaterThan(2);
    }
  },
);
