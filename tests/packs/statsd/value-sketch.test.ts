import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ValueSketch } from '@/packs/statsd/value-sketch';

test('every value of the sorted list is read with an error of one percent at most', async () => {
  const sizes = fc.double({ min: 1e-6, max: 1e15, noNaN: true });
  const values = fc.oneof(
    sizes,
    sizes.map((size) => -size),
    fc.integer({ min: -1_000, max: 1_000 }),
  );
  await fc.assert(
    fc.property(fc.array(values, { minLength: 1, maxLength: 300 }), (list) => {
      const sketch = new ValueSketch();
      for (const value of list) sketch.add(value);
      const sorted = [...list].sort((left, right) => left - right);
      const read = sketch.atRanks(sorted.map((_, index) => index + 1));
      for (const [index, value] of sorted.entries()) {
        const off = Math.abs((read[index] ?? Number.NaN) - value);
        expect(off).toBeLessThanOrEqual(Math.abs(value) * 0.010_000_1);
      }
    }),
  );
});
