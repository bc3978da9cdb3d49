import { expect, test } from 'vitest';
import { RunSchedule } from '@/agent/platform/run-schedule';
import { atNextTick } from '@/agent/platform/shared-tick';
import { seededRandom } from '@/common/base/random';
import { FakeClock } from '@/tests/support/fake-clock';

test('polls that start at different times share one timer, and can be cancelled singly', async () => {
  const clock = new FakeClock();
  const calls: string[] = [];
  const poll = (name: string, periodMs: number) =>
    atNextTick(clock, periodMs, () => calls.push(`${name} ${clock.nowMs()}`));
  await clock.advance(8_100);
  poll('a', 2_000);
  await clock.advance(700);
  poll('b', 5_000);
  poll('c', 10_000)();
  poll('d', 60_000)();
  expect(clock.pendingTimers).toBe(1);
  await clock.advance(60_000);
  expect(calls).toEqual(['a 10000', 'b 10000']);
});

test('a timer that fires early does not repeat its tick', async () => {
  const inner = new FakeClock();
  const clock = {
    nowMs: () => inner.nowMs(),
    wallMs: () => inner.wallMs(),
    after: (delayMs: number, callback: () => void) => inner.after(delayMs - 1, callback),
  };
  let polls = 0;
  const poll = (): void => {
    polls += 1;
    if (polls < 100) atNextTick(clock, 2_000, poll);
  };
  atNextTick(clock, 2_000, poll);
  await inner.advance(20_000);
  expect(polls).toBe(10);
});

test.each([1_000, 3_000, 10_000, 15_000, 60_000])(
  'aligning a job of %i ms never delays it beyond its jitter',
  async (intervalMs) => {
    const clock = new FakeClock();
    const times: number[] = [];
    const run = () => void times.push(clock.nowMs());
    const schedule = new RunSchedule({ clock, random: seededRandom(1), run });
    schedule.replace([{ id: 'job', intervalMs, collectors: new Set(), mark: '' }]);
    await clock.advance(50 * intervalMs);
    const gapsMs = times.slice(1).map((atMs, at) => atMs - times[at]);
    expect(Math.max(...gapsMs)).toBeLessThanOrEqual(1.05 * intervalMs);
    expect(Math.min(...gapsMs)).toBeGreaterThanOrEqual(0.8 * intervalMs);
  },
);

test('a job waits a quarter of its interval for a slow collector, whatever the phase', async () => {
  const clock = new FakeClock();
  const times: number[] = [];
  const run = () => void times.push(clock.nowMs());
  const schedule = new RunSchedule({ clock, random: seededRandom(1), run });
  schedule.replace([{ id: 'job', intervalMs: 10_000, collectors: new Set(['slow']), mark: '' }]);
  for (const delayMs of [1_500, 12_400, 12_400]) {
    await clock.advance(delayMs);
    schedule.collectorRan('slow');
  }
  await clock.advance(100);
  expect(times).toEqual([1_550, 13_950, 26_350]);
});
