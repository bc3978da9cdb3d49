import { expect, test } from 'vitest';
import { forecastDisks } from '@/common/metrics/disk-forecast';

const samples = (name: string | undefined, values: Record<string, number | null>) =>
  Object.entries(values).map(([mount, value]) => ({
    labels: { ...(name && { __name__: name }), node: 'db-1', mount },
    value,
  }));

test('disks are listed by when they will be full, and a missing trend is unknown', () => {
  const disks = forecastDisks({
    available: samples('a', { '/idle': 10, '/slow': 7_200, '/new': 5, '/fast': 7_200, '/full': 0 }),
    used: samples('b', { '/idle': 99, '/slow': 80, '/new': 50, '/fast': 10, '/full': 100 }),
    trend: samples(undefined, { '/idle': 0.5, '/slow': -1, '/fast': -2, '/full': 0 }),
    older: samples(undefined, { '/idle': 9, '/slow': 9, '/full': 9 }),
  });
  expect(disks.filter(({ isEarly }) => isEarly).map(({ mount }) => mount)).toEqual(['/fast']);
  expect(disks.map(({ mount, fullInMs }) => [mount, fullInMs])).toEqual([
    ['/full', 0],
    ['/fast', 3_600_000],
    ['/slow', 7_200_000],
    ['/idle', Infinity],
    ['/new', null],
  ]);
});
