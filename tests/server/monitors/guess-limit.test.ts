import { expect, test } from 'vitest';
import { GuessLimit } from '@/server/monitors/guess-limit';

test('guesses are limited per address and minute, and jobs are not', () => {
  let nowMs = 0;
  const limit = new GuessLimit({ nowMs: () => nowMs });
  for (let at = 0; at < 100; at++) {
    expect(limit.admit('a', 'removed')).toBe(true);
    expect(limit.admit('a', `job-${at}`)).toBe(true);
    limit.accept('a', `job-${at}`);
  }
  const guesses = Array.from({ length: 100 }, (_, at) => limit.admit('a', `guess-${at}`));
  expect(guesses.filter(Boolean)).toHaveLength(19);
  expect(limit.admit('a', 'job-7')).toBe(true);
  expect(limit.admit('b', 'guess-50')).toBe(true);
  nowMs = 60_000;
  expect(limit.admit('a', 'guess-50')).toBe(true);
});
