import { expect, test } from 'vitest';
import { FakeClock } from '../../support/fake-clock';
import { admin, startTestServer } from '../../support/test-server';

const HOUR = 3_600_000;
const SATURDAY = Date.UTC(2026, 0, 3);
const MONDAY = SATURDAY + 48 * HOUR;

test('extending a recurring weekend silence by an hour ends it an hour later', async () => {
  const clock = new FakeClock(SATURDAY + 12 * HOUR);
  await using server = await startTestServer({ clock });
  const { silences } = server.as(admin);
  const { id } = await silences.create({
    ...{ kind: 'silence', reason: 'nobody works', matcher: { checks: ['linux.disks'] } },
    ...{ startsMs: SATURDAY, durationMs: 24 * HOUR },
    recurrence: { rule: 'FREQ=WEEKLY;BYDAY=SA,SU', timeZone: 'UTC' },
  });
  const window = async () => (await silences.list()).find((one) => one.id === id)?.window;
  expect(await window()).toEqual({ startMs: SATURDAY, endMs: MONDAY });
  await silences.extend({ id, untilMs: MONDAY + HOUR });
  expect(await window()).toEqual({ startMs: SATURDAY, endMs: MONDAY + HOUR });
});
