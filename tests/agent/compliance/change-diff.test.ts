import { expect, test } from 'vitest';
import type { Change } from '@/agent/compliance/planning/change';
import { changeDiff } from '@/agent/compliance/planning/change-diff';

const numbers = Array.from({ length: 200 }, (_, at) => `${at + 1}\n`);
const edited = (edits: Record<number, string>) =>
  numbers.map((line, at) => edits[at + 1] ?? line).join('');

test.each([
  ['distant edits', edited({ 5: 'a\n', 195: 'b\n' }), ['-2,7 +2,7', '-192,7 +192,7'], 4],
  ['edits with adjoining context', edited({ 5: 'a\n', 12: 'b\n' }), ['-2,14 +2,14'], 4],
  ['edits just too far apart', edited({ 5: 'a\n', 13: 'b\n' }), ['-2,7 +2,7', '-10,7 +10,7'], 4],
  [
    'an insertion and a removal',
    edited({ 1: 'a\n1\n', 200: '' }),
    ['-1,3 +1,4', '-197,4 +198,3'],
    2,
  ],
  ['a lost final newline', edited({ 1: '', 200: '200' }), ['-1,4 +1,3', '-197,4 +196,4'], 3],
  ['an emptied file', '', ['-1,200 +0,0'], 200],
])('a preview shows only the changed lines for %s', (_, content, hunks, changed) => {
  const diff = changeDiff({ is: 'file', path: '/a', was: edited({}), content } as Change);
  expect(diff.match(/(?<=^@@ ).*(?= @@)/gm)).toEqual(hunks);
  expect(diff.match(/^[+-]\w/gm)).toHaveLength(changed);
});

test('two edits in a long file are four changed lines, and a rewrite shows every line', () => {
  const was = Array.from({ length: 5_000 }, (_, at) => `${at}\n`).join('');
  const changed = (content: string) =>
    changeDiff({ is: 'file', path: '/a', was, content } as Change).match(/^[+-]\w/gm);
  expect(changed(was.replace(/^(5|4995)$/gm, 'x'))).toHaveLength(4);
  expect(changed(was.replaceAll('\n', 'x\n'))).toHaveLength(10_000);
});
