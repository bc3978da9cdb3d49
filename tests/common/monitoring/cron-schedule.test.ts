import { expect, test } from 'vitest';
import {
  type HeartbeatMonitor,
  monitorDefinition,
  nextHeartbeatMs,
} from '@/common/monitoring/monitor';

test.each([
  ['0 3 1-7 * */7', '04-04T03:00', '05-02T03:00'],
  ['0 3 */2 * mon', '04-05T03:00', '04-19T03:00'],
  ['0 3 */100,1-7 * MON', '04-05T03:00', '05-03T03:00'],
  ['0 3 1-31 * 1', '04-05T03:00', '04-06T03:00'],
  ['0 3 1,15 * 5', '02-26T03:00', '03-01T03:00'],
  ['0 3 */10 * *', '02-21T03:00', '03-01T03:00'],
  ['0 3 * * 5-7', '04-03T03:00', '04-04T03:00'],
  ['0 3 * * sun-sun', '04-04T03:00', '04-11T03:00'],
  ['0 3 * July Wednesday', '04-04T03:00', '07-07T03:00'],
  ['*/90 * * * *', '04-04T03:00', '04-04T04:00'],
  ['@midnight', '04-04T03:00', '04-05T00:00'],
  ['0 3 L * *', '04-04T03:00', '04-30T03:00'],
  ['30 2 * * *', '03-27T01:30', '03-28T01:00', 'Europe/Paris'],
  ['30 2 * * *', '03-28T01:00', '03-29T00:30', 'Europe/Paris'],
  ['15 */2 * * *', '03-27T23:15', '03-28T02:15', 'Europe/Paris'],
  ['30 2 * * *', '10-30T00:30', '10-31T00:30', 'Europe/Paris'],
  ['30 2 * * *', '10-31T01:10', '11-01T01:30', 'Europe/Paris'],
  ['*/15 * * * *', '10-31T00:45', '10-31T01:00', 'Europe/Paris'],
  ['*/15 * * * *', '10-31T01:15', '10-31T01:30', 'Europe/Paris'],
])('%s after %s UTC runs at %s', (schedule, last, next, timezone = 'UTC') => {
  const monitor = monitorDefinition.parse({
    type: 'heartbeat',
    schedule,
    timezone,
  }) as HeartbeatMonitor;
  expect(new Date(nextHeartbeatMs(monitor, Date.parse(`2027-${last}Z`)))).toEqual(
    new Date(`2027-${next}Z`),
  );
});
