import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteMap, type Span } from '@/server/metrics/storage/byte-map';

/** Embeds the key in other bytes at any alignment. */
function spanOf(key: Uint8Array, start: number): Span {
  const bytes = new Uint8Array(1 + start + key.length + 3).fill(start);
  bytes.set(key, 1 + start);
  return { view: new DataView(bytes.buffer, 1), start, end: start + key.length };
}

test('behaves like a Map', async () => {
  // A small alphabet, so that keys repeat and share prefixes.
  const key = fc.uint8Array({ max: 1, maxLength: 9 });
  const step = fc.tuple(key, fc.nat(7), fc.option(fc.nat(2 ** 32 - 1)));
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 500, size: 'max' }), (steps) => {
      const [map, model] = [new ByteMap(), new Map<string, number>()];
      for (const [bytes, start, value] of steps) {
        expect(map.get(spanOf(bytes, start))).toBe(model.get(bytes.join()));
        if (value === null) continue;
        map.set(spanOf(bytes, start), value);
        model.set(bytes.join(), value);
      }
    }),
  );
});

/** @returns the number of keys found again; none may have a wrong value */
function keptOf(keys: readonly Span[]): number {
  const map = new ByteMap();
  for (const [number, key] of keys.entries()) map.set(key, number);
  expect(keys.filter((key, number) => (map.get(key) ?? number) !== number)).toEqual([]);
  return keys.filter((key) => map.get(key) !== undefined).length;
}

test('retains nearly all of 100,000 similar keys', () => {
  const keys = Array.from({ length: 100_000 }, (_, number) =>
    spanOf(Buffer.from(`cpu_user{host="h${number}"}`), 0),
  );
  expect(keptOf(keys)).toBeGreaterThan(99_990);
});

test('drops crafted colliding keys to bound the lookup cost', () => {
  const keys = Array.from({ length: 4_096 }, (_, number) => {
    // The second word of a pair undoes what the first does to the hash.
    const words = Array.from({ length: 12 }, (_, bit) =>
      (number >> bit) & 1 ? [0x8000_8000, 0x8004_0000] : [0, 0],
    );
    return spanOf(new Uint8Array(Uint32Array.from(words.flat()).buffer), 0);
  });
  expect(keptOf(keys)).toBe(32);
});
