// @module-tag linux
import { chownSync, statSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileRights } from '@/agent/compliance/rule-types/file-rights';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test('loosened permissions are detected and restored', async () => {
  machine.put('/etc/shadow', 'secret', 0o666);
  const wanted = { file: '/etc/shadow', owner: 'me', permissions: 640 };
  const { differences } = await machine.inspect(fileRights, wanted);
  expect(differences).toEqual([
    { what: 'permissions of /etc/shadow', expected: '640', found: '666' },
  ]);
  expect((await machine.mend(fileRights, wanted)).differences).toEqual([]);
  expect(statSync(machine.at('/etc/shadow')).mode & 0o777).toBe(0o640);
});

test('owner and group are reported by name', { tags: ['root'] }, async () => {
  machine.put('/etc/passwd-', '');
  chownSync(machine.at('/etc/passwd-'), 9, 9);
  const wanted = { file: '/etc/passwd-', owner: 'me', group: 'me' };
  const { differences } = await machine.inspect(fileRights, wanted);
  expect(differences.map(({ found }) => found)).toEqual(['news', 'news']);
  expect((await machine.mend(fileRights, wanted)).differences).toEqual([]);
});

test('a missing file is reported, not created', async () => {
  const finding = await machine.inspect(fileRights, { file: '/etc/none', permissions: '0644' });
  expect(finding).toMatchObject({ changes: [], remark: 'this rule does not create files' });
});

test('an unknown user is reported by name', async () => {
  const looked = machine.inspect(fileRights, { file: '/etc/group', owner: 'nobody-here' });
  await expect(looked).rejects.toThrow('user nobody-here does not exist on this host');
});
