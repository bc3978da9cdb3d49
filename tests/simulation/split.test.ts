import { expect, test } from 'vitest';
import { splitFailure, tellSplitStory } from './split-story';

const SEEDS = 12;
const OPTIONS = { members: 9, apartMsMax: 300_000 };

test('a split cluster merges within a minute, without its departed members', {
  timeout: 120_000,
}, () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const story = tellSplitStory(seed, OPTIONS);
    if (story.breaches.length > 0) expect.fail(splitFailure(story));
  }
});
