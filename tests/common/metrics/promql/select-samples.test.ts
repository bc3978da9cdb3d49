import { expect, test } from 'vitest';
import { DAY_MS } from '@/common/base/duration';
import { createPrometheusSource } from '@/common/metrics/promql/query-source';
import { NO_SAMPLES } from '@/common/metrics/series/samples';

const NOW_MS = 100 * DAY_MS;

/** Raw samples are kept for 30 days, and there are no rollups, as if they expired sooner. */
async function warningsOf(query: string, seriesCount: number): Promise<string[]> {
  const series = Array.from({ length: seriesCount }, (_, id) => ({ id, labels: { id: `${id}` } }));
  const warnings = new Set<string>();
  const source = createPrometheusSource(
    { find: async () => series } as never,
    {
      each: async (ids) => ids.map(() => NO_SAMPLES),
      history: {
        bounds: () => ({ beginMs: NOW_MS - 30 * DAY_MS, nowMs: NOW_MS }),
        rollUps: async () => new Map(),
      },
    },
    { pause: async () => undefined, warnings },
  );
  await source.instant(query, NOW_MS);
  return [...warnings];
}

test.each([
  'max_over_time(x[20d])',
  'sum(increase(x[40d]))',
  'absent_over_time(x[20d])',
  'avg_over_time(x[20d:1h])',
  'count_over_time(x[20d] offset 5d)',
])('%s warns if it skips raw samples, even if no rollup replaces them', async (query) => {
  expect(await warningsOf(query, 200)).toEqual([expect.stringContaining('approximate')]);
  expect(await warningsOf(query, 20)).toEqual([]);
});
