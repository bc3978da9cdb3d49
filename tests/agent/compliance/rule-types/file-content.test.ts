// @module-tag linux
import { chmodSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileContent } from '@/agent/compliance/rule-types/file-content';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const wanted = { file: '/etc/motd', content: 'Welcome.\nBe kind.\n' };

test('different content is reported by its first differing line and replaced', async () => {
  machine.put('/etc/motd', 'Welcome.\nGo away.\n');
  const { differences } = await machine.inspect(fileContent, wanted);
  expect(differences).toEqual([
    { what: 'line 2 of /etc/motd', expected: '"Be kind."', found: '"Go away."' },
  ]);
  expect((await machine.mend(fileContent, wanted)).differences).toEqual([]);
  expect(machine.text('/etc/motd')).toBe(wanted.content);
});

test('a missing file is created with its permissions, and a longer one is truncated', async () => {
  const rights = { ...wanted, permissions: '644' };
  expect((await machine.mend(fileContent, rights)).differences).toEqual([]);
  machine.put('/etc/motd', `${wanted.content}more\n`);
  const { differences } = await machine.inspect(fileContent, rights);
  expect(differences).toMatchObject([{ expected: 'no such line', found: '"more"' }]);
});

test('a binary file is not overwritten', async () => {
  writeFileSync(machine.at('/etc/motd'), Uint8Array.of(0xff, 0xfe, 0x00));
  await expect(machine.inspect(fileContent, wanted)).rejects.toThrow(
    '/etc/motd is not valid UTF-8',
  );
});

test.each([
  ['lies in a closed directory', 0o700, {}],
  ['shall be closed', 0o755, { permissions: '600' }],
])('no content is reported for a file that %s', async (_, mode, rights) => {
  machine.put('/etc/app/key', 'old secret\n');
  chmodSync(machine.at('/etc/app'), mode);
  const key = { file: '/etc/app/key', content: 'new secret\n', ...rights };
  const { differences } = await machine.inspect(fileContent, key);
  expect(differences[0]?.what).toBe('line 1 of /etc/app/key');
  expect(JSON.stringify(differences)).not.toContain('secret');
});
