import { expect, test } from 'vitest';
import { failureText } from './story';
import { tellZoneStory } from './zone-story';

const SEEDS = 12;

test('nested zones converge to their permitted views within a minute after random faults', {
  timeout: 120_000,
}, () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const story = tellZoneStory(seed);
    if (story.breaches.length > 0) expect.fail(failureText(story));
  }
});

test.each([
  [457, 'the zone between never heard of a former relay'],
  [1681, 'whoever is left above was started since'],
  [2283, 'the verdict is of somebody unknown above'],
  [2613, 'the last card reached the zone below alone'],
  [3022, 'the zone between lost its memory'],
  [3031, 'the only one above lost its incarnation'],
  [4086, 'the last card reached the zone above alone'],
  [4814, 'each of two zones takes it for a member of the other'],
])('zones converge with seed %i, where %s', { timeout: 60_000 }, (seed) => {
  const story = tellZoneStory(seed);
  if (story.breaches.length > 0) expect.fail(failureText(story));
});

test('zones converge with real keys and encoded messages', { timeout: 120_000 }, () => {
  const story = tellZoneStory(2, true);
  if (story.breaches.length > 0) expect.fail(failureText(story));
});
