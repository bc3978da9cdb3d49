import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { BlockPool, NO_BLOCK } from '@/server/metrics/storage/block-pool';
import { OpenChunk } from '@/server/metrics/storage/open-chunk';
import { HOUR_MS, OpenSamples } from '@/server/metrics/storage/open-samples';
import { Walks } from '../../../bench/series/walks';

const HOUR = 499_000;
const START_MS = HOUR * HOUR_MS;

const anyValue = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.integer({ min: -20_000, max: 20_000 }).map((hundredths) => hundredths / 100),
  fc.integer(),
  fc.maxSafeInteger(),
  fc.constantFrom(0, -0, 2 ** 30, -(2 ** 30), 2 ** 32, 0.1 + 0.2),
);

test('an open chunk returns exact values in arrival order', async () => {
  const samples = fc.array(fc.tuple(fc.nat(HOUR_MS - 1), anyValue), {
    maxLength: 300,
    size: 'max',
  });
  await fc.assert(
    fc.property(samples, (given) => {
      const chunk = new OpenChunk(new BlockPool(), 1, HOUR);
      for (const [offsetMs, value] of given) chunk.append(offsetMs, value);
      const { times, values } = chunk.read();
      expect(Array.from(times, (atMs, at) => [atMs - START_MS, values[at]])).toEqual(given);
    }),
    { numRuns: 500 },
  );
});

test('adding and releasing hours in any order does not affect other hours', async () => {
  const ids = [1, 2, 5_000];
  const step = fc.record({
    ...{ id: fc.constantFrom(...ids), hour: fc.nat(3), offsetMs: fc.nat(40), value: anyValue },
    released: fc.option(fc.nat(20), { freq: 2 }),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
      const open = new OpenSamples();
      let model: { id: number; hour: number; atMs: number; value: number }[] = [];
      for (const { id, hour, offsetMs, value, released } of steps) {
        const atMs = hour * HOUR_MS + offsetMs;
        open.append({ atMs, seriesIds: Uint32Array.of(id), values: Float64Array.of(value) });
        model.push({ id, hour, atMs, value });
        const chunk = open.chunks().find((one) => one.seriesId === id && one.hour === hour);
        if (released === null || chunk === undefined) continue;
        const gone = model.filter((one) => one.id === id && one.hour === hour).slice(0, released);
        open.release(chunk, gone.length);
        model = model.filter((one) => !gone.includes(one));
      }
      expect(open.sampleCount).toBe(model.length);
      expect(open.seriesCount).toBe(new Set(model.map(({ id }) => id)).size);
      for (const id of ids) {
        const { times, values } = open.samples(id, 0, 4 * HOUR_MS);
        const kept = new Map(model.filter((one) => one.id === id).map((o) => [o.atMs, o.value]));
        const found = Array.from(times, (atMs, at) => [atMs, values[at]]);
        expect(found).toEqual([...kept].sort(([a], [b]) => a - b));
      }
    }),
  );
});

test('an hour of typical data uses three bytes per sample and is freed once sealed', () => {
  const open = new OpenSamples();
  const walks = new Walks();
  const seriesIds = Uint32Array.from({ length: 100 }, (_, index) => index + 1);
  for (let round = 0; round < 360; round++) {
    const values = Float64Array.from(seriesIds, (id) => walks.next(0, id - 1));
    open.append({ atMs: START_MS + round * 10_000 + (round % 5), seriesIds, values });
  }
  expect(open.capacityBytes / open.sampleCount).toBeLessThan(3.1);
  for (const chunk of open.chunks()) open.release(chunk, chunk.count);
  expect(open.capacityBytes).toBe(0);
});

test('freed blocks are reused before new ones are allocated', () => {
  const pool = new BlockPool();
  const chain = () => {
    const blocks: number[] = [];
    while (blocks.length < 5_000) blocks.push(pool.take(blocks.at(-1) ?? NO_BLOCK));
    return blocks;
  };
  const first = chain();
  pool.release(first[0] as number);
  expect(chain().toSorted()).toEqual(first.toSorted());
});
