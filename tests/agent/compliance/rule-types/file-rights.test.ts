// @module-tag linux
import { execFileSync } from 'node:child_process';
import { chownSync, existsSync, statSync, symlinkSync } from 'node:fs';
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

test('the target of a symlink must have the owner too', { tags: ['root'] }, async () => {
  machine.put('/srv/crontab', '');
  chownSync(machine.at('/srv/crontab'), 9, 9);
  symlinkSync('../srv/crontab', machine.at('/etc/crontab'));
  expect(await machine.inspect(fileRights, { file: '/etc/crontab', owner: 'me' })).toMatchObject({
    differences: [{ what: 'owner of /srv/crontab', found: 'news' }],
    changes: [],
  });
});

test.runIf(existsSync('/usr/bin/setfacl')).each([
  ['u:4242:r', 640, ['user:4242:r--']],
  ['g:4242:rw', 664, ['group:4242:rw-']],
  ['u:4242:rw', 600, []],
  ['u:4242:rw', 644, []],
  ['u:4242:r', 664, []],
])('the ACL entry %s widens mode %i by %j', async (entry, permissions, expected) => {
  machine.put('/etc/shadow', '');
  execFileSync('/usr/bin/setfacl', ['-m', entry, machine.at('/etc/shadow')]);
  const { differences } = await machine.mend(fileRights, { file: '/etc/shadow', permissions });
  expect(differences.map(({ found }) => found)).toEqual(expected);
});
