import { expect, test } from 'vitest';
import { RunSchedule } from '@/agent/platform/run-schedule';
import { seededRandom } from '@/common/base/random';
import { bench, fake, good, MINUTE, SECOND } from '../collectors/runner-bench';

/** A collector's interval in seconds, and the durations of its runs in turn. */
type Timing = [seconds: number, ...durationsMs: number[]];

/** Of the collectors' grid, as a share of a minute. */
const PHASES = [0.05, 0.15, 0.25, 0.35, 0.45];

/** A job of 30 seconds that reads these collectors. */
function jobOn(timings: Record<string, Timing>, phase: number, settings = {}) {
  const collectors = Object.entries(timings).map(([name, [seconds, ...durationsMs]]) => {
    let count = 0;
    const collect = async () => {
      const durationMs = durationsMs[count++ % durationsMs.length];
      if (durationMs > 0) await new Promise<void>((resolve) => clock.after(durationMs, resolve));
      return good();
    };
    return fake(name, collect, { intervalMs: seconds * SECOND, timeoutMs: 15 * SECOND });
  });
  const collectedMs: number[] = [];
  const runsMs: number[] = [];
  const { clock, runner } = bench(collectors, {
    random: { ...seededRandom(1), next: () => phase },
    settings,
    onRun(name, timing) {
      if (name === 'main') collectedMs.push(clock.nowMs());
      schedule.collectorRan(name, timing);
    },
  });
  const run = () => void runsMs.push(clock.nowMs());
  const schedule = new RunSchedule({ clock, random: seededRandom(1), run });
  const names = new Set(Object.keys(timings));
  schedule.replace([{ id: 'job', intervalMs: 30 * SECOND, collectors: names, mark: '' }]);
  runner.start();
  return { clock, runner, collectors, collectedMs, runsMs };
}

const gapsOf = (timesMs: number[]) =>
  timesMs.slice(1).map((atMs, at) => Math.round(atMs - timesMs[at]));

test.each<[string, Record<string, Timing>]>([
  ['soon after the start', { main: [30] }],
  ['beside a more frequent collector', { other: [10], main: [30, 200] }],
  ['beside a collector that ends sooner', { main: [30, 200], other: [30] }],
  ['beside a rare collector', { other: [120], main: [30, 200] }],
  ['after a slow collection', { main: [30, 100, 100, 7_000] }],
  ['that took longer than the job waits', { main: [30, 100, 100, 9_000] }],
  ['of a less frequent collector', { main: [60] }],
])('a job runs right after each collection %s', async (_, timings) => {
  for (const phase of PHASES) {
    const { clock, collectedMs, runsMs } = jobOn(timings, phase);
    await clock.advance(5 * MINUTE);
    const delaysMs = collectedMs
      .filter((atMs) => atMs > 30 * SECOND && atMs < 4 * MINUTE)
      .map((atMs) => (runsMs.find((runMs) => runMs >= atMs) ?? Number.NaN) - atMs);
    expect(Math.round(Math.max(...delaysMs)), `phase ${phase}`).toBe(50);
  }
});

test.each<[string, Record<string, Timing>]>([
  ['a frequent collector', { main: [10] }],
  ['several collectors', { main: [30, 200], a: [10, 5_000], b: [30, 12_000], c: [120] }],
  ['a collector that does not divide it', { main: [20], other: [10] }],
  ['a disabled collector', { disabled: [30], other: [10] }],
])('a job keeps its interval with %s', async (_, timings) => {
  for (const phase of PHASES) {
    const { clock, runsMs } = jobOn(timings, phase, { disabled: { enabled: false } });
    await clock.advance(4 * MINUTE);
    expect(new Set(gapsOf(runsMs.filter((atMs) => atMs > MINUTE)))).toEqual(new Set([30_000]));
  }
});

test('a job follows another collector when one is removed', async () => {
  const { clock, runner, collectors, runsMs } = jobOn({ main: [30], other: [10] }, 0.25);
  await clock.advance(MINUTE);
  runner.use(collectors.slice(1));
  await clock.advance(4 * MINUTE);
  expect(Math.max(...gapsOf(runsMs))).toBeLessThanOrEqual(37_500);
  expect(gapsOf(runsMs).slice(-3)).toEqual([30_000, 30_000, 30_000]);
});

test('collections on demand do not use up the attempts of a check', async () => {
  const { clock, runner, runsMs } = jobOn({ main: [30] }, 0.25);
  for (let at = 0; at < 60; at++) {
    await clock.advance(2 * SECOND);
    await runner.runNow('main');
  }
  expect(Math.min(...gapsOf(runsMs))).toBeGreaterThanOrEqual(24_000);
  expect(runsMs.length).toBeGreaterThan(3);
});
