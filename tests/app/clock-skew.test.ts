import { expect, test } from 'vitest';
import { clockSkewMs } from '@/app/_lib/clock-skew';

test('a slow response is not mistaken for clock skew', () => {
  expect(clockSkewMs(100_050, 100_000, 109_000)).toBe(0);
  expect(clockSkewMs(108_950, 100_000, 109_000)).toBe(0);
});

test('a server clock that is ahead or behind is measured, unless the skew is small', () => {
  expect(clockSkewMs(160_100, 100_000, 100_100)).toBe(60_000);
  expect(clockSkewMs(40_000, 100_000, 100_100)).toBe(-60_000);
  expect(clockSkewMs(101_000, 100_000, 100_100)).toBe(0);
});
