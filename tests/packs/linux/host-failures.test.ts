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

const INFO = '/var/lib/dpkg/info';
const modules = (release: string) => `/lib/modules/${release}/modules.dep`;

test.each([
  ['6.12.90+deb13-amd64', modules('6.12.90+deb13.1-amd64'), 'warning'],
  ['6.12.74+deb13-amd64', modules('6.12.74+deb13+1-amd64'), 'warning'],
  ['6.12.43+deb12-cloud-amd64', modules('6.12.43+deb13-cloud-amd64'), 'warning'],
  ['5.14.0-427.el9.x86_64', modules('5.14.0-427.13.1.el9_4.x86_64'), 'warning'],
  ['6.1.0-18-amd64', `${INFO}/linux-image-6.1.0-18-amd64.list`, 'warning'],
  ['6.8.0-35-generic', `${INFO}/linux-image-unsigned-6.8.0-35-generic.list`, 'warning'],
  ['6.1.0-18-amd64', `${INFO}/intel-microcode.list`, 'warning'],
  ['6.1.0-18-amd64', `${INFO}/amd64-microcode.list`, 'ok'],
  ['6.12.90+deb13.1-amd64', modules('6.12.90+deb13-amd64'), 'ok'],
  ['6.1.0-18-amd64', modules('6.1.0-18-rt-amd64'), 'ok'],
  ['5.14.0-427.el9.x86_64', modules('5.14.0-427.el9.x86_64+debug'), 'ok'],
  // DKMS rewrites it.
  ['6.1.0-18-amd64', modules('6.1.0-18-amd64'), 'ok'],
])('running %s on an Intel CPU, a new %s is %s', async (release, path, state) => {
  const files = {
    [modules(release)]: '',
    '/proc/stat': 'btime 1',
    '/proc/cpuinfo': 'GenuineIntel',
  };
  const host = hostWith({ ...files, [path]: '' }, { release, modified: { [path]: 2_000 } });
  expect(await check('reboot-required', await collect(reboot, host))).toMatch(`${state}: `);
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
  [{ '/usr/bin/dnf': '' }, '\na-b.noarch  2-r0  base\n'],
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

const LISTS = '/var/lib/apt/lists';
const RELEASE = `${LISTS}/x_dists_s-security_InRelease`;
const PACKAGES = `${LISTS}/x_dists_s-security_main_binary-amd64_Packages`;
const PERIODIC = { '/etc/apt/apt.conf.d/20auto': 'APT::Periodic::Update-Package-Lists "1";\n' };
const daysAgo = (days: number) => Date.UTC(2026, 0, 1) - days * 86_400_000;
const offering = (version: number) => `Package: a\nArchitecture: amd64\nVersion: ${version}\n`;
const statusOf = (want: string) => ({
  '/var/lib/dpkg/status': `${offering(1)}Status: ${want} ok installed\n`,
});

/** @param days since the last attempt to refresh, and since the repository last responded */
function aptHost([attempt = 0, response = attempt]: number[], files = {}, modified = {}): Host {
  const lists = { [RELEASE]: daysAgo(900), [PACKAGES]: daysAgo(20) };
  const times = { [`${LISTS}/partial`]: daysAgo(attempt), ...lists, ...modified };
  const all = { ...statusOf('install'), [RELEASE]: '', [PACKAGES]: offering(1), ...files };
  return { ...hostWith(all, { modified: times }), changedMs: () => daysAgo(response) };
}

/** A host that has just tried to refresh. Its other repository last changed `days` ago. */
function withUnsigned(names: string[], days: number, files = {}, modified = {}): Host {
  const lists = Object.fromEntries(names.map((name) => [`${LISTS}/own_${name}`, offering(1)]));
  const host = aptHost([0], { ...lists, ...files }, modified);
  return { ...host, changedMs: (path) => daysAgo(path in lists ? days : 0) };
}

const UNSIGNED = ['dists_s_Release', 'dists_s_main_binary-amd64_Packages'];
const UNCONFIRMED = /^unknown: .*unsigned repository own .*10 days.*opsbro patch refresh/;
const STAMP = '/run/opsbro-refresh-success';

function failedRefresh(days: number) {
  const [job, error] = ['/run/opsbro-refresh', '/run/opsbro-refresh-error'];
  return [{ [error]: 'E: no key' }, { [error]: daysAgo(days), [job]: daysAgo(days) }] as const;
}

function dnfHost(
  days: number[],
  { repomd = '<data type="updateinfo">', config = '', more = {} } = {},
): Host {
  const paths = ['base', 'extra', 'disabled'].map(
    (id) => `/var/cache/dnf/${id}-0123456789abcdef/repodata/repomd.xml`,
  );
  const files = { '/usr/bin/dnf': '', '/etc/yum.repos.d/a.repo': config, ...more };
  const host = hostWith(
    { ...files, ...Object.fromEntries(paths.map((path) => [path, repomd])) },
    { modified: Object.fromEntries(paths.map((path, at) => [path, daysAgo(days[at] ?? 900)])) },
  );
  return printing(host, (words) => {
    if (words.includes('repolist')) return 'repo id  repo name\nbase  Base\nextra  Extra\n';
    return words.includes('--security') ? '' : 'a.noarch  2-1  base\n';
  });
}

const VENDOR_REPO = { '/usr/share/dnf5/repos.d/b.repo': '[extra]\nmetadata_expire=14d\n' };
const dnfOverride = (expiry: string) => ({
  '/etc/dnf/repos.override.d/9.repo': `[ex*]\nmetadata_expire = ${expiry}\n`,
});
const withOrigin = (origin: string, version: number) =>
  aptHost([0], {
    [RELEASE]: 'Origin: Debian\n',
    [`${LISTS}/y_dists_s_InRelease`]: `Origin: ${origin}\n`,
    [`${LISTS}/y_dists_s_main_Packages`]: offering(version),
  });

test('a third-party origin does not make the whole host unclassified', async () => {
  const { data } = await collectWith(
    packParameters('linux'),
    packageUpdates,
    withOrigin('Docker', 2),
  );
  expect(data).toMatchObject({ unclassified: [], unmarked_origins: ['Docker'] });
});

test('the updates of a listed origin count as security updates', async () => {
  const listed = packParameters('linux', { apt_security_origins: ['Proxmox'] });
  const { data } = await collectWith(listed, packageUpdates, withOrigin('Proxmox', 2));
  expect(data).toMatchObject({ security: 1, unclassified: [] });
});

const NONE = /^not for/;

test.each<[string, Host, RegExp, RegExp]>([
  ['a refreshed quiet repository', aptHost([0]), /^ok/, NONE],
  [
    'a mirror that responds but is frozen',
    aptHost([0], PERIODIC, { [PACKAGES]: daysAgo(200) }),
    NONE,
    /^unknown: .*newest package list is 200 days old/,
  ],
  [
    'old lists on a stock host',
    aptHost([200]),
    NONE,
    /^unknown: .*200 days old.*opsbro patch refresh/,
  ],
  ['a copy of an old system', aptHost([200, 0]), NONE, /^unknown: .*200 days/],
  ['failing manual refreshes', aptHost([0, 30]), NONE, /^unknown: .*30 days/],
  [
    'failing daily refreshes',
    aptHost([0, 30], PERIODIC),
    /^unknown: .*opsbro patch refresh/,
    /^unknown/,
  ],
  ['a failed refresh by OpsBro', aptHost([1], ...failedRefresh(0)), /^unknown: .*no key/, /^unk/],
  ['a refresh after that failure', aptHost([0], ...failedRefresh(1)), /^ok/, NONE],
  [
    'an expired list',
    aptHost([0], { [RELEASE]: 'Valid-Until: Sat, 20 Dec 2025 10:00:00 UTC\n' }),
    NONE,
    /^unknown: .*has expired/,
  ],
  ['old lists with a known fix', aptHost([200], { [PACKAGES]: offering(2) }), /^warning/, /^unk/],
  [
    'a held security update',
    aptHost([0], { [PACKAGES]: offering(2), ...statusOf('hold') }),
    /^warning: .*held: a$/,
    NONE,
  ],
  [
    'no security repository',
    aptHost(
      [0],
      { [PACKAGES]: null, [`${LISTS}/x_dists_s_main_Packages`]: offering(2) },
      { [RELEASE]: daysAgo(1) },
    ),
    NONE,
    /^unknown: security updates are not marked/,
  ],
  ['an unsigned repository that may be down', withUnsigned(UNSIGNED, 10), NONE, UNCONFIRMED],
  ['the same with daily refreshes', withUnsigned(UNSIGNED, 10, PERIODIC), NONE, UNCONFIRMED],
  ['a flat one', withUnsigned(['._Release', '._Packages'], 10), NONE, UNCONFIRMED],
  ['one without a Release file', withUnsigned(['._Packages'], 10), NONE, UNCONFIRMED],
  [
    'one that OpsBro reached long ago',
    withUnsigned(UNSIGNED, 90, { [STAMP]: '' }, { [STAMP]: daysAgo(10) }),
    NONE,
    UNCONFIRMED,
  ],
  [
    'one that failed for OpsBro before a manual attempt',
    withUnsigned(UNSIGNED, 3, ...failedRefresh(1)),
    /^unknown: .*no key.*opsbro patch refresh/,
    /^unknown/,
  ],
  [
    'one that OpsBro has reached',
    withUnsigned(UNSIGNED, 90, { [STAMP]: '' }, { [STAMP]: daysAgo(1) }),
    /^ok/,
    NONE,
  ],
  ['one that has changed recently', withUnsigned(UNSIGNED, 2), /^ok/, NONE],
  [
    'a failed refresh in a run, before the first daily one',
    aptHost([1], failedRefresh(0)[0], { '/run/opsbro-refresh-error': daysAgo(0) }),
    NONE,
    /no key.*and fix its errors$/,
  ],
  ['current dnf repositories', dnfHost([0, 1]), /^ok/, NONE],
  ['one old dnf repository', dnfHost([0, 20]), NONE, /^unknown: .*20 days.*opsbro patch refresh/],
  ['a frozen one', dnfHost([0, 20], { config: '[extra]\nmetadata_expire=30d\n' }), /^ok/, NONE],
  ["a vendor's frozen one", dnfHost([0, 10], { more: VENDOR_REPO }), /^ok/, NONE],
  ['one frozen by an override', dnfHost([0, 10], { more: dnfOverride('1209600') }), /^ok/, NONE],
  [
    'one with a short override',
    dnfHost([0, 10], { more: { ...VENDOR_REPO, ...dnfOverride('6h') } }),
    NONE,
    /10 days/,
  ],
  ['an update from a third party', withOrigin('Proxmox', 2), NONE, /not marked in Proxmox;/],
  ['a third party without updates', withOrigin('Proxmox', 1), /^ok/, NONE],
  ['an ordinary update of the distribution', withOrigin('Debian', 2), /^ok/, NONE],
  ['no advisories', dnfHost([0, 0], { repomd: '' }), NONE, /^unknown: .*not marked in base;/],
])('updates and package-lists with %s', async (...[, host, updates, lists]) => {
  const data = { ...(await collect(packageUpdates, host)), reboot: { reasons: [] } };
  expect(await check('updates', data)).toMatch(updates);
  expect(await check('package-lists', data)).toMatch(lists);
});

test.each([
  ['old apt lists', aptHost([200])],
  ['old dnf lists', dnfHost([0, 20])],
  ['an unsigned repository', withUnsigned(UNSIGNED, 10)],
])('with %s, only a host that does not allow updates is advised to', async (_, host) => {
  const advice = async (allowsUpdates: boolean) =>
    check('package-lists', {
      ...(await collect(packageUpdates, { ...host, allowsUpdates })),
      reboot: { reasons: [] },
    });
  expect(await advice(false)).toMatch(/daily, or "opsbro agent allow updates"$/);
  expect(await advice(true)).toMatch(/^unknown: .*; run "opsbro patch refresh"$/);
});
