import { expect, test } from 'vitest';
import { fetchBy, type SampledMetric } from '@/common/metrics/graphite/fetch-metrics';
import { renderTargets } from '@/common/metrics/graphite/render';
import { StepReader } from '@/common/metrics/graphite/step-reader';
import type { TimeSeries } from '@/common/metrics/graphite/time-series';
import { within } from '@/common/metrics/series/samples';
import { rollUpSamples } from '@/common/metrics/series/week-roll-ups';
import { exploredRange } from '@/server/metrics/explore/explored-range';
import { FakeClock } from '../../../support/fake-clock';

const DAY = 86_400;
const NOW = 20_000 * DAY;

interface Collected {
  readonly name?: string;
  readonly everySeconds?: number;
  readonly isCounter?: boolean;
  readonly valueAt: (seconds: number) => number;
}

/** Renders one metric collected for ten days, seven of which are kept as raw samples. */
async function render(target: string, days: number, collected: Collected): Promise<TimeSeries> {
  const { name = 'x;kind=made', everySeconds = 10, isCounter = false, valueAt } = collected;
  const length = (10 * DAY) / everySeconds;
  const times = Float64Array.from(
    { length },
    (_, at) => (NOW - 10 * DAY + at * everySeconds) * 1e3,
  );
  const all = { times, values: times.map((atMs) => valueAt(atMs / 1e3)) };
  const reader = new StepReader({
    clock: new FakeClock(NOW * 1e3),
    beginMs: () => (NOW - 7 * DAY) * 1e3,
    samples: async (_, fromMs, toMs) => new Map([[1, within(all, fromMs, toMs)]]),
    hours: async (_, first, end) => [
      { seriesId: 1, rollUps: rollUpSamples(within(all, first * 3.6e6, end * 3.6e6)) },
    ],
  });
  const metric = { name, source: { seriesId: 1, isCounter } } as SampledMetric;
  const range = { fromSeconds: NOW - days * DAY, untilSeconds: NOW };
  const [series] = await renderTargets(
    [target],
    range,
    fetchBy(async () => [metric], reader),
  );
  return series as TimeSeries;
}

const RANGES_DAYS = [2, 3, 9];
const COUNTED = [
  'web.statsd.counters.hits.count',
  'statsd_timers_db_sum;node=web',
  'stats_counts.hits',
];
const PEAK = { valueAt: (seconds: number) => (seconds === NOW - DAY + 50 ? 100 : 0) };

test.each(RANGES_DAYS)('a sum is the same in a chart of %i days', async (days) => {
  const daily = async (target: string, name: string) =>
    (await render(`summarize(${target},"1d","sum")`, days, { name, valueAt: () => 10 })).values.at(
      -2,
    );
  expect(await daily('sumSeries(consolidateBy(x,"sum"))', 'web.hits')).toBe(DAY);
  for (const name of COUNTED) expect(await daily('sumSeries(x)', name)).toBe(DAY);
  expect(await daily('x', 'web.hits')).toBe(await daily('sumSeries(x)', 'web.hits'));
});

test.each(RANGES_DAYS)('counter readings are not summed in a chart of %i days', async (days) => {
  const counter = { isCounter: true, valueAt: (seconds: number) => seconds };
  const { values } = await render('perSecond(consolidateBy(x,"sum"))', days, counter);
  expect(new Set(values)).toEqual(new Set([null, 1]));
});

test('a window of many long steps reads hourly rollups', async () => {
  const { values } = await render('movingAverage(summarize(x,"1d","max"),9)', 1, {
    valueAt: (seconds) => (seconds === NOW - 8 * DAY ? 90 : 0),
  });
  expect(values.at(-1)).toBe(10);
});

test.each(RANGES_DAYS)('a peak is the same in a chart of %i days', async (days) => {
  expect((await render('summarize(x,"1d","max")', days, PEAK)).values).toContain(100);
  const series = await render('alias(x,"peak")', days, PEAK);
  const wanted = { fromMs: (NOW - days * DAY) * 1e3, toMs: NOW * 1e3, points: 100 };
  expect(exploredRange([{ series, unit: 'count' }], wanted).series[0]?.max).toContain(100);
});

test('function results are not confused with raw samples', async () => {
  const { values } = await render('summarize(scale(x,0),"1d","max")', 9, PEAK);
  expect(values).not.toContain(100);
});

test.each([2, 7])('a 20-point window does not widen the step over %i days', async (days) => {
  const plain = await render('x', days, PEAK);
  const { startSeconds, stepSeconds } = await render('movingAverage(x,20)', days, PEAK);
  expect([startSeconds, stepSeconds]).toEqual([plain.startSeconds, plain.stepSeconds]);
});

test.each([20, 45, 90, 120, 900])(
  'a steady count every %i s renders flat',
  async (everySeconds) => {
    const counter = { everySeconds, isCounter: true, valueAt: (seconds: number) => seconds };
    for (const days of [1, 3]) {
      const { values } = await render('perSecond(x)', days, counter);
      expect(new Set(values)).toEqual(new Set([null, 1]));
    }
  },
);

test('a tagged name keeps its segments inside a call', async () => {
  expect((await render('aliasByNode(perSecond(x),0)', 1, PEAK)).name).toBe('x');
});
