import { expect, test } from 'vitest';
import { advanceRetentionTime, retentionTimeAt } from '@/common/base/retention-time';

const HOUR_MS = 3_600_000;
const YEAR = 365 * 24;

/** Each step moves the wall clock and then runs, in hours. Returns the hours that data has aged. */
function agedHours(steps: readonly (readonly number[])[]): number {
  let [time, wallMs] = [retentionTimeAt(0), 0];
  for (const [jump = 0, running = 0] of steps) {
    wallMs += jump * HOUR_MS;
    for (let hour = 0; hour < running; hour++) {
      wallMs += HOUR_MS;
      time = advanceRetentionTime(time, wallMs, HOUR_MS);
    }
  }
  return time.trustedMs / HOUR_MS;
}

// biome-ignore format: one case per line
test.each([
  ['a jump ages nothing for seven days', [[YEAR, 168]], 168],
  ['a long downtime counts after seven days', [[YEAR, 169]], YEAR + 169],
  ['a short downtime counts after its own length', [[5, 6]], 11],
  ['a corrected clock leaves no trace', [[YEAR, 100], [-YEAR, 1]], 101],
  ['a start in the past and its correction leave no trace', [[-50 * YEAR, 2], [50 * YEAR, 1]], 3],
  ['a second, larger jump gets its own seven days', [[YEAR, 160], [10 * YEAR, 160]], 320],
  ['a jump after a short downtime is not trusted with it', [[5, 5], [YEAR, 5]], 10],
])('%s', (_, steps, hours) => {
  expect(agedHours(steps)).toBe(hours);
});

test('retention keeps up on a host that runs for eight hours a day', () => {
  expect(agedHours(Array.from({ length: 365 }, () => [16, 8]))).toBeGreaterThan(YEAR - 30 * 24);
});
