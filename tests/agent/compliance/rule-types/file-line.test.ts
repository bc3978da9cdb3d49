// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileLine } from '@/agent/compliance/rule-types/file-line';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const FILE = '/etc/ssh/sshd_config';
const no = { file: FILE, line: 'PermitRootLogin no', match: '^#?PermitRootLogin ' };

test.each([
  [
    'takes the place of the last that matches',
    '#PermitRootLogin x\nA\nPermitRootLogin yes\nB',
    'A\nPermitRootLogin no\nB\n',
  ],
  ['comes to the end where none does', 'A', 'A\nPermitRootLogin no\n'],
  ['stays once', 'PermitRootLogin no\nPermitRootLogin no\n', 'PermitRootLogin no\n'],
  ['is the only one of an empty file', '', 'PermitRootLogin no\n'],
])('a line %s', async (_, before, after) => {
  machine.put(FILE, before);
  expect((await machine.mend(fileLine, no)).differences).toEqual([]);
  expect(machine.text(FILE)).toBe(after);
});

test('a compliant file is unchanged byte for byte', async () => {
  machine.put(FILE, 'A\n\nPermitRootLogin no');
  expect((await machine.inspect(fileLine, no)).changes).toEqual([]);
});

test('only unwanted lines are removed', async () => {
  machine.put(FILE, 'A\nPermitRootLogin yes\n\nB\n');
  await machine.mend(fileLine, { file: FILE, match: '^PermitRoot', present: false });
  expect(machine.text(FILE)).toBe('A\n\nB\n');
});

test('an invalid pattern, a multiline value and a missing line are rejected', async () => {
  await expect(machine.inspect(fileLine, { ...no, match: '(' })).rejects.toThrow('match: ');
  await expect(machine.inspect(fileLine, { ...no, line: 'a\nb' })).rejects.toThrow('one line');
  expect(fileLine.parameters.safeParse({ file: FILE }).error?.message).toContain('expected a line');
});

test.each([
  [{ line: 'debug=1', present: false }, 'debug=0\n'],
  [{ match: '^debug=1$', present: false }, 'debug=0\n'],
  [{ match: '^debug=\\d$', line: 'debug=0' }, 'debug=0\n'],
])('%j finds a line that ends with CRLF', async (rule, after) => {
  machine.put(FILE, 'debug=0\ndebug=1\r\n');
  expect((await machine.mend(fileLine, { file: FILE, ...rule })).differences).toEqual([]);
  expect(machine.text(FILE)).toBe(after);
});
