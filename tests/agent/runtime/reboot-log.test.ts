import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openRebootLog, reportedReboots } from '@/agent/runtime/reboots/reboot-log';
import { QuietLog } from '../../support/quiet-log';
import { hostWith } from '../../support/recorded-host';

const FIXTURES = 'tests/fixtures/reboots';
const recorded = (name: string) => readFileSync(join(FIXTURES, name), 'utf8');
const filesOf = (folder: string, directory: string) =>
  Object.fromEntries(
    readdirSync(join(FIXTURES, folder)).map((name) => [
      `${directory}/${name}`,
      recorded(`${folder}/${name}`),
    ]),
  );

const ARCHIVE = '/var/lib/systemd/pstore/7727440652849381379';
const ARCHIVED = filesOf('archived', ARCHIVE);
const SHUT_DOWN = { sysinit: recorded('clean.sysinit') };
const CUT_OFF = { sysinit: recorded('cut.sysinit') };
const HOUR_MS = 3_600_000;
const FIRST_MS = Date.UTC(2026, 0, 1);

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'opsbro-reboot-log-'));
});
afterEach(() => rmSync(root, { recursive: true }));

/** Boots follow each other by an hour. By default, files were written just before this one. */
function start(boot: number, options = {}) {
  const { files = {}, sysinit = '', other = '', wasInterrupted = false } = options;
  const wallMs = FIRST_MS + boot * HOUR_MS;
  const { modifiedMs = wallMs - 60_000, sinceBootMs = 60_000, changes } = options;
  const machine = {
    '/proc/sys/kernel/random/boot_id': `boot-${boot}\n`,
    '/proc/2/comm': 'kthreadd\n',
    '/run/systemd/system/.keep': '',
    '/etc/machine-id': 'a\n',
    '/sys/class/dmi/id/product_uuid': 'b\n',
    '/sys/class/net/eth0/address': '00:00:5e:00:53:01\n',
    '/sys/class/net/eth0/addr_assign_type': '0\n',
    '/sys/class/net/eth0/device/vendor': '',
  };
  const run = async (words: string[]) => {
    expect(words).toContainEqual(expect.stringMatching(/^_BOOT_ID=boot\d$/));
    const stdout = words.includes('UNIT=sysinit.target') ? sysinit : other;
    return { is: 'ended', code: 0, stdout, stderr: '' };
  };
  const host = {
    ...hostWith({ ...machine, ...files }, { wallMs }),
    ...{ run, modifiedMs: () => modifiedMs, sinceBootMs: () => sinceBootMs, ...changes },
  };
  return openRebootLog({ host, log: new QuietLog(), dataDirectory: root, root, wasInterrupted });
}

async function rebootAfter(options) {
  await start(1);
  return (await start(2, options)).reboot;
}

describe('a kernel panic is named with its text', () => {
  const console = recorded('archived/dmesg-erst-7727440652849381377').replace(/^<\d+>/gm, '');
  const SYSRQ = 'sysrq triggered crash';

  test.each([
    ['archived by systemd', ARCHIVED, SYSRQ],
    [
      'left in pstore',
      filesOf('pstore', '/sys/fs/pstore'),
      'Out of memory: compulsory panic_on_oom is enabled',
    ],
    ["from Debian's kdump", { '/var/crash/202601010159/dmesg.202601010159': console }, SYSRQ],
    ["from RHEL's kdump", { '/var/crash/127.0.0.1-2026-01-01/vmcore-dmesg.txt': console }, SYSRQ],
    [
      'from a dump of an oops',
      {
        '/var/crash/1/dmesg.1': '[  9.100000] BUG: kernel NULL pointer dereference, address: 00\n',
      },
      'BUG: kernel NULL pointer dereference, address: 00',
    ],
  ])('%s', async (_, files, text) => {
    const reboot = await rebootAfter({ files });
    expect(reboot.shutdown).toBe('unclean');
    const [summary, path] = reboot.text.split('; see ');
    expect(summary).toBe(`rebooted after a kernel panic: ${text}`);
    expect(files[path]).toContain(text);
  });
});

describe('a panic is not attributed to a later boot', () => {
  test('when its record has been moved, and has a newer time', async () => {
    await start(1);
    await start(2, { files: filesOf('archived', '/sys/fs/pstore') });
    expect((await start(3, { files: ARCHIVED, ...SHUT_DOWN })).reboot.shutdown).toBe('clean');
  });

  test('when it preceded the first start', async () => {
    await start(1, { files: ARCHIVED });
    expect((await start(2, { files: ARCHIVED, ...SHUT_DOWN })).reboot.shutdown).toBe('clean');
  });

  test('when an old record becomes visible only later', async () => {
    const options = { files: ARCHIVED, modifiedMs: FIRST_MS, ...SHUT_DOWN };
    expect((await rebootAfter(options)).shutdown).toBe('clean');
  });
});

test.each([
  ['a file of another user', { '/var/crash/1/dmesg.1': 'Kernel panic - not syncing: x' }, 1_000],
  ['an oops that the kernel survived', { '/sys/fs/pstore/dmesg-erst-1': '[ 9.1] BUG: x\n' }, 0],
])('%s is no panic', async (_, files, uid) => {
  const options = { files, changes: { permissions: () => ({ uid }) }, ...SHUT_DOWN };
  expect((await rebootAfter(options)).shutdown).toBe('clean');
});

const TIMEOUT = { run: async () => ({ is: 'failed', reason: 'timed out after 10 s' }) };

test.each([
  ['a clean reboot', SHUT_DOWN, 'clean'],
  ['a clean reboot after the agent was killed', { ...SHUT_DOWN, wasInterrupted: true }, 'clean'],
  ['a power cut', { ...CUT_OFF, wasInterrupted: true }, 'unclean'],
  ['a power cut after months', { other: recorded('cut.last'), wasInterrupted: true }, 'unclean'],
  ['a power cut while the agent was stopped', CUT_OFF, 'unknown'],
  ['a killed agent and a volatile journal', { wasInterrupted: true }, 'unknown'],
  ['a journal that times out', { changes: TIMEOUT, wasInterrupted: true }, 'unknown'],
])('%s', async (_, options, shutdown) => {
  expect((await rebootAfter(options)).shutdown).toBe(shutdown);
});

test("the initrd's end is no shutdown", async () => {
  await start(1, { sinceBootMs: HOUR_MS / 2 });
  expect((await start(2, SHUT_DOWN)).reboot.shutdown).toBe('unknown');
});

test.skipIf(process.platform !== 'linux').each([
  ['reboot shutdown reboot', '01:59', 'clean'],
  ['reboot shutdown reboot reboot', '01:59', 'unclean'],
  ['reboot', '01:59', 'unknown'],
  ['reboot reboot', '00:10', 'unknown'],
])('without a journal, the wtmp records "%s" until %s mean %s', async (users, time, shutdown) => {
  const lineOf = (user: string) =>
    `[${user === 'reboot' ? 2 : 1}] [00000] [~~  ] [${user}] [~] [6.1.0] [0.0.0.0] [2026-01-01T${time}:00,000000+00:00]\n`;
  const input = users.split(' ').map(lineOf).join('');
  mkdirSync(join(root, 'var/log'), { recursive: true });
  writeFileSync(
    join(root, 'var/log/wtmp'),
    execFileSync('utmpdump', ['-r'], { input, stdio: 'pipe' }),
  );
  expect((await rebootAfter({ wasInterrupted: true })).shutdown).toBe(shutdown);
});

test.each([
  ['a container', { '/proc/2/comm': null }],
  ['a clone with a new machine ID', { '/etc/machine-id': 'c' }],
  ['a clone with a new firmware UUID', { '/sys/class/dmi/id/product_uuid': 'c' }],
  ['a clone with a new MAC address', { '/sys/class/net/eth0/address': '00:00:5e:00:53:02' }],
  ['a host that was suspended', { '/proc/sys/kernel/random/boot_id': 'boot-1' }],
])('%s reports no reboot', async (_, files) => {
  const options = { files: { ...ARCHIVED, ...files }, ...CUT_OFF, wasInterrupted: true };
  expect(await rebootAfter(options)).toBeUndefined();
});

test('a first start reports nothing, and a restart of the agent does not repeat the event', async () => {
  expect((await start(1, { files: ARCHIVED, wasInterrupted: true })).reboot).toBeUndefined();
  expect((await start(2, SHUT_DOWN)).isNew).toBe(true);
  const again = await start(2, { sinceBootMs: 300_000 });
  expect(again.isNew).toBe(false);
  expect(reportedReboots(again, 360_000)).toEqual([
    {
      shutdown: 'clean',
      text: 'rebooted after a clean shutdown',
      age_seconds: 360,
      known_seconds: 300,
    },
  ]);
});
