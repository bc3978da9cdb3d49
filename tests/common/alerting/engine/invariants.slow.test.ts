import * as fc from 'fast-check';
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
/** Detects a hang. A scenario takes about 15 ms, or ten times that on a busy host. */
const timeout = 60_000 + STORIES * 400;

const examples = KNOWN_STORIES.map((told): [Story] => [told]);

const RULES: readonly (readonly [Rule, string])[] = [
  ['a', 'no recovery is sent for a problem that was not notified'],
  ['b', 'each notified problem has exactly one resolution'],
  ['c', 'open problems are notified to all routed channels once suppression ends'],
  ['d', 'the recovery of a whole notified incident is sent during a silence'],
  ['e', 'nothing is notified twice, across restarts or under another name'],
  ['f', 'a silence applies on its days and hours, also across DST changes'],
  ['g', 'problems behind a down or just recovered node or relay are inhibited'],
  ['h', 'only a rise to critical is notified between the start and end of flapping'],
  ['ack', 'an acknowledged incident gets weekly reminders, but no escalation or worsening update'],
  ['taken', 'acknowledgements stay in sync with channels that support them'],
  ['needs', 'problems explained by a role dependency are inhibited'],
  ['hours', 'no problem is notified outside route hours'],
  ['id', 'message IDs are unique, since receivers deduplicate by ID'],
  ['cap', 'only digests exceed an hourly limit, and only new problems bring one forward'],
  ['digest', 'an hourly limit delays a new problem by five minutes at most, until the stated time'],
  ['measured', 'a recovery follows only an OK result, never a removal or an unknown'],
  ['setup', 'what never worked notifies only channels that ask for unknown results'],
  ['end', 'after full recovery, all incidents are final and nothing is pending'],
];

describe(`alerting invariants (seed ${seed})`, () => {
  const broken = new Set<Rule>();
  // Each scenario runs once for all invariants.
  beforeAll(async () => {
    const watched = fc.property(story, (told) => {
      for (const { rule } of new PlayedStory(told).violations) broken.add(rule);
    });
    await fc.assert(watched, { seed, numRuns: STORIES, examples });
  }, timeout);

  test.each(RULES)('%s) %s', { timeout }, async (rule) => {
    if (broken.has(rule)) await showLeast(rule);
    expect(broken).not.toContain(rule);
  });
});

/** Fails with the shortest scenario that violates the invariant. */
async function showLeast(wanted: Rule): Promise<void> {
  const kept = fc.property(story, (told) => {
    const { violations, log } = new PlayedStory(told);
    const found = violations.filter(({ rule }) => rule === wanted).map(({ text }) => text);
    expect({ found, log: found.length === 0 ? [] : log }).toEqual({ found: [], log: [] });
  });
  await fc.assert(kept, { seed, numRuns: STORIES, examples });
}
