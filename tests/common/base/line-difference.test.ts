import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { lineDifference } from '@/common/base/line-difference';

const shown = (before: string, after: string) =>
  lineDifference(before, after).map(
    ({ is, text }) => `${{ same: ' ', added: '+', removed: '-' }[is]}${text}`,
  );

test('one changed line is one removed and one added, and all others are the same', () => {
  expect(shown('a\nb\nc\nd\n', 'a\nx\nc\nd\n')).toEqual([' a', '-b', '+x', ' c', ' d']);
  expect(shown('', 'a\n')).toEqual(['+a']);
  expect(shown('a\nb\na\n', 'b\na\nb\n')).toEqual(['-a', ' b', ' a', '+b']);
});

test('both texts can be reconstructed from the diff', async () => {
  const text = fc.array(fc.constantFrom('a', 'b', 'c', '')).map((lines) => `${lines.join('\n')}\n`);
  await fc.assert(
    fc.property(text, text, (before, after) => {
      const lines = lineDifference(before, after);
      const without = (is: string) =>
        `${lines.flatMap((line) => (line.is === is ? [] : [line.text])).join('\n')}\n`;
      expect([without('added'), without('removed')]).toEqual([before, after]);
    }),
  );
});
