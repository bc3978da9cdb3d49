import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { packSeries, packTimes } from '@/common/metrics/series/group-codec';
import { mergeSamples, NO_SAMPLES } from '@/common/metrics/series/samples';
import { SeriesGroup } from '@/common/metrics/series/series-group';
import { writeGroups } from '@/server/metrics/storage/sealed-groups';
import { ChunkUnpacker, readChunks } from '@/server/metrics/storage/sealed-samples';
import { openTestDatabase } from '../../../support/test-database';

test('every read merges the intact chunks and reports the damaged ones', async () => {
  const part = fc.record({
    // Few choices, so that chunks overlap and share timestamps.
    firstMs: fc.constantFrom(0, 2, 3, 700),
    length: fc.constantFrom(1, 3, 700),
    damage: fc.constantFrom(undefined, undefined, 'times', 'data'),
  });
  await fc.assert(
    fc.property(fc.array(fc.array(part, { maxLength: 4 }), { maxLength: 4 }), (series) => {
      const onDamage = vi.fn();
      const unpacker = new ChunkUnpacker(onDamage);
      for (const parts of series) {
        let expected = NO_SAMPLES;
        const chunks = parts.map(({ firstMs, length, damage }, index) => {
          const times = Float64Array.from({ length }, (_, at) => firstMs + at);
          const values = times.map((atMs) => (atMs % 7) + index);
          const chunk = {
            seriesId: 1,
            startMs: 0,
            times: packTimes([times]),
            data: packSeries(values, 0),
          };
          if (damage === undefined) expected = mergeSamples(expected, { times, values });
          else (chunk[damage][1] as number) ^= 16;
          return chunk;
        });
        for (let read = 0; read < 2; read++) {
          onDamage.mockClear();
          expect(unpacker.unpack(chunks).merged()).toEqual(expected);
          expect(onDamage).toHaveBeenCalledTimes(parts.filter(({ damage }) => damage).length);
        }
      }
    }),
    { seed: 1 },
  );
});

test('a chunk retains only the bytes that the cache counts', async () => {
  const database = await openTestDatabase();
  const series = new SeriesGroup();
  series.set(1, { times: Float64Array.of(1, 2), values: Float64Array.of(3, 4) });
  await writeGroups(database, [{ group: 0, hour: 0, series }]);
  const chunks = await readChunks(database, { seriesIds: [1], first: 0, end: 1 }, vi.fn());
  await database.close();
  const parts = chunks.flatMap(({ times, data }) => [times, data]);
  expect(parts.map((bytes) => bytes && bytes.buffer.byteLength - bytes.length)).toEqual([0, 0]);
});
