import { expect, test } from 'vitest';
import { mergeDetail, missingDetail } from '@/app/_components/chart/merge-detail';
import type { Range } from '@/common/metrics/range';

const HOUR_MS = 3_600_000;
const known = [1, 2, null, null, null, null, 7, 8];

function rangeOf(mean: readonly (number | null)[], more: Partial<Range> = {}): Range {
  const about = { metric: 'diskusage.pct_used', labels: { mount: '/' }, path: 'diskusage._' };
  const series = { seriesId: 1, ...about, unit: 'percent', kind: 'gauge' } as const;
  return {
    ...{ firstMs: 0, stepMs: 10, buckets: mean.length, resolution: 'samples' },
    series: [{ ...series, mean, min: mean, max: mean }],
    ...more,
  };
}

test('missing samples are requested from the node when single samples are visible', () => {
  expect(missingDetail(rangeOf(known), 10, HOUR_MS)).toEqual({ fromMs: 0, toMs: 80 });
  // Future samples do not count as missing.
  expect(missingDetail(rangeOf([1, 2, null, null, null, null]), 10, 20)).toBeUndefined();
  expect(missingDetail(rangeOf([1, null, null, 4]), 10, HOUR_MS)).toBeUndefined();
  expect(missingDetail(rangeOf(known), 5, HOUR_MS)).toBeUndefined();
  expect(missingDetail(rangeOf(known, { resolution: 'hours' }), 10, HOUR_MS)).toBeUndefined();
  expect(missingDetail(rangeOf(known), 10, 25 * HOUR_MS)).toBeUndefined();
});

test('node samples fill gaps in their series without overwriting values', () => {
  const samples = [
    [5, 99],
    [21, 3],
    [28, 5],
    [34, 6],
    [900, 1],
  ] as const;
  const stored = { metric: 'diskusage.pct_used', labels: { mount: '/' }, samples };
  const [series] = mergeDetail(rangeOf(known), [stored]).series;
  expect(series?.mean).toEqual([1, 2, 4, 6, null, null, 7, 8]);
  expect([series?.min[2], series?.max[2]]).toEqual([3, 5]);
  const range = rangeOf(known);
  expect(mergeDetail(range, [{ ...stored, labels: { mount: '/srv' } }])).toBe(range);
});
