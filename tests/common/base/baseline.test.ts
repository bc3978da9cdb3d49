import { expect, test } from 'vitest';
import { baseline, newBaseline, type Tolerance } from '@/common/base/baseline/baseline-state';
import { observe } from '@/common/base/baseline/observe';
import { MINUTE_MS } from '@/common/base/duration';
import { seededRandom } from '@/common/base/random';

const [HOUR, DAY] = [60, 1_440];
const MONDAY_MS = Date.UTC(2026, 0, 5);
const BELOW: Tolerance = { direction: 'below', factor: 10, margin: 20, forMs: 5 * MINUTE_MS };
const ABOVE: Tolerance = { direction: 'above', factor: 5, margin: 5, forMs: 5 * MINUTE_MS };
const GROWTH: Tolerance = { direction: 'growth', factor: 3, margin: 100, forMs: 10 * MINUTE_MS };

/** Samples a value every minute from a Monday's midnight, and lists the changes of the verdict. */
function replay(tolerance: Tolerance, minutes: number, valueAt, clockAt = (at: number) => at) {
  let [state, last] = [newBaseline(tolerance.direction), 'learning'];
  const changes: [string, number][] = [];
  for (let at = 0; at < minutes; at++) {
    const wallMs = MONDAY_MS + clockAt(at) * MINUTE_MS;
    const sample = { value: valueAt(at), elapsedMs: at && MINUTE_MS, wallMs, isReady: true };
    const { baseline: next, verdict } = observe(state, sample, tolerance);
    if (verdict.is !== last) changes.push([verdict.is, at]);
    [state, last] = [next, verdict.is];
  }
  const alarms = changes.flatMap(([is, at]) => (is === 'unusual' ? at : []));
  return { state, changes, alarms };
}

const within = (at: number, from: number, to: number) => at >= from && at < to;

test.each([
  [BELOW, 240, 0],
  [ABOVE, 0, 20],
])('an outage of three weeks is never learned: %j', (tolerance, usual, outage) => {
  const end = 30 + 21 * DAY;
  const valueAt = (at: number) => (within(at, 30, end) ? outage : usual);
  expect(replay(tolerance, end + HOUR, valueAt).changes).toEqual([
    ['usual', 25],
    ['unusual', 35],
    ['usual', end + 3],
  ]);
});

test('an outage hides neither the next one nor one at the same time the next day', () => {
  const starts = [5 * HOUR, 5 * HOUR + 40, DAY + 5 * HOUR];
  const valueAt = (at: number) => (starts.some((from) => within(at, from, from + 20)) ? 0 : 240);
  expect(replay(BELOW, 2 * DAY, valueAt).alarms).toEqual(starts.map((from) => from + 5));
});

test('an outage of days is not learned although it pauses at the same times', () => {
  const valueAt = (at: number) => (at < DAY || at % (6 * HOUR) < 10 ? 240 : 0);
  expect(replay(BELOW, 5 * DAY, valueAt).alarms).toHaveLength(16);
});

test('a short dip neither alerts nor hides the outage that follows', () => {
  const valueAt = (at: number) => (within(at, 60, 64) || at >= 80 ? 0 : 240);
  expect(replay(BELOW, 120, valueAt).alarms).toEqual([85]);
});

test('a burst hides no outage in the hour after it', () => {
  for (let from = 85; from < 160; from += 5) {
    const valueAt = (at: number) => (at >= from ? 0 : within(at, 70, 80) ? 5_000 : 240);
    expect(replay(BELOW, 200, valueAt).alarms).toEqual([from + 5]);
  }
});

const office = (at: number): number => {
  const isWeekend = Math.floor(at / DAY) % 7 >= 5;
  return isWeekend ? 0 : Math.max(0, -600 * Math.cos((2 * Math.PI * at) / DAY) - 100);
};

test('nights and weekends without traffic are quiet, and hide no outage on a Monday', () => {
  const outage = 21 * DAY + 12 * HOUR;
  const valueAt = (at: number) => (at >= outage ? 0 : office(at));
  expect(replay(BELOW, outage + HOUR, valueAt).alarms).toEqual([outage + 5]);
});

test('a nightly burst alerts twice, and then hides no smaller fault by day', () => {
  const fault = 20 * DAY + 12 * HOUR;
  const valueAt = (at: number) => (within(at % DAY, 180, 210) ? 200 : 20 * Number(at >= fault));
  expect(replay(ABOVE, fault + HOUR, valueAt).alarms).toEqual([185, DAY + 185, fault + 5]);
});

test('after a week, a gradual decline is unusual too', () => {
  const valueAt = (at: number) => 240 * 0.5 ** (Math.max(0, at - 8 * DAY) / HOUR);
  expect(replay(BELOW, 9 * DAY, valueAt).alarms).toEqual([8 * DAY + 205]);
});

test.each([-400 * DAY, -HOUR, 2 * HOUR, 400 * DAY])(
  'a clock step of %i minutes changes no verdict',
  (step) => {
    const valueAt = (at: number) => (within(at, 100, 150) ? 0 : 240);
    for (const when of [10, 60, 102, 120])
      expect(replay(BELOW, 200, valueAt, (at) => (at < when ? at : at + step)).changes).toEqual(
        replay(BELOW, 200, valueAt).changes,
      );
  },
);

test.each([
  ['fast', (at: number) => 300 * at, [70]],
  ['slow', (at: number) => Math.floor(at / 4), [60 + 404]],
  ['stalled after its alert', (at: number) => 300 * Math.min(at, 15), [70]],
  ['a single batch', (at: number) => (at > 0 ? Math.max(0, 5_000 - 100 * at) : 0), []],
  ['a list that stays long', (at: number) => (at > 0 ? 5_000 : 0), []],
])('a backlog that is %s', (_, lengthAt, alarms) => {
  const found = replay(GROWTH, 2 * DAY, (at: number) => (at < 60 ? 0 : lengthAt(at - 60)));
  expect(found.alarms).toEqual(alarms);
  expect(found.changes.at(-1)?.[0]).toBe(alarms.length > 0 ? 'unusual' : 'usual');
});

test('a queue that an hourly job drains is usual', () => {
  expect(replay(GROWTH, 3 * DAY, (at: number) => 50 * (at % HOUR)).alarms).toEqual([]);
});

test.each([BELOW, ABOVE, GROWTH])('the state stays small and can be stored: %j', (tolerance) => {
  const random = seededRandom(3);
  const valueAt = (at: number) => (at % 1_777 < 30 ? 1e5 : 1) * 1_000 * random.next();
  const { state } = replay(tolerance, 18 * DAY, valueAt);
  const json = JSON.stringify(state);
  expect(json.length).toBeLessThan(12_000);
  expect(baseline.parse(JSON.parse(json))).toEqual(state);
});
