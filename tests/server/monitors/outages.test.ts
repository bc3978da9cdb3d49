import { expect, test } from 'vitest';
import type { CheckState } from '@/common/base/check-state';
import type { CheckSpan } from '@/common/monitoring/check-span';
import { outagesOf } from '@/server/monitors/outages';

const CHECKED_MS = 100;

/** Each state lasts 10 ms. */
function spans(...states: CheckState[]): CheckSpan[] {
  return states.map((state, index) => ({ state, fromMs: index * 10 }));
}

test('an outage lasts until the target recovers or the monitor is paused', () => {
  const history = spans('critical', 'ok', 'critical', 'warning', 'critical', 'pending', 'critical');
  expect(outagesOf(history, [], CHECKED_MS)).toEqual([
    { startMs: 0, endMs: 10 },
    { startMs: 20, endMs: 30 },
    { startMs: 40, endMs: 50 },
    { startMs: 60, endMs: null },
  ]);
});

test.each(['unknown', 'stale'] as const)(
  'a period of %s neither ends nor splits an outage',
  (gap) => {
    const of = (...states: CheckState[]) => outagesOf(spans(...states), [], CHECKED_MS);
    expect(of('ok', 'critical', gap)).toEqual([{ startMs: 10, endMs: null }]);
    expect(of('ok', 'critical', gap, 'critical', 'ok')).toEqual([{ startMs: 10, endMs: 40 }]);
    expect(of('ok', 'critical', gap, 'ok')).toEqual([{ startMs: 10, endMs: 20 }]);
    expect(of('ok', gap, 'ok', gap)).toEqual([]);
  },
);

test('an outage is omitted only while maintenance covers all of it', () => {
  const maintenance = [{ startMs: 5, endMs: 25 }];
  expect(outagesOf(spans('ok', 'critical', 'ok'), maintenance, CHECKED_MS)).toEqual([]);
  expect(outagesOf(spans('ok', 'critical'), maintenance, 20)).toEqual([]);
  expect(outagesOf(spans('ok', 'critical'), maintenance, 30)).toEqual([
    { startMs: 10, endMs: null },
  ]);
});
