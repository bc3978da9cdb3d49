import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createFileReader } from '@/agent/compliance/files/file-reader';
import { FileWriter } from '@/agent/compliance/files/file-writer';
import type { FileChange } from '@/agent/compliance/planning/change';
import { runProgram } from '../run-program';

let root: string;
let writer: FileWriter;
const at = (path: string) => join(root, path);

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'opsbro-writer-')));
  mkdirSync(at('etc'));
  writer = new FileWriter({ root, run: runProgram });
});

afterEach(() => rmSync(root, { recursive: true }));

const write = (path: string, content: string, was: string | null): FileChange => ({
  is: 'file',
  path,
  content,
  was,
  rights: {},
});

test('a file that is replaced keeps its mode, its owner and its extended attributes', async () => {
  writeFileSync(at('etc/motd'), 'old');
  chmodSync(at('etc/motd'), 0o640);
  const attribute = (code: string) =>
    spawnSync('python3', ['-c', `import os,sys; ${code}`, at('etc/motd')], { encoding: 'utf8' });
  const isSet = attribute("os.setxattr(sys.argv[1], 'user.opsbro', b'kept')").status === 0;
  const before = statSync(at('etc/motd'));

  await writer.apply(write('/etc/motd', 'new', 'old'), '.fresh');

  const after = statSync(at('etc/motd'));
  expect(readFileSync(at('etc/motd'), 'utf8')).toBe('new');
  expect(after.ino).not.toBe(before.ino);
  expect([after.mode, after.uid, after.gid]).toEqual([before.mode, before.uid, before.gid]);
  if (isSet) {
    expect(attribute("print(os.getxattr(sys.argv[1], 'user.opsbro').decode())").stdout).toBe(
      'kept\n',
    );
  }
  expect(readdirSync(at('etc'))).toEqual(['motd']);
});

test('new content is never readable under the old, looser permissions', async () => {
  writeFileSync(at('etc/key'), 'old', { mode: 0o644 });
  const check = ['sh', '-c', `stat -Lc %a "$0" >> ${at('seen')}`, '{file}'];
  const change = { ...write('/etc/key', 'secret', 'old'), rights: { mode: 0o600 }, check };
  await writer.apply(change, '.fresh');
  const modes = [readFileSync(at('seen'), 'utf8'), statSync(at('etc/key')).mode & 0o777];
  expect(modes).toEqual(['600\n', 0o600]);
});

test('with the cp of busybox a file keeps its mode, and can be replaced', async () => {
  const usage = ['sh', '-c', 'echo "BusyBox v1.36.1 multi-call binary." >&2; exit 1'];
  const alpine = new FileWriter({ root, run: () => runProgram(usage) });
  writeFileSync(at('etc/motd'), 'old');
  chmodSync(at('etc/motd'), 0o640);
  await alpine.apply(write('/etc/motd', 'new', 'old'), '.fresh');
  expect(readFileSync(at('etc/motd'), 'utf8')).toBe('new');
  expect(statSync(at('etc/motd')).mode & 0o777).toBe(0o640);
});

test('a file modified since inspection is left unchanged', async () => {
  writeFileSync(at('etc/motd'), 'by a person');
  await expect(writer.apply(write('/etc/motd', 'new', 'old'), '.fresh')).rejects.toThrow(
    '/etc/motd was modified by another process',
  );
  await expect(writer.apply(write('/etc/motd', 'new', null), '.fresh')).rejects.toThrow(
    'modified by another process',
  );
  expect(readFileSync(at('etc/motd'), 'utf8')).toBe('by a person');
  expect(readdirSync(at('etc'))).toEqual(['motd']);
});

test('no symlink in the path is followed', async () => {
  mkdirSync(at('secret'));
  writeFileSync(at('secret/shadow'), 'secret');
  symlinkSync('../secret', at('etc/way'));
  symlinkSync('../secret/shadow', at('etc/end'));

  await expect(writer.apply(write('/etc/way/shadow', 'x', 'secret'), '.fresh')).rejects.toThrow(
    '/etc/way is a symlink to ../secret, and symlinks are not followed; use the target path in the rule',
  );
  await expect(writer.apply(write('/etc/end', 'x', 'secret'), '.fresh')).rejects.toThrow('link');
  const rights = { is: 'rights', path: '/etc/end', rights: { mode: 0o777 } } as const;
  await expect(writer.apply(rights, '.fresh')).rejects.toThrow('/etc/end cannot be changed: it is');
  await expect(createFileReader(root).text('/etc/end')).rejects.toThrow(
    'symlinks are not followed',
  );

  expect(readFileSync(at('secret/shadow'), 'utf8')).toBe('secret');
  expect(statSync(at('secret/shadow')).mode & 0o777).not.toBe(0o777);
});

test('hard-linked files and pipes are left unchanged', async () => {
  writeFileSync(at('etc/shadow'), 'secret');
  linkSync(at('etc/shadow'), at('etc/mine'));
  execFileSync('mkfifo', [at('etc/pipe')]);
  const open = { mode: 0o666 };
  const refused = [
    [{ is: 'rights', path: '/etc/mine', rights: open }, 'has 2 hard links'],
    [{ is: 'rights', path: '/etc/pipe', rights: open }, 'is not a regular file'],
    [write('/etc/pipe', 'x', ''), 'is not a regular file'],
  ] as const;
  for (const [change, why] of refused) {
    await expect(writer.apply(change, '.fresh')).rejects.toThrow(why);
  }
  expect(statSync(at('etc/shadow')).mode & 0o777).not.toBe(0o666);
});

test.each(['etc/motd', '/etc/../motd', '/etc//motd', '/etc/', '/', '/a\0b'])(
  '%j is an invalid rule path',
  async (path) => {
    await expect(createFileReader(root).facts(path)).rejects.toThrow(
      /absolute path|root directory/,
    );
  },
);

test('directories and links are created, and rolled back if unchanged', async () => {
  const rights = { mode: 0o750 };
  await writer.apply({ is: 'directory', path: '/etc/site', rights }, '.fresh');
  expect(statSync(at('etc/site')).mode & 0o777).toBe(0o750);
  const link = { is: 'link', path: '/etc/site/now' } as const;
  await writer.apply({ ...link, target: 'v1', was: null }, '.fresh');
  await writer.apply({ ...link, target: 'v2', was: 'v1' }, '.fresh');
  expect(readlinkSync(at('etc/site/now'))).toBe('v2');

  const remove = { is: 'remove', path: '/etc/site/now' } as const;
  const wrong = writer.apply({ ...remove, was: { is: 'link', target: 'v1' } }, '.fresh');
  await expect(wrong).rejects.toThrow('modified by another process');
  await writer.apply({ ...remove, was: { is: 'link', target: 'v2' } }, '.fresh');
  await writer.apply({ is: 'remove', path: '/etc/site', was: { is: 'directory' } }, '.fresh');
  expect(readdirSync(at('etc'))).toEqual([]);
});
