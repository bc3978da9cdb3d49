import { describe, expect, test } from 'vitest';
import { exploreDisplays } from '@/app/(dashboard)/dashboards/explore/_components/explore-display';
import {
  patternOf,
  shortNames,
  wrapped,
} from '@/app/(dashboard)/dashboards/explore/_components/target-text';
import type { Unit } from '@/common/base/metric';
import type { Explored } from '@/common/metrics/explore';

describe('a target', () => {
  const disk = { words: ['diskusage', { label: 'mount' }, 'pct_used'] };

  test('selects a metric on every node, with any label or a specific one', () => {
    expect(patternOf(disk)).toBe('*.diskusage.*.pct_used');
    expect(patternOf(disk, { mount: '_var' })).toBe('*.diskusage._var.pct_used');
  });

  test('is wrapped in a function with all required arguments filled in', () => {
    const params = [
      { name: 'seriesList', type: 'seriesList', required: true },
      { name: 'windowSize', type: 'intOrInterval', required: true },
      { name: 'xFilesFactor', type: 'float', required: false },
    ];
    expect(wrapped('a.b', { name: 'movingAverage', params })).toBe('movingAverage(a.b, "10min")');
  });
});

describe('series names', () => {
  test('are shortened to the parts that differ', () => {
    expect(shortNames(['web.disk._.used', 'db.disk._var.used'])).toEqual(['web _', 'db _var']);
  });

  test('are not shortened for a single series, aliases or function results', () => {
    expect(shortNames(['web.cpu'])).toEqual(['web.cpu']);
    expect(shortNames(['sumSeries(a.b)', 'a.c'])).toEqual(['sumSeries(a.b)', 'a.c']);
  });
});

function line(metric: string, unit: Unit, values: readonly (number | null)[]) {
  const columns = { mean: values, min: values, max: values };
  return {
    seriesId: 0,
    metric,
    labels: {},
    path: metric,
    unit,
    kind: 'gauge' as const,
    ...columns,
  };
}

describe('charts', () => {
  const grid = { firstMs: 1_000, stepMs: 10, buckets: 3, resolution: 'samples' as const };
  const explored: Explored = {
    ...grid,
    ...{ intervalMs: 10, nodeIds: [], targets: [], targetOf: [0, 1, 0] },
    series: [
      line('a.load', 'tasks', [1, 2, 3]),
      line('limit', 'tasks', [9, 9, 9]),
      line('a.disk', 'percent', [4, 5, 6]),
    ],
  };

  test('are split by unit, with a threshold as a reference line', () => {
    const looks = exploreDisplays(explored, ['a.*', 'threshold(9, "limit")'], undefined);
    expect(looks.map(({ unit }) => unit)).toEqual(['tasks', 'percent']);
    expect(looks[0]?.prepare(explored).map(({ role }) => role)).toEqual([undefined, 'reference']);
  });

  test('align the previous period to the current buckets', () => {
    const range = {
      ...grid,
      firstMs: 970,
      stepMs: 30,
      buckets: 1,
      series: [line('a.disk', 'percent', [7])],
    };
    const before = { range, shiftMs: 30, words: 'before' };
    const [, percent] = exploreDisplays(explored, ['a.*', 'x'], before);
    const [now, earlier] = percent?.prepare(explored) ?? [];
    expect(now?.mean).toEqual([4, 5, 6]);
    expect([earlier?.label, earlier?.mean, earlier?.role]).toEqual([
      'a.disk, before',
      [7, 7, 7],
      'peak',
    ]);
  });
});
