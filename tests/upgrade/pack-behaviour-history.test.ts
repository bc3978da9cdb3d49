// Covers: agent/compliance, common/compliance
// @module-tag root
import { describe, test } from 'vitest';
import { expectSameBehaviour } from './support/behaviour/compare-behaviour';
import { everyRuleType, releasedPacks } from './support/behaviour/released-packs';
import { NEWEST_RELEASE, RELEASES } from './support/paths';

// The rest of pack-behaviour.test.ts, which is too slow for the gate.
const PACKS = RELEASES.flatMap((release) => {
  const own = release === NEWEST_RELEASE ? [] : releasedPacks(release);
  return [everyRuleType(release), ...own].map((pack) => ({ release, ...pack }));
});

describe.concurrent('a pack changes the same files with the same commands', () => {
  test.for(PACKS)('as in release $release.number: $name', (pack) =>
    expectSameBehaviour(pack.release, pack),
  );
});
