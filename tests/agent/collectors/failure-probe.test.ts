// @module-tag linux
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { FailureProbe } from '@/agent/collectors/failure-probe';
import { FakeClock } from '@/tests/support/fake-clock';

const [EXT4, XFS, NFS] = [0xef53, 0x58465342, 0x6969];

/** A real directory at the mount point /srv, whose calls fail with the codes in `errors`. */
function volume(files: string[], mountinfo = '') {
  const root = mkdtempSync(join(tmpdir(), 'opsbro-probe-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const at = (name: string) => join(root, 'srv', name);
  const add = (name: string) => {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), '');
  };
  mkdirSync(at(''));
  files.forEach(add);
  const errors: { stat?: string; open?: string; sync?: string } = {};
  const opened: string[] = [];
  const failure = (code?: string) =>
    code && Promise.reject(Object.assign(new Error(code), { code }));
  const clock = new FakeClock();
  const probe = new FailureProbe(clock, root, () => mountinfo, {
    stat: (path) => failure(errors.stat) || stat(path),
    async open(path, flags) {
      if (path !== join(root, 'srv')) opened.push(path.slice(root.length));
      const file = await (failure(errors.open) || open(path, flags));
      return { close: () => file.close(), sync: () => failure(errors.sync) || file.sync() };
    },
  });
  return { at, add, clock, errors, opened, hasFailed: (type) => probe.hasFailed('/srv', type) };
}

test.each([
  [EXT4, 'open', 'EIO', true],
  [XFS, 'stat', 'EIO', true],
  [EXT4, 'open', 'EACCES', undefined],
  [EXT4, 'open', 'EAGAIN', undefined],
  [XFS, 'stat', 'EACCES', undefined],
  [NFS, 'stat', 'EIO', false],
])('type %d, whose %s returns %s, has failed: %s', async (type, call, code, expected) => {
  const { clock, errors, hasFailed } = volume(['a/b/file']);
  expect(await hasFailed(type)).toBe(false);
  errors[call] = code;
  expect(await hasFailed(type)).toBe(expected);
  errors[call] = undefined;
  await clock.advance(60_000);
  expect(await hasFailed(type)).toBe(false);
});

test('a file system that failed before the first probe is found', async () => {
  const { errors, hasFailed } = volume(['a/file']);
  errors.open = 'EIO';
  expect([await hasFailed(EXT4), await hasFailed(EXT4)]).toEqual([true, true]);
});

test('links, FIFOs and other mounts are never opened', async () => {
  const mounts =
    '1 0 0:9 / /srv/n\\040as rw - nfs a:/ rw\n2 0 8:1 /x /srv/bound ro - ext4 /dev/a rw';
  const { at, opened, hasFailed } = volume(['n as/file', 'bound', 'z/y/file'], mounts);
  symlinkSync(at('z/y/file'), at('link'));
  execFileSync('mkfifo', [at('fifo')]);
  await hasFailed(EXT4);
  expect(opened).toEqual(['/srv/z/y/file']);
});

test('another file is used once the first is deleted, or an empty file system gets one', async () => {
  const { at, add, clock, opened, hasFailed } = volume([]);
  await hasFailed(EXT4);
  add('first');
  await clock.advance(60_000);
  await hasFailed(EXT4);
  rmSync(at('first'));
  add('second');
  await hasFailed(EXT4);
  expect(opened).toEqual(['/srv/first', '/srv/first', '/srv/second']);
});

test.each([[[]], [[`${'deep/'.repeat(40)}file`]]])(
  'a file system with the files %j is probed through its directory',
  async (files) => {
    const { errors, hasFailed } = volume(files);
    expect(await hasFailed(EXT4)).toBe(false);
    errors.sync = 'EIO';
    expect([await hasFailed(EXT4), await hasFailed(EXT4)]).toEqual([true, true]);
  },
);

test('a file system with a file is never synchronized', async () => {
  const { errors, hasFailed } = volume(['file']);
  errors.sync = 'EIO';
  expect(await hasFailed(EXT4)).toBe(false);
});
