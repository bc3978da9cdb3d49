// @module-tag linux
import { symlinkSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, test } from 'vitest';
import { authorizedKeys } from '@/agent/compliance/rule-types/authorized-keys';
import { fileBlock } from '@/agent/compliance/rule-types/file-block';
import { fileContent } from '@/agent/compliance/rule-types/file-content';
import { fileLine } from '@/agent/compliance/rule-types/file-line';
import { symlink } from '@/agent/compliance/rule-types/symlink';
import { allowlistRefusal } from '@/agent/compliance/safeguards/allowlist';
import { SmallMachine } from './small-machine';

const [ONE, TWO] = ['B', 'C'].map((letter) => `ssh-ed25519 AAAA${letter.repeat(40)}`);
let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
  machine.put('/srv/a', 'old\n');
  return () => machine.remove();
});

test('binary files and links are removed, but not link targets or directories', async () => {
  writeFileSync(machine.at('/srv/binary'), Buffer.from([255, 0]));
  symlinkSync('a', machine.at('/srv/link'));
  symlinkSync('none', machine.at('/srv/broken'));
  for (const file of ['/srv/binary', '/srv/broken', '/none/a'])
    expect((await machine.mend(fileContent, { file, present: false })).differences).toEqual([]);
  await machine.mend(symlink, { link: '/srv/link', present: false });
  expect((await machine.mend(symlink, { link: '/srv/a', present: false })).remark).toContain(
    'a file',
  );
  expect((await machine.mend(fileContent, { file: '/srv', present: false })).remark).toContain(
    'a directory',
  );
  expect(machine.names('/srv')).toEqual(['a']);
});

test('omitted content does not empty a file', async () => {
  await expect(machine.inspect(fileContent, { file: '/srv/a' })).rejects.toThrow(
    'expected content',
  );
});

test('a key is revoked in every file, whatever its options', async () => {
  machine.put('/home/me/.ssh/authorized_keys2', `no-pty ${ONE} laptop\n# note\n${TWO}\n`);
  for (const user of ['me', 'gone'])
    expect(
      (await machine.mend(authorizedKeys, { user, keys: [ONE], present: false })).differences,
    ).toEqual([]);
  expect(machine.names('/home/me/.ssh')).toEqual(['authorized_keys2']);
  expect(machine.text('/home/me/.ssh/authorized_keys2')).toBe(`# note\n${TWO}\n`);
});

test('keys may be a rendered list, and get a missing home', async () => {
  machine.put('/home/other', '');
  await machine.mend(authorizedKeys, { user: 'me', keys: `${ONE} a,${TWO}` });
  expect(machine.text('/home/me/.ssh/authorized_keys')).toBe(`${ONE} a\n${TWO}\n`);
  for (const keys of ['', `${ONE} a,no-pty ${TWO}`])
    expect(authorizedKeys.parameters.safeParse({ user: 'me', keys }).success).toBe(false);
});

test.each([
  [{ content: 'new' }, fileContent],
  [{ line: 'new' }, fileLine],
  [{ block: 'new', start: '#a', end: '#b' }, fileBlock],
])('check validates %j and needs the allowlist', async (more, type) => {
  const wanted = (check: unknown) => ({ file: '/srv/a', ...more, check });
  const { changes } = await machine.inspect(type, wanted('cat {file}'));
  expect(
    changes.map((each) =>
      allowlistRefusal({ enforce: ['*'], files: ['/'], exec: [] }, each, type.name),
    ),
  ).toEqual([expect.stringContaining('validator')]);
  await expect(machine.mend(type, wanted('nginx -t'))).rejects.toThrow('expected {file}');
  await expect(machine.mend(type, wanted('grep other {file}'))).rejects.toThrow('rejected');
  expect(machine.text('/srv/a')).toBe('old\n');
  expect((await machine.mend(type, wanted(['sh', '-c', 'grep new {file}']))).differences).toEqual(
    [],
  );
});
