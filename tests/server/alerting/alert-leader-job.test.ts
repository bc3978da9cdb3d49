import { expect, test } from 'vitest';
import { AlertLeaderJob, type AlertLeaderJobDeps } from '@/server/alerting/alert-leader-job';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';

test.each([
  [3_000, 3_000],
  [16_000, 10_000],
  [60_000, 10_000],
  [600_000, 10_000],
  [86_400_000, 10_000],
])('after an evaluation that took %d ms, the next starts in %d ms', async (stallMs, pauseMs) => {
  const clock = new FakeClock();
  const queriedMs: number[] = [];
  async function query(): Promise<never> {
    queriedMs.push(clock.nowMs());
    await new Promise<void>((resolve) => clock.after(queriedMs.length > 1 ? 0 : stallMs, resolve));
    throw new Error('the database stalled');
  }
  const job = new AlertLeaderJob({
    clock,
    log: new QuietLog(),
    database: { query },
    claim: { isHeld: true },
    bus: { follow: () => [] },
  } as unknown as AlertLeaderJobDeps);
  job.start();
  await clock.advance(stallMs + pauseMs + 100);
  await job.stop();
  expect(queriedMs.map((ms) => ms - queriedMs[0])).toEqual([0, stallMs + pauseMs]);
});
