import { expect, test } from 'vitest';
import { cronPeriod } from '@/agent/cli/cron-period';
import { HOUR_MS } from '@/common/base/duration';

test.each([
  ['30 2 * * *', '2026-06-10T02:30:00', 0, '2026-06-10T02:30'],
  ['30 2 * * *', '2026-06-10T02:29:59', 0, '2026-06-09T02:30'],
  ['30 2 * * *', '2026-03-29T03:00:01', 2, '2026-03-29T02:30'],
  ['30 2 * * *', '2026-10-25T02:30:01', 2, '2026-10-25T02:30'],
  ['30 2 * * *', '2026-10-25T02:30:01', 1, '2026-10-25T02:30'],
  ['@hourly', '2026-10-25T02:00:01', 2, '2026-10-25T00:00Z'],
  ['@hourly', '2026-10-25T02:00:01', 1, '2026-10-25T01:00Z'],
  ['*/7 * * * *', '2026-06-10T02:59:00', 0, '2026-06-10T02:56Z'],
  ['0 0 1 * mon', '2026-06-10T00:00:00', 0, '2026-06-08T00:00'],
  ['0 0 29 2 *', '2026-06-10T00:00:00', 0, '2024-02-29T00:00'],
])('%s at %s, UTC+%i, is in the period %s', (schedule, local, hours, period) => {
  const offsetMs = hours * HOUR_MS;
  expect(cronPeriod(schedule, Date.parse(`${local}Z`) - offsetMs, offsetMs)).toBe(period);
});
