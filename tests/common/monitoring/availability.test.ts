import { expect, test } from 'vitest';
import { seededRandom } from '@/common/base/random';
import { availabilityOf, availablePercent, percentText } from '@/common/monitoring/availability';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const NOW = 1_000 * DAY;

test('planned maintenance and unobserved time are excluded', () => {
  const [day] = availabilityOf(
    {
      node: [
        { fromMs: NOW - 20 * HOUR, state: 'live' },
        { fromMs: NOW - 10 * HOUR, state: 'stale' },
        { fromMs: NOW - 7 * HOUR, state: 'live' },
        { fromMs: NOW - 2 * HOUR, state: 'unwatched' },
        { fromMs: NOW - HOUR, state: 'live' },
      ],
      maintenance: [
        { startMs: NOW - 9 * HOUR, endMs: NOW - 7 * HOUR },
        { startMs: NOW - 8 * HOUR, endMs: NOW - 6 * HOUR },
      ],
    },
    NOW,
  );
  const hours = { upMs: 15 * HOUR, downMs: HOUR, maintenanceMs: 3 * HOUR, unknownMs: 5 * HOUR };
  expect(day).toEqual({ days: 1, ...hours });
});

test('a check is excluded while its node is down, and a warning is not an outage', () => {
  const node = [
    { fromMs: NOW - 24 * HOUR, state: 'live' },
    { fromMs: NOW - 4 * HOUR, state: 'down' },
  ] as const;
  const check = [
    { fromMs: NOW - 24 * HOUR, state: 'warning' },
    { fromMs: NOW - 6 * HOUR, state: 'critical' },
  ] as const;
  const [day] = availabilityOf({ node, check, maintenance: [] }, NOW);
  expect(day).toMatchObject({ upMs: 18 * HOUR, downMs: 2 * HOUR, unknownMs: 4 * HOUR });
});

test.each([1, 2, 3])('matches an hour-by-hour reference count (seed %i)', (seed) => {
  const random = seededRandom(seed);
  const upTo = (limit: number) => Math.floor(random.next() * limit);
  const hours = 95 * 24;
  const states = ['live', 'stale', 'left'] as const;
  const node = Array.from({ length: 60 }, () => {
    return { fromMs: NOW - upTo(hours) * HOUR, state: states[upTo(3)] ?? 'live' };
  }).sort((one, other) => one.fromMs - other.fromMs);
  const maintenance = Array.from({ length: 20 }, () => {
    const startMs = NOW - upTo(hours) * HOUR;
    return { startMs, endMs: startMs + upTo(50) * HOUR };
  });
  const [, , , whole] = availabilityOf({ node, maintenance }, NOW);
  const spent = { maintenance: 0, live: 0, stale: 0, left: 0 };
  for (let atMs = NOW - 90 * DAY; atMs < NOW; atMs += HOUR) {
    const isWork = maintenance.some(({ startMs, endMs }) => startMs <= atMs && atMs < endMs);
    const state = node.findLast(({ fromMs }) => fromMs <= atMs)?.state ?? 'left';
    spent[isWork ? 'maintenance' : state] += HOUR;
  }
  const { live: upMs, stale: downMs, maintenance: maintenanceMs, left: unknownMs } = spent;
  expect(whole).toEqual({ days: 90, upMs, downMs, maintenanceMs, unknownMs });
});

test('a brief outage is never rounded away', () => {
  expect(percentText(availablePercent({ upMs: 90 * DAY - 1, downMs: 1 }) ?? 0)).toBe('99.999 %');
  expect(availablePercent({ upMs: 0, downMs: 0 })).toBeNull();
});
