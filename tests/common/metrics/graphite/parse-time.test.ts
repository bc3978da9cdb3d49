import { expect, test } from 'vitest';
import { parseOffset, parseTime } from '@/common/metrics/graphite/parse-time';

const NOW = Date.UTC(2026, 11, 24, 18, 30) / 1_000;

test.each([
  ['now', NOW],
  ['-1h', NOW - 3_600],
  ['-5min', NOW - 300],
  ['now-1d', NOW - 86_400],
  ['-1mon', NOW - 30 * 86_400],
  ['-1h30min', NOW - 5_400],
  ['+10s', NOW + 10],
  ['1767225600', 1_767_225_600],
  ['20260101', Date.UTC(2026, 0, 1) / 1_000],
  ['09:05_20260101', Date.UTC(2026, 0, 1, 9, 5) / 1_000],
  ['1h', undefined],
  ['-1', undefined],
  ['-5m', undefined],
  ['20260231', undefined],
  ['tomorrow', undefined],
  ['', undefined],
])('%s is %s', (text, seconds) => {
  expect(parseTime(text, NOW)).toBe(seconds);
});

test('durations accept unit prefixes, except the ambiguous m', () => {
  expect(['90s', '5minutes', '2w', '-1y', '5m', 'h', '1h '].map(parseOffset)).toEqual([
    90,
    300,
    1_209_600,
    -31_536_000,
    undefined,
    undefined,
    undefined,
  ]);
});
