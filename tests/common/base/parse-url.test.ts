import { expect, test } from 'vitest';
import { isUrl, parseUrl } from '@/common/base/parse-url';

/** How Node.js decodes the UTF-8 bytes of a header. */
const header = (text: string) => Buffer.from(text).toString('latin1');

test.each([
  [header('http://ops.example.org。evil:1'), false],
  [header('http://ｅxample.org'), false],
  [header('http://ü.example'), true],
  ['http://ü.example', true],
  ['http://é.fr/', true],
])('%s is judged the same before and after optimisation', (text, isValid) => {
  for (let call = 0; call < 20_000; call++) isUrl('http://example.org');
  expect(new Set(Array.from({ length: 1_000 }, () => isUrl(text)))).toEqual(new Set([isValid]));
});

test('a relative address needs a base', () => {
  expect(parseUrl('/next')).toBeUndefined();
  expect(parseUrl('/next', 'http://example.org/a')?.href).toBe('http://example.org/next');
});
