import { expect, test } from 'vitest';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { forecastLines } from '@/common/metrics/disk-forecast-lines';

const period = { fromMs: 0, toMs: 40 * HOUR_MS };
const disk = { node: 'db-1', mount: '/', usedPercent: 60, availableBytes: 1, growthBytesPerDay: 1 };

test.each([
  ['reaches the top when the disk is full', 40 * HOUR_MS, 'M50 40L100 0'],
  ['leaves room for the history', 100 * DAY_MS, 'M30 40L100 0'],
  ['ends after a year', 730 * DAY_MS, 'M30 40L100 20'],
  ['is level without growth', Infinity, 'M50 40L100 40'],
  ['is absent if the trend is unknown', null, ''],
  ['is absent for a full disk', 0, ''],
])('the forecast %s', (_, fullInMs, path) => {
  expect(forecastLines({ ...disk, fullInMs }, [], period).forecast).toBe(path);
});

test('the history is that of the same disk, and breaks where samples are missing', () => {
  const samples = [0, 1, 40].map((hour) => [hour * HOUR_MS, 20 + hour] as const);
  const series = ['/var', '/'].map((mount, at) => ({
    labels: { node: 'db-1', mount },
    samples: at === 0 ? [] : samples,
  }));
  expect(forecastLines({ ...disk, fullInMs: null }, series, period).history).toBe(
    'M0 80h0L1.3 79M50 40h0',
  );
});
