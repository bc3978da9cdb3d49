import { expect, test } from 'vitest';
import { playAwayStory } from './fallback-scenario';

/**
 * A failure prints its seed. `OPSBRO_TEST_SEED` replays it; `OPSBRO_TEST_ROUNDS` also runs the
 * following seeds.
 */
const seed = Number(process.env.OPSBRO_TEST_SEED ?? 1);
const rounds = Number(process.env.OPSBRO_TEST_ROUNDS ?? 1);
/**
 * Regression seeds.
 * 33: a member returns with state from before an incident was merged into an older one.
 * 1034: a node dies again before its recovery is notified.
 * 1049: a recovery is notified late, and a member returns that knows of neither.
 * 2064: it has been forgotten, but an old server update has not.
 * 2099: a node is in two incidents, one with a pending recovery notification.
 */
const KNOWN = [33, 1034, 1049, 2064, 2099];

test.each([...KNOWN, ...Array.from({ length: rounds }, (_, index) => seed + index)])(
  'scenario %i: each problem and each recovery is notified once',
  async (each) => expect(await playAwayStory(each)).toEqual([]),
  600_000,
);
