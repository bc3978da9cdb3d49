import fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { TEST_SEED } from '../../../support/seed';
import { KNOWN_STORIES } from './known-stories';
import type { Rule } from './notified-log';
import { PlayedStory } from './played-story';
import { type Story, story } from './story';

/**
 * A failure prints its seed. `OPSBRO_TEST_SEED` replays it; `OPSBRO_TEST_ROUNDS` runs more
 * scenarios.
 */
const seed = TEST_SEED;
const STORIES = Number(process.env.OPSBRO_TEST_ROUNDS ?? 660);
/** A scenario takes about 4 ms, or ten times that on a busy host. */
const timeout = 20_000 + STORIES * 40;

const examples = KNOWN_STORIES.map((told): [Story] => [told]);

const RULES: readonly (readonly [Rule, string])[] = [
  ['a', 'nobody hears of the end of a problem that they were not told of'],
  ['b', 'each problem that was told has one end, and only one'],
  ['c', 'what is wrong when nothing holds it back any more is told to all who should know'],
  ['d', 'a told problem that ends during a silence is told to have ended'],
  ['e', 'nothing is told twice, however often the engine ends and starts, or under another name'],
  ['f', 'a silence holds on its days and hours, also when the clocks change'],
  ['g', 'nobody is told of what only its node or relay hides, nor right after their return'],
  ['h', 'flapping starts and ends by turns'],
  [
    'ack',
    'what somebody has taken is reminded of once a week, not escalated, nor told to be worse',
  ],
  ['taken', 'where incidents can be taken, they are as here'],
  ['needs', 'nobody is told of what a role explains that its own one needs'],
  ['hours', 'nobody is told of trouble outside the hours of their routes'],
  ['id', 'no two messages have one id, which a receiver would take for a repetition'],
  ['cap', 'no channel is sent more messages an hour than it takes'],
  ['end', 'once all is well, all is settled and nothing is left to do'],
];

describe(`whatever happens (seed ${seed})`, () => {
  const broken = new Set<Rule>();
  // Each scenario runs once for all invariants.
  beforeAll(() => {
    const watched = fc.property(story, (told) => {
      for (const { rule } of new PlayedStory(told).violations) broken.add(rule);
    });
    fc.assert(watched, { seed, numRuns: STORIES, examples });
  }, timeout);

  test.each(RULES)('%s) %s', { timeout }, (rule) => {
    if (broken.has(rule)) showLeast(rule);
    expect(broken).not.toContain(rule);
  });
});

/** Fails with the shortest scenario that violates the invariant. */
function showLeast(wanted: Rule): void {
  const kept = fc.property(story, (told) => {
    const { violations, log } = new PlayedStory(told);
    const found = violations.filter(({ rule }) => rule === wanted).map(({ text }) => text);
    expect({ found, log: found.length === 0 ? [] : log }).toEqual({ found: [], log: [] });
  });
  fc.assert(kept, { seed, numRuns: STORIES, examples });
}
