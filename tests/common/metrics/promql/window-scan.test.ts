import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { QueryBudget } from '@/common/metrics/promql/query-budget';
import type { RangeFunction } from '@/common/metrics/promql/range-functions';
import { WindowScan } from '@/common/metrics/promql/window-scan';

/** Identifies the window, and is expensive enough to need several turns. */
const BOUNDS: RangeFunction = { cost: 50_000, apply: ({ begin, end }) => begin * 1_000 + end };

test('each window holds exactly its samples, across gaps and pauses', async () => {
  const sampleTimes = fc.uniqueArray(fc.nat(300), { maxLength: 200, size: 'max' });
  await fc.assert(
    fc.property(
      sampleTimes,
      fc.nat(100),
      fc.nat(20),
      fc.integer({ min: 1, max: 80 }),
      async (unsorted, startMs, stepMs, rangeMs) => {
        const times = Float64Array.from(unsorted).sort();
        const endsMs = Array.from({ length: 40 }, (_, step) => startMs + step * stepMs);
        const plan = {
          raw: BOUNDS,
          hourly: undefined,
          rangeMs,
          endsMs,
          timesMs: endsMs,
          numbers: [],
        };
        const scan = new WindowScan(plan, { times, values: times });
        const budget = new QueryBudget({});
        while (!scan.advance(budget)) await budget.rest();
        const countUntil = (limitMs: number): number =>
          times.filter((atMs) => atMs <= limitMs).length;
        const expected = endsMs.map((endMs) => {
          const [begin, end] = [countUntil(endMs - rangeMs), countUntil(endMs)];
          return begin === end ? undefined : begin * 1_000 + end;
        });
        expect(scan.values).toStrictEqual(expected);
      },
    ),
    { seed: 1, numRuns: 500 },
  );
});
