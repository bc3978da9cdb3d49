import { expect, test } from 'vitest';
import type { Collector } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import clockSync from '@/packs/linux/collectors/clock_sync';
import diskHealth from '@/packs/linux/collectors/disk_health';
import kernelLimits from '@/packs/linux/collectors/kernel_limits';
import packageUpdates from '@/packs/linux/collectors/package_updates';
import reboot from '@/packs/linux/collectors/reboot';
import { surroundings } from '../../agent/monitoring/checks/check-file';
import { packParameters, shippedPack } from '../../support/pack-parameters';
import { packVerdicts } from '../../support/pack-verdicts';
import { collectWith, dataFrom, hostWith } from '../../support/recorded-host';
import { movingHost } from './moving-host';

const pack = shippedPack('linux');
const parameters = packParameters('linux');
const NOT_APPLICABLE = 'not for this machine';
const SYSTEMD = { '/run/systemd/system/.keep': '' };

/** Runs a collector on successive states of one host. */
async function collect(collector: Collector, ...states: Host[]) {
  const { host, moveTo } = movingHost(hostWith({}));
  let data: unknown;
  for (const state of states) {
    moveTo(state);
    data = Object(await collectWith(parameters, collector, host)).data;
  }
  return { [collector.name]: data };
}

function check(name: string, data: object): Promise<string> {
  const json = JSON.parse(JSON.stringify({ hypervisor: { container: 'none' }, ...data }));
  return packVerdicts(
    pack,
    surroundings(() => json),
  ).check(name);
}

function printing(host: Host, output: (words: readonly string[]) => string, stderr = ''): Host {
  return {
    ...host,
    run: async (words) => ({ is: 'ended', code: 0, stdout: output(words), stderr }),
  };
}

// The mount itself is read-only, as in the agent's systemd unit.
const mounted = (options: string) => ({
  '/proc/self/mountinfo': `1 0 8:1 / /srv ro - ext4 /dev/sda1 ${options}\n`,
});
const conntrack = (count: string) => ({
  '/proc/sys/net/netfilter/nf_conntrack_count': count,
  '/proc/sys/net/netfilter/nf_conntrack_max': '100',
});

test.each<[string, Collector, Record<string, string>, Record<string, string>, RegExp]>([
  [
    'read-only',
    diskHealth,
    mounted('ro'),
    { '/etc/fstab': 'UUID=1 /srv/ ext4 defaults' },
    /^critical/,
  ],
  ['conntrack', kernelLimits, conntrack('1'), conntrack('85'), /^warning: 85/],
  [
    'file-descriptors',
    kernelLimits,
    { '/proc/sys/fs/file-nr': '1 0 100' },
    { '/proc/sys/fs/file-nr': '99 0 100' },
    /^critical: 99/,
  ],
  [
    'oom-kills',
    kernelLimits,
    { '/proc/vmstat': 'oom_kill 5' },
    { '/proc/vmstat': 'oom_kill 7' },
    /^warning: .*: 2;/,
  ],
  [
    'reboot-required',
    reboot,
    { '/lib/modules/6.1.0/modules.dep': '' },
    { '/run/reboot-required': '' },
    /^warning/,
  ],
])(
  '%s detects its failure, except in a container or without its source (%#)',
  async (...[name, collector, files, change, expected]) => {
    const healthy = hostWith(files);
    const broken = healthy.later(60_000, change);
    expect(await check(name, await collect(collector, healthy))).toMatch(/^ok/);
    expect(await check(name, await collect(collector, healthy, broken, broken))).toMatch(expected);
    for (const host of [hostWith({}), broken.later(0, { '/.dockerenv': '' })]) {
      expect(await check(name, await collect(collector, host))).toBe(NOT_APPLICABLE);
    }
  },
);

test.each([
  ['an agent restart', 5, 7, 2],
  ['a kill while the agent was stopped', 5, 8, 3],
  ['a reboot', 5, 0, 2],
  ['a stop longer than the window', 31, 9, 0],
])('counts recent OOM kills after %s', async (...[, minutes, total, expected]) => {
  const start = (minute: number, kills: number) =>
    hostWith({ '/proc/vmstat': `oom_kill ${kills}` }, { nowMs: 0, wallMs: minute * 60_000 });
  const data = await dataFrom(kernelLimits, start(0, 5), start(1, 7), start(1 + minutes, total));
  expect(data).toMatchObject({ recent_oom_kills: expected });
});

test('inodes ignores file systems without an inode limit', async () => {
  const btrfs = { '/': { pct_used: 1 } };
  expect(await check('inodes', { diskusage: btrfs })).toBe(NOT_APPLICABLE);
  expect(
    await check('inodes', { diskusage: { ...btrfs, '/tmp': { files_pct_used: 100 } } }),
  ).toMatch(/^critical: \/tmp uses 100/);
});

test.each([
  [[130, 120, 110, 100], /^warning: \/srv .* in 5 h/],
  [[103, 102, 101, 100], /^ok/],
  [[900, 900, 100, 100], /^ok/],
  [[900, 100], /nothing to check/],
])('free space of %j every 30 minutes is forecast as %s', async (values, expected) => {
  const states = values.map((free, index) =>
    hostWith(mounted('rw'), {
      nowMs: index * 1_800_000,
      spaces: {
        '/srv': {
          totalBytes: 1_000,
          freeBytes: free,
          availableBytes: free,
          files: 0,
          freeFiles: 0,
        },
      },
    }),
  );
  expect(await check('disk-forecast', await collect(diskHealth, ...states))).toMatch(expected);
});

test.each([
  [2_000, /^warning: .*6\.10\.0/],
  [500, /^ok/],
])('a kernel installed at %i ms, with boot at 1000 ms, is %s', async (atMs, expected) => {
  const path = '/lib/modules/6.10.0/modules.dep';
  const host = hostWith(
    { [path]: '', '/proc/stat': 'btime 1' },
    { release: '6.9.0', modified: { [path]: atMs } },
  );
  expect(await check('reboot-required', await collect(reboot, host))).toMatch(expected);
});

test.each([
  ['System clock synchronized: yes', /^ok/],
  ['NTP synchronized: no', /^warning/],
  ['', /^not for/],
])('timedatectl output %j is %s', async (output, expected) => {
  expect(
    await check(
      'clock-sync',
      await collect(
        clockSync,
        printing(hostWith(SYSTEMD), () => output),
      ),
    ),
  ).toMatch(expected);
});

const APK = { '/sbin/apk': '', '/lib/apk/db/installed': 'P:a-b\n' };

test.each<[Record<string, string>, string]>([
  [APK, 'Installed:   Available:\na-b-1-r0    < 2-r0\n'],
  [{ '/usr/bin/dnf': '' }, 'a-b 2-r0\n\n'],
  [{ '/usr/bin/zypper': '' }, 'v | Main updates | a-b  | 1-r0  | 2-r0  | noarch\n'],
])('reports pending updates with %j', async (files, output) => {
  const host = printing(hostWith(files), ([program]) =>
    program === 'rpm' ? 'a-b 1-r0\n' : output,
  );
  expect((await collect(packageUpdates, host)).package_updates).toMatchObject({
    pending: 1,
    updates: [{ name: 'a-b', installed: '1-r0', candidate: '2-r0' }],
  });
});

test('a missing package index is not reported as zero updates', async () => {
  const host = printing(hostWith(APK), () => '', 'WARNING: opening from cache: No such file');
  expect((await collect(packageUpdates, host)).package_updates).toEqual({
    installed: 1,
    incomplete: true,
    left_out: [expect.stringContaining('apk failed')],
  });
});

test.each([
  [10, 0],
  [100, 1],
])('an apt update phased at %i percent counts as %i', async (percent, pending) => {
  const stanza = 'Package: a\nArchitecture: amd64\n';
  const host = hostWith({
    '/var/lib/dpkg/status': `${stanza}Status: install ok installed\nVersion: 1\n\n`,
    '/var/lib/apt/lists/x_dists_s_main_binary-amd64_Packages': `${stanza}Version: 2\nPhased-Update-Percentage: ${percent}\n\n`,
  });
  expect((await collect(packageUpdates, host)).package_updates).toMatchObject({ pending });
});

test.each([
  [{ pending: 3, security: 0 }, /^ok/],
  [{ pending: 3, security: 1 }, /^warning: 1 of 3/],
  [{ pending: 3 }, /^warning: 3 of 3/],
  [{ pending: 3, security: 0, incomplete: true }, /^warning: .*lists are unreadable/],
  [{ incomplete: true }, /^unknown/],
  [{}, /^not for/],
])('updates of %j are %s', async (package_updates, expected) => {
  expect(await check('updates', { package_updates, reboot: { reasons: [] } })).toMatch(expected);
  expect(await check('updates', { package_updates })).toBe(NOT_APPLICABLE);
});
