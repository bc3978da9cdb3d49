import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findInstallation } from '@/agent/cli/service/installation';
import { recordedMachine } from './recorded-machine';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'opsbro-installation-'));
  for (const path of ['usr/local/bin', 'usr/local/lib/opsbro/1.0.0', 'etc/opsbro']) {
    mkdirSync(join(folder, path), { recursive: true });
  }
  makeAgentsData('data');
  symlinkSync('/usr/local/lib/opsbro/current/bin/opsbro', join(folder, 'usr/local/bin/opsbro'));
  writeFileSync(join(folder, 'etc/opsbro/agent.yaml'), '');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function makeAgentsData(name: string): void {
  mkdirSync(join(folder, name, 'identity'), { recursive: true });
  writeFileSync(join(folder, name, 'identity/agent.key'), 'a key');
}

const found = (dataDirectory: string | undefined = join(folder, 'data')) =>
  findInstallation({ machine: recordedMachine(folder), manager: undefined, dataDirectory });

test('uninstall lists everything first, then removes it', async () => {
  const installation = found();
  const { removed, left } = await installation.remove();
  expect(removed).toEqual(installation.parts);
  expect(removed.map((path) => path.slice(folder.length))).toEqual([
    ...['/data', '/etc/opsbro/agent.yaml', '/usr/local/bin/opsbro', '/usr/local/lib/opsbro'],
  ]);
  expect(left).toEqual([]);
  expect(existsSync(join(folder, 'etc/opsbro'))).toBe(false);
  expect(found().parts).toEqual([]);
});

test.each([
  ['/usr/local/bin/opsbro', []],
  ['/opt/other/opsbro', ['opsbro']],
])('a link from /usr/bin to %s leaves %j', async (target, left) => {
  mkdirSync(join(folder, 'usr/bin'));
  symlinkSync(target, join(folder, 'usr/bin/opsbro'));
  await found().remove();
  expect(readdirSync(join(folder, 'usr/bin'))).toEqual(left);
});

test('data is kept on request', async () => {
  const installation = findInstallation({
    machine: recordedMachine(folder),
    manager: undefined,
    dataDirectory: undefined,
  });
  await installation.remove();
  expect(readdirSync(folder)).toContain('data');
});

test('a directory that does not belong to an agent is never deleted', () => {
  rmSync(join(folder, 'data/identity'), { recursive: true });
  writeFileSync(join(folder, 'data/somebodys'), '');
  expect(() => found()).toThrow('contains no agent identity');
});

test.each([
  ['a folder called identity, with nothing of an agent in it', () => mkdirSync(at('identity'))],
  ['a link to the identity of another', () => symlinkSync(at('../data/identity'), at('identity'))],
  [
    'a link to the key of another',
    () => {
      mkdirSync(at('identity'));
      symlinkSync(at('../data/identity/agent.key'), at('identity/agent.key'));
    },
  ],
])('a directory containing %s is never deleted', (_what, make) => {
  mkdirSync(join(folder, 'home'));
  make();
  expect(() => found(join(folder, 'home'))).toThrow('contains no agent identity');
});

function at(name: string): string {
  return join(folder, 'home', name);
}

test('unrelated commands, extra settings and link targets are kept', async () => {
  rmSync(join(folder, 'usr/local/bin/opsbro'));
  writeFileSync(join(folder, 'usr/local/bin/opsbro'), 'mine');
  writeFileSync(join(folder, 'etc/opsbro/mine.yaml'), '');
  makeAgentsData('disk');
  symlinkSync(join(folder, 'disk'), join(folder, 'link'));
  const { left } = await found(join(folder, 'link')).remove();
  expect(existsSync(join(folder, 'usr/local/bin/opsbro'))).toBe(true);
  expect(left).toEqual([join(folder, 'etc/opsbro/mine.yaml')]);
  expect(existsSync(join(folder, 'link'))).toBe(false);
  expect(existsSync(join(folder, 'disk/identity'))).toBe(true);
});

const canMount = spawnSync('unshare', ['--mount', 'true']).status === 0;

test.runIf(canMount).each([
  ['the data directory', 'data'],
  ['a folder in the data directory', 'data/outbox'],
  ['the identity', 'data/identity'],
  ['the settings folder', 'etc/opsbro'],
  ['agent.yaml', 'etc/opsbro/agent.yaml'],
  ['the program', 'usr/local/lib/opsbro'],
])('uninstall empties %s if it is a mount point', { tags: ['root'] }, async (_, name) => {
  const point = join(folder, name);
  mkdirSync(join(folder, 'data/outbox/1'), { recursive: true });
  execFileSync('mount', ['--bind', point, point]);
  try {
    const { mounts } = await found().remove();
    expect(existsSync(join(folder, 'data/identity/agent.key'))).toBe(false);
    expect(existsSync(join(folder, 'data/outbox/1'))).toBe(false);
    expect(existsSync(join(folder, 'usr/local/lib/opsbro/1.0.0'))).toBe(false);
    expect(mounts).toEqual([point]);
  } finally {
    execFileSync('umount', [point]);
  }
});
