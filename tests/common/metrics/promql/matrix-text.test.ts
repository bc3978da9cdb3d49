import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { matrixText, numberText } from '@/common/metrics/promql/matrix-text';

const decimal = fc
  .tuple(fc.oneof(fc.integer({ min: -1_000, max: 100_000 }), fc.maxSafeNat()), fc.nat(6))
  .map(([digits, places]) => digits / 10 ** places);
const edge = fc.constantFrom(-0, 2 ** 31 - 0.001, 2 ** 31, 1e9, -0.0000012345678901234567);
const column = fc.array(fc.option(fc.oneof(decimal, edge, fc.double()), { nil: undefined }));

test('a matrix is written as JSON.stringify would, to the last digit', async () => {
  const given = [fc.array(column), fc.nat(2 ** 42), fc.nat(100_000)] as const;
  await fc.assert(
    fc.property(...given, (columns, startMs, stepMs) => {
      const labels = { name: 'é"' };
      const count = Math.max(1, ...columns.map(({ length }) => length));
      const result = columns.map((values) => ({
        metric: labels,
        values: values.flatMap((value, step) =>
          value === undefined ? [] : [[(startMs + step * stepMs) / 1_000, numberText(value)]],
        ),
      }));
      const series = columns.map((values) => ({ labels, values }));
      expect(matrixText(series, { startMs, stepMs, count })).toBe(
        JSON.stringify({ resultType: 'matrix', result }),
      );
    }),
    { numRuns: 1_000 },
  );
});
