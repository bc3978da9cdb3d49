import * as fc from 'fast-check';
import { compress } from 'snappyjs';
import { expect, test } from 'vitest';
import { decompressSnappy } from '@/server/metrics/prometheus/snappy';

const textOf = (block: Iterable<number>) =>
  Buffer.from(decompressSnappy(Uint8Array.from(block), 1e6)).toString();

test('output of snappyjs is restored, including long literals and overlapping copies', async () => {
  const word = fc.oneof(fc.string(), fc.string({ minLength: 50, maxLength: 400, size: 'max' }));
  await fc.assert(
    fc.property(fc.array(fc.tuple(word, fc.nat(30))), (runs) => {
      const text = runs
        .map(([part, count]) => part.repeat(count))
        .join('')
        .repeat(2);
      expect(textOf(compress(Buffer.from(text)))).toBe(text);
    }),
  );
});

test('a copy can have a four-byte offset', () => {
  expect(textOf([5, 4, 97, 98, 11, 2, 0, 0, 0])).toBe('ababa');
});

test.each([
  [[], 'truncated'],
  [[5, 0, 97, 2, 1], 'truncated'],
  [[5, 0, 97], '1 bytes instead of 5'],
  [[1, 4, 97, 98], '2 bytes instead of 1'],
  [[5, 0, 97, 1, 0], 'invalid offset'],
  [[5, 0, 97, 1, 2], 'invalid offset'],
])('the block %j is rejected: %s', (block, reason) => {
  expect(() => textOf(block)).toThrow(reason);
});
