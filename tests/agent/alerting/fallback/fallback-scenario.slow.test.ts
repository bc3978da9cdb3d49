import { expect, test } from 'vitest';
import { playAwayStory } from './fallback-scenario';

/** A failure says the seed; `OPSBRO_TEST_SEED` plays it again, `OPSBRO_TEST_ROUNDS` plays those after it too. */
const seed = Number(process.env.OPSBRO_TEST_SEED ?? 1);
const rounds = Number(process.env.OPSBRO_TEST_ROUNDS ?? 1);
/**
 * What broke a promise once. 33: a member comes back with what it knew before an incident went on in an
 * older one. 1034: a node dies again before anybody could be told that it had been back. 1049: an end is
 * told long after it was so, and a member comes back that knows neither. 2064: it was forgotten, and an old
 * word of the server was not. 2099: a node is in two incidents, of one of which the end is owed.
 */
const KNOWN = [33, 1034, 1049, 2064, 2099];

test.each([...KNOWN, ...Array.from({ length: rounds }, (_, index) => seed + index)])(
  'scenario %i: each problem and each recovery is notified once',
  async (each) => expect(await playAwayStory(each)).toEqual([]),
  600_000,
);
