import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readProgramOutput } from '@/packs/programs/program-output';

const read = (text: string) =>
  Object.fromEntries(readProgramOutput(text).map(({ name, value, unit }) => [name, [value, unit]]));

test.each([
  [
    'JSON',
    '{"queue": {"length": 3, "stuck": false, "name": "x"}, "workers": [1, null]}',
    { 'queue.length': [3, 'count'], 'queue.stuck': [0, 'count'], 'workers.0': [1, 'count'] },
  ],
  ['lines of key=value', 'length=3\nage=1.5s\n', { length: [3, 'count'], age: [1.5, 'seconds'] }],
  [
    'a plugin of Nagios',
    "DISK OK - a=1 | /=2643MB;5948;5958;0;5968\nmore b=2\nand more | '/var log'=5%",
    { '/': [2_643e6, 'bytes'], '/var log': [5, 'percent'] },
  ],
  ['words', 'all is well', {}],
  ['nothing', '', {}],
])('%s', (_, text, values) => {
  expect(read(text)).toEqual(values);
});

test('any output, at any JSON depth, yields at most 200 numbers', async () => {
  expect(readProgramOutput(`${'['.repeat(5_000)}1${']'.repeat(5_000)}`)).toEqual([]);
  expect(readProgramOutput(JSON.stringify(Array.from({ length: 999 }, () => 1)))).toHaveLength(200);
  await fc.assert(
    fc.property(
      fc.oneof(
        fc.json(),
        fc.string({ unit: 'binary' }).map((text) => `x${text}`),
      ),
      (text) => {
        for (const { value } of readProgramOutput(text)) expect(Number.isFinite(value)).toBe(true);
      },
    ),
  );
});

test.each([
  '[OK] queue is fine | waiting=4',
  '[2026-01-02 10:00:00] OK | waiting=4;10;20',
  '[1] job done | waiting=4',
  '{prod} OK\nmore text | waiting=4',
  '{"state": "ok"} | waiting=4',
  '[queue]\nwaiting=4',
  '{"note": "a | b=1", "waiting": 4}',
])('%j has one value', (text) => {
  expect(readProgramOutput(text)).toMatchObject([{ name: 'waiting', value: 4 }]);
});

test.each(['{"note": "a | b=1 c", "waiting"', '[1, 2', '[{"note": "x b=1 y"'])(
  'truncated JSON %j is an error',
  (text) => {
    expect(() => readProgramOutput(text)).toThrow(SyntaxError);
  },
);
