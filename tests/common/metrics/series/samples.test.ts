import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { mergeSamples, normalizeSamples, type Samples } from '@/common/metrics/series/samples';

type Pair = readonly [time: number, value: number];

const arrivals = fc.array(fc.tuple(fc.nat(40), fc.nat(1_000)), { maxLength: 60 });

test('samples are sorted by time, and the last one for a timestamp wins', async () => {
  await fc.assert(
    fc.property(arrivals, (pairs) => {
      expect(pairsOf(normalizeSamples(columnsOf(pairs)))).toEqual(naive(pairs));
    }),
  );
});

test('merging is equivalent to sequential insertion', async () => {
  await fc.assert(
    fc.property(arrivals, arrivals, (older, newer) => {
      const merged = mergeSamples(
        normalizeSamples(columnsOf(older)),
        normalizeSamples(columnsOf(newer)),
      );
      expect(pairsOf(merged)).toEqual(naive([...older, ...newer]));
    }),
  );
});

function naive(pairs: readonly Pair[]): Pair[] {
  return [...new Map(pairs)].sort(([a], [b]) => a - b);
}

function columnsOf(pairs: readonly Pair[]): Samples {
  return {
    times: Float64Array.from(pairs, ([time]) => time),
    values: Float64Array.from(pairs, ([, value]) => value),
  };
}

function pairsOf({ times, values }: Samples): Pair[] {
  return [...times].map((time, index) => [time, values[index] as number]);
}
