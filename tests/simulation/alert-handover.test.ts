import { expect, test } from 'vitest';
import { TEST_SEED } from '../support/seed';
import { playHandoverStory } from './alerting/handover-story';

/** A failure prints its story. `OPSBRO_TEST_ROUNDS` also runs the seeds after `OPSBRO_TEST_SEED`. */
const rounds = Number(process.env.OPSBRO_TEST_ROUNDS ?? 6);

test.each(Array.from({ length: rounds }, (_, index) => TEST_SEED + index))(
  'story %i: crashes and handovers neither repeat, close nor lose an alert',
  async (seed) => expect((await playHandoverStory(seed)).join('\n')).toBe(''),
);
