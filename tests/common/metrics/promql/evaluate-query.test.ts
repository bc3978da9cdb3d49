/** Limits, and features newer than the Prometheus that `tests/services/promql.test.ts` compares with. */
import { expect, test } from 'vitest';
import { MemorySamples } from './memory-samples';

const store = new MemorySamples();
for (let second = 0; second <= 600; second += 10) {
  store.add({ __name__: 'a', cpu: '10' }, second * 1_000, second);
  store.add({ __name__: 'b', cpu: '10' }, second * 1_000, 2 * second);
  store.add({ __name__: 'b', cpu: '9' }, second * 1_000, 1);
}
for (const [le, count] of Object.entries({ '1': 2, '3': 6, '+Inf': 8 })) {
  store.add({ __name__: 'h_bucket', le }, 600_000, count);
}

async function valuesOf(query: string, steps = { startMs: 600_000, stepMs: 0, count: 1 }) {
  const outcome = await store.query(query, steps);
  return outcome.kind === 'scalar'
    ? outcome.values
    : outcome.series.flatMap(({ values }) => values);
}

test.each([
  ['count_over_time(a[1m])', [6]],
  ['count_over_time(a[2 * 1m - 30])', [9]],
  ['a offset (1m / 2) @ 100', [70]],
  ['first_over_time(a[1m])', [550]],
  ['ts_of_min_over_time(a[1m])', [550]],
  ['mad_over_time(a[50s])', [10]],
  ['double_exponential_smoothing(a[1m], 0.5, 0.5)', [600]],
  ['sort_by_label(b, "cpu")', [1, 1_200]],
  ['sort_desc(b)', [1_200, 1]],
  ['count(limitk(1, b))', [1]],
  ['histogram_fraction(0.5, 2, h_bucket)', [0.375]],
  ['histogram_quantiles(h_bucket, "q", 0.25, 0.5)', [1, 2]],
  ['sum(rate({cpu="10"}[1m]))', [3]],
  ['1 ^ NaN', [1]],
])('%s is %j', async (query, expected) => {
  expect(await valuesOf(query)).toEqual(expected);
});

test('durations can depend on the step', async () => {
  const steps = { startMs: 300_000, stepMs: 30_000, count: 2 };
  expect(await valuesOf('count_over_time(a[max_of(step(), 10s)])', steps)).toEqual([3, 3]);
});

test.each([
  ['max_over_time(a[1y:1s])', 'increase its step'],
  ['max_over_time(quantile_over_time(0.5, vector(time())[1d:1s])[1d:1s])', 'too expensive'],
  ['max_over_time(count_values("v", vector(time()))[1d:1s])', 'too expensive'],
  [`label_join(a, "x", "${'-'.repeat(3_000)}", "cpu", "cpu", "cpu")`, 'at most 4096 characters'],
  ['rate({cpu="10"}[1m])', 'multiple series with the same labels'],
])('query %# is rejected with a reason', async (query, reason) => {
  await expect(valuesOf(query)).rejects.toThrow(reason);
});
