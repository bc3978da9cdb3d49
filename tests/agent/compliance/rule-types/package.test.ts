// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runCommand } from '@/agent/compliance/applying/run-command';
import { createMachineView } from '@/agent/compliance/inspection/machine-view';
import { compareApkVersions } from '@/agent/compliance/inspection/packages/compare-versions';
import { packageInstalled } from '@/agent/compliance/rule-types/package';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

test('packages missing from dpkg are installed by argument list', async () => {
  machine.put(
    '/var/lib/dpkg/status',
    'Package: nginx\nStatus: install ok installed\nArchitecture: amd64\nVersion: 1.22.1-9\n\nPackage: gone\nStatus: deinstall ok config-files\n',
  );
  machine.put('/usr/bin/apt-get', '');
  const wanted = { packages: ['nginx', 'gone'] };
  const { differences, changes } = await machine.inspect(packageInstalled, wanted);
  expect(differences).toEqual([
    { what: 'package gone', expected: 'installed', found: 'not installed' },
  ]);
  expect(changes).toMatchObject([
    { words: expect.arrayContaining(['update']) },
    { object: 'package gone' },
  ]);
  const [, change] = changes;
  expect(change?.is === 'command' && change.words.slice(-3)).toEqual(['install', '--', 'gone']);

  const none = await machine.inspect(packageInstalled, { ...wanted, installed: false });
  expect(none.changes).toMatchObject([{ object: 'package nginx' }]);
});

test.each([
  ['triggers-pending', 0],
  ['triggers-awaited', 0],
  ['unpacked', 1],
  ['half-configured', 1],
  ['half-installed', 1],
])('a package that is %s is not absent', async (state, missing) => {
  machine.put(
    '/var/lib/dpkg/status',
    `Package: telnetd\nStatus: install ok ${state}\nVersion: 1\n`,
  );
  machine.put('/usr/bin/apt-get', '');
  const inspect = (installed: boolean) =>
    machine.inspect(packageInstalled, { packages: ['telnetd'], installed });
  expect((await inspect(false)).differences).toHaveLength(1);
  expect((await inspect(true)).differences).toHaveLength(missing);
});

test('a version below the minimum is upgraded to the latest', async () => {
  machine.put('/lib/apk/db/installed', 'P:nginx\nV:1.22.1-r9\n\nP:busybox\nV:1.36.0-r1\n');
  machine.put('/etc/apk/world', '');
  const wanted = { packages: ['nginx'], at_least: '1.24' };
  const { differences, changes } = await machine.inspect(packageInstalled, wanted);
  expect(differences).toMatchObject([{ expected: '1.24 or newer', found: 'installed, 1.22.1-r9' }]);
  expect(changes).toMatchObject([
    { words: ['apk', 'update'] },
    { words: ['apk', 'add', '--upgrade', '--', 'nginx'] },
  ]);
  expect((await machine.inspect(packageInstalled, { ...wanted, at_least: 1 })).changes).toEqual([]);
});

test('a version with a point needs quotes, since the number 1.20 is 1.2', () => {
  const read = packageInstalled.parameters.safeParse({ packages: ['nginx'], at_least: 1.2 });
  expect(read.error?.issues[0]?.message).toContain('in quotes');
});

test('pacman is detected by its binary, and its packages by their folders', async () => {
  machine.put('/var/lib/pacman/local/gcc-libs-13.2.1-3/desc', '');
  machine.put('/usr/bin/pacman', '');
  const { changes } = await machine.inspect(packageInstalled, { packages: ['gcc-libs', 'gcc'] });
  expect(changes).toMatchObject([{ object: 'package index' }, { object: 'package gcc' }]);
});

test('an unreadable rpm database does not count as "not installed"', async () => {
  machine.put('/var/lib/rpm/rpmdb.sqlite', '');
  const inspect = (stderr: string) => {
    const exit = {
      is: 'ended',
      code: 1,
      stdout: 'package rsh is not installed\n',
      stderr,
    } as const;
    return packageInstalled.inspect(
      packageInstalled.parameters.parse({ packages: ['rsh'], installed: false }),
      createMachineView({ root: machine.root, run: async () => exit }),
    );
  };
  expect((await inspect('')).differences).toEqual([]);
  await expect(inspect('error: cannot open Packages database in /var/lib/rpm\n')).rejects.toThrow(
    'cannot open Packages database',
  );
});

test('a host without a package database cannot be evaluated', async () => {
  const looked = machine.inspect(packageInstalled, { packages: ['nginx'] });
  await expect(looked).rejects.toThrow('no dpkg, apk, pacman or rpm database');
});

test('a name cannot be a command-line option', () => {
  expect(packageInstalled.parameters.safeParse({ packages: ['--purge'] }).success).toBe(false);
});

async function installCommands(program: string) {
  machine.put('/lib/apk/db/installed', 'P:busybox\nV:1\n');
  machine.put(`/usr/bin/${program}`, '');
  const { changes } = await machine.inspect(packageInstalled, { packages: ['nginx'] });
  return changes.filter((change) => change.is === 'command');
}

test.each([
  ['dnf', /^dnf --assumeyes install nginx$/],
  ['apt-get', /DPkg::Lock::Timeout=120/],
  ['zypper', /ZYPP_LOCK_TIMEOUT=120/],
])('the %s command matches %s', async (program, pattern) => {
  expect((await installCommands(program)).at(-1)?.words.join(' ')).toMatch(pattern);
});

test.each([
  ['apt-get', 100, 'rejected'],
  ['zypper', 104, 'rejected'],
  ['zypper', 106, 'fulfilled'],
  ['zypper', 107, 'fulfilled'],
])(
  '%s exits with %i: the refresh passes and the installation is %s',
  async (program, code, status) => {
    const run = async () => ({ is: 'ended', code, stdout: '', stderr: '' }) as const;
    const commands = await installCommands(program);
    const results = await Promise.allSettled(
      commands.map((command) => runCommand(command, { run, writer: machine.writer })),
    );
    expect(results).toMatchObject([{ status: 'fulfilled' }, { status }]);
  },
);

test('apk suffixes sort around the release', async () => {
  const versions =
    '1.2_alpha 1.2_pre2 1.2_rc1 1.2 1.2_svn1 1.2_git1 1.2_p1 1.2a 1.2.0015 1.2.002 1.2.09 1.2.1'.split(
      ' ',
    );
  expect(versions.toReversed().sort(compareApkVersions)).toEqual(versions);
  machine.put('/lib/apk/db/installed', 'P:nginx\nV:1.2_rc1-r0\n');
  machine.put('/etc/apk/world', '');
  expect(
    (await machine.inspect(packageInstalled, { packages: ['nginx'], at_least: '1.2' })).differences,
  ).toHaveLength(1);
});

test('CoreOS installs with rpm-ostree although it has dnf', async () => {
  machine.put('/run/ostree-booted', '');
  expect((await installCommands('dnf')).map(({ words }) => words.join(' '))).toEqual([
    'rpm-ostree refresh-md',
    'rpm-ostree install --apply-live --assumeyes --idempotent nginx',
  ]);
});

test.each([
  ['remove', { installed: false }],
  ['upgrade', { at_least: '2' }],
])('on CoreOS, a package to %s is drift that needs manual remediation', async (verb, wanted) => {
  machine.put('/run/ostree-booted', '');
  machine.put('/lib/apk/db/installed', 'P:nginx\nV:1\n');
  expect(await machine.inspect(packageInstalled, { packages: ['nginx'], ...wanted })).toMatchObject(
    {
      differences: [{ what: 'package nginx' }],
      changes: [],
      remark: `${verb} nginx with rpm-ostree and reboot`,
    },
  );
});
