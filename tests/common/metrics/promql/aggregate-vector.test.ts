import { expect, test } from 'vitest';
import { aggregateVector } from '@/common/metrics/promql/aggregate-vector';

test.each([
  ['topk', [9, 5, 1]],
  ['bottomk', [1, 5, 9]],
])('%s of an instant vector is ordered by value', (name, expected) => {
  const series = [5, Number.NaN, 1, 9].map((value, at) => ({
    labels: { node: `n${at}` },
    values: [value],
  }));
  const by = { isOnly: true, labels: [] };
  const found = aggregateVector(series, { name, by, counts: [3], at: 0 });
  const values = found.kind === 'vector' ? found.series.map((one) => one.values[0]) : [];
  expect(values.filter((value) => value !== undefined)).toEqual(expected);
});
