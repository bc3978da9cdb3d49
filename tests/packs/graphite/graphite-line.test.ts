import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readGraphiteLine } from '@/packs/graphite/graphite-line';

test.each([
  ['local.random.diceroll 4 1700000000', 'local.random.diceroll', 4, 1_700_000_000],
  ['local.random.diceroll 4.5 -1', 'local.random.diceroll', 4.5, undefined],
  ['local.random.diceroll -1e3', 'local.random.diceroll', -1_000, undefined],
  [
    'disk.used;server=web01;datacenter=dc1 1 1700000000.5',
    'disk.used.datacenter=dc1.server=web01',
    1,
    1_700_000_000.5,
  ],
])('%s', (line, path, value, atSeconds) => {
  expect(readGraphiteLine(line)).toEqual({
    name: expect.objectContaining({ path }),
    value,
    atSeconds,
  });
});

test.each(['a', 'a nan 1', 'a 1 now', 'a 1 2 3', '... 1 2', 'a;b 1 2', '1700000000'])(
  'malformed: %s',
  (line) => {
    expect(readGraphiteLine(line)).toBe('malformed');
  },
);

test('any input is rejected or has a finite value', async () => {
  const piece = fc.oneof(fc.constantFrom(' ', ';', '=', '1', '-1', 'e', '.'), fc.string());
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 30 }), (pieces) => {
      const read = readGraphiteLine(pieces.join(''));
      if (typeof read !== 'string') expect(Number.isFinite(read.value)).toBe(true);
    }),
  );
});
