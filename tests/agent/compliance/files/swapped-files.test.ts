// @module-tag linux
import * as fs from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openParent } from '@/agent/compliance/files/directory-handle';
import { openFile } from '@/agent/compliance/files/file-reader';
import { requireOneName } from '@/agent/compliance/files/preconditions';
import type { FilesChange } from '@/agent/compliance/planning/change';
import { directory } from '@/agent/compliance/rule-types/directory';
import { fileRights } from '@/agent/compliance/rule-types/file-rights';
import { SmallMachine } from '../small-machine';

// Deterministic versions of the races that `npm run lab -- link-races` hits at random.
let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
  fs.mkdirSync(machine.at('/home'));
});
afterEach(() => machine.remove());

test('a hard link removed after opening is still detected', async () => {
  fs.linkSync(machine.at('/etc/passwd'), machine.at('/home/mine'));
  await using held = await openParent(machine.root, '/home/mine');
  if (held === undefined) throw new Error('/home is missing');
  await using file = await openFile(held);
  fs.unlinkSync(machine.at('/home/mine'));
  await expect(requireOneName(file, held)).rejects.toThrow('modified by another process');
});

test("a user's program does not become setuid root after chown", { tags: ['root'] }, async () => {
  machine.put('/home/tool', '');
  fs.chownSync(machine.at('/home/tool'), 9, 9);
  fs.chmodSync(machine.at('/home/tool'), 0o6755);
  await machine.mend(fileRights, { file: '/home/tool', owner: '0', group: '0' });
  expect(machine.mode('/home/tool')).toBe(0o755);
});

test('a file swapped in for a directory does not get its permissions', async () => {
  const { changes } = await machine.inspect(directory, { directory: '/home', permissions: '2775' });
  fs.rmdirSync(machine.at('/home'));
  machine.put('/home', '');
  await expect(machine.writer.apply(changes[0] as FilesChange, '.fresh')).rejects.toThrow(
    '/home cannot be changed: not a directory',
  );
  expect(machine.mode('/home')).toBe(0o644);
});

test('a completed change succeeds regardless of its staging directory', async () => {
  const check = ['mv', machine.at('/home/.fresh'), machine.at('/home/moved')];
  const change = { is: 'file', path: '/home/a', content: 'new', was: null, rights: {} } as const;
  await machine.writer.apply({ ...change, check }, '.fresh');
  expect(machine.text('/home/a')).toBe('new');
});
