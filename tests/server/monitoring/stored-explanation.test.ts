import { expect, test } from 'vitest';
import { storedExplanation } from '@/server/monitoring/stored-explanation';

test('opening brackets in a string do not count as nesting', () => {
  const value = [`\\"${'['.repeat(300)}`];
  expect(storedExplanation(JSON.stringify(value))).toEqual(value);
});

test('closing brackets in a string do not hide excessive nesting', () => {
  const [open, close] = ['['.repeat(300), ']'.repeat(300)];
  expect(storedExplanation(`["${close}",${open}${close}]`)).toBeNull();
});
