import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { packFrames, packRow, readRow } from '@/server/metrics/storage/journal-row';
import type { SeriesFrame } from '@/server/metrics/storage/sample-store';

const FRAMES = 3;

function readBack(frames: readonly SeriesFrame[]): SeriesFrame[] {
  const found: SeriesFrame[] = [];
  readRow(packRow(FRAMES, [packFrames(frames)]), {
    frame: (frame) => found.push(frame),
    snapshot: () => expect.unreachable(),
  });
  return found;
}

const value = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.integer({ min: -4_000_000, max: 4_000_000 }).map((hundredths) => hundredths / 100),
  fc.maxSafeInteger(),
  fc.constantFrom(
    0,
    -0,
    327.67,
    327.68,
    -327.68,
    21_474_836.47,
    21_474_836.48,
    2 ** 48 - 1,
    2 ** 48,
  ),
);

const frame = fc
  .tuple(
    fc.integer({ min: 0, max: 2 ** 45 }),
    fc.array(fc.tuple(fc.integer({ min: 0, max: 2 ** 32 - 1 }), value), { maxLength: 40 }),
  )
  .map(
    ([atMs, samples]): SeriesFrame => ({
      atMs,
      seriesIds: Uint32Array.from(samples, ([id]) => id),
      values: Float64Array.from(samples, ([, one]) => one),
    }),
  );

test('every frame round-trips bit for bit', async () => {
  await fc.assert(
    fc.property(fc.array(frame, { maxLength: 4 }), (frames) => {
      expect(readBack(frames)).toEqual(frames);
    }),
  );
});

test('typical samples compress to a quarter of their raw size', () => {
  const seriesIds = Uint32Array.from({ length: 100 }, (_, index) => 1_000 + index);
  const values = Float64Array.from({ length: 100 }, (_, index) => (index * 37) / 100);
  const [plainBytes, bytes] = [12 + 100 * 12, packFrames([{ atMs: 1, seriesIds, values }]).length];
  expect(bytes).toBeLessThan(plainBytes / 4);
});

test('a corrupt row is rejected', async () => {
  const row = packRow(FRAMES, [
    packFrames([
      { atMs: 5, seriesIds: Uint32Array.of(7, 8, 3), values: Float64Array.of(1, 2, 0.1) },
    ]),
  ]);
  const visitor = { frame: () => undefined, snapshot: () => undefined };
  await fc.assert(
    fc.property(fc.nat(row.length - 3), fc.nat(255), (at, byte) => {
      const damaged = row.with(at + 2, byte);
      try {
        readRow(damaged, visitor);
      } catch (error) {
        expect(['ChunkError', 'RangeError']).toContain((error as Error).name);
      }
    }),
  );
  for (let length = 3; length < row.length; length += 1) {
    expect(() => readRow(row.subarray(0, length), visitor)).toThrow();
  }
});
