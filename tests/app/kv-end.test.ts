import { expect, test } from 'vitest';
import { endOf, errorOfSpan } from '@/app/(dashboard)/cluster/_components/keys/kv-end';

const ending = { expiresMs: 1_000 };

test.each([
  ['', null, {}],
  ['', { expiresMs: null }, {}],
  ['', ending, { keepTtl: true }],
  ['never', ending, {}],
  [' 1h ', ending, { ttlMs: 3_600_000 }],
])('expiry input %j for the existing entry %j is written as %j', (span, known, write) => {
  expect(endOf(span, known)).toEqual(write);
  expect(errorOfSpan(span)).toBeUndefined();
});

test('an invalid duration is reported', () => {
  expect(errorOfSpan('soon')).toMatch(/^Expected a duration .*, or never\.$/);
});
