import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ChunkError } from '@/common/metrics/series/bit-stream';
import { GROUP, splitGroup } from '@/common/metrics/series/group-codec';
import type { Samples } from '@/common/metrics/series/samples';
import { SeriesGroup } from '@/common/metrics/series/series-group';

const START_MS = Date.UTC(2026, 0, 1);

const column = fc
  .uniqueArray(fc.nat(3_599_999), { minLength: 1, maxLength: 40 })
  .map((offsets) => Float64Array.from(offsets, (offset) => START_MS + offset).sort());

/** Successive updates of a group; most of its series are sampled together. */
const changes = fc
  .array(column, { minLength: 1, maxLength: 70 })
  .chain((columns) => fc.array(changeOf(columns), { minLength: 1, maxLength: 150 }));

function changeOf(columns: readonly Float64Array[]) {
  const place = fc.nat(GROUP - 1);
  return fc.oneof(
    { weight: 1, arbitrary: fc.tuple(place, fc.constant(undefined)) },
    { weight: 4, arbitrary: fc.tuple(place, fc.constantFrom(...columns).chain(samplesAt)) },
  );
}

function samplesAt(times: Float64Array): fc.Arbitrary<Samples> {
  const sizes = { minLength: times.length, maxLength: times.length };
  return fc
    .array(fc.oneof(fc.double({ noNaN: true }), fc.integer()), sizes)
    .map((values) => ({ times, values: Float64Array.from(values) }));
}

function reopened(group: SeriesGroup): SeriesGroup {
  return new SeriesGroup(group.pack());
}

test('a group keeps its latest data bit for bit across repeated packing', async () => {
  await fc.assert(
    fc.property(changes, fc.nat(20), (some, packedEach) => {
      let group = new SeriesGroup();
      const expected = new Map<number, Samples>();
      for (const [index, [place, samples]] of some.entries()) {
        if (samples === undefined) {
          group.delete(place);
          expected.delete(place);
        } else {
          group.set(place, samples);
          expected.set(place, samples);
        }
        if (index % (packedEach + 1) === 0) group = reopened(group);
      }
      group = reopened(group);
      for (let place = 0; place < GROUP; place++) {
        expect(group.get(place)).toEqual(expected.get(place));
      }
      expect(group.isEmpty).toBe(expected.size === 0);
    }),
    { numRuns: 30 },
  );
});

test('a group supports per-series timestamps across any number of updates', () => {
  let group = new SeriesGroup();
  const samplesOf = (place: number, round: number) => ({
    times: Float64Array.of(START_MS + place, START_MS + 1_000 + round),
    values: Float64Array.of(place, round),
  });
  for (const round of [1, 2, 3]) {
    for (let place = 0; place < GROUP; place++) group.set(place, samplesOf(place, round));
    group = reopened(group);
  }
  for (let place = 0; place < GROUP; place++) expect(group.get(place)).toEqual(samplesOf(place, 3));
});

test('a corrupt series is rejected without affecting the others', () => {
  const times = Float64Array.of(START_MS, START_MS + 10_000);
  const group = new SeriesGroup();
  for (const place of [3, 4]) group.set(place, { times, values: Float64Array.of(place, 1) });
  const packed = group.pack();
  const [behind = packed] = splitGroup(packed).values.slice(4);
  const place = packed.length - behind.length - 1;
  packed[place] = (packed[place] ?? 0) ^ 1;
  const damaged = new SeriesGroup(packed);
  expect(() => damaged.get(3)).toThrow(ChunkError);
  damaged.set(3, { times, values: Float64Array.of(5, 6) });
  expect(reopened(damaged).get(3)?.values).toEqual(Float64Array.of(5, 6));
  expect(reopened(damaged).get(4)?.values).toEqual(Float64Array.of(4, 1));
});
