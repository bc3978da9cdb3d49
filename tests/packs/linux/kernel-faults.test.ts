import { describe, expect, test, vi } from 'vitest';
import diskHealth from '@/packs/linux/collectors/disk_health';
import kernelLimits from '@/packs/linux/collectors/kernel_limits';
import pressure from '@/packs/linux/collectors/pressure';
import thinPools from '@/packs/linux/collectors/thin_pools';
import { parseConntrackStat } from '@/packs/linux/conntrack-overflow';
import { parseThinPools } from '@/packs/linux/lvm/thin-pool-status';
import interfaces from '@/packs/system/collectors/interfaces';
import memory from '@/packs/system/collectors/memory';
import { KERNEL_FAULTS } from '../../vm/kernel-faults';
import { kernelRecording as at } from './kernel-recordings';
import { watchedHost } from './watched-host';

const containing = (...texts: string[]) => texts.map((text) => expect.stringContaining(text));

test('each fault gives one problem that survives a restart, and one recovery', async () => {
  const collectors = [diskHealth, thinPools, interfaces, kernelLimits, memory, pressure];
  const { agent, see, restart } = watchedHost('linux', collectors);
  const wholeChecks = () =>
    ['conntrack', 'memory'].map((name) => {
      const { state, output } = agent.runner.report(name);
      return `${name} ${state}: ${output}`;
    });
  expect(await see(at('healthy'))).toEqual([]);
  const problems = [...(await see(at('faulty'), 6)), ...wholeChecks()];
  expect(problems).toHaveLength(KERNEL_FAULTS.length);
  for (const { id, check, text } of KERNEL_FAULTS) {
    const own = problems.filter((line) => `linux.${line}`.startsWith(check) && text.test(line));
    expect(own, id).toEqual([expect.stringMatching(/^\S+ (?:critical|warning): /)]);
  }
  restart({ keepsMemory: true });
  expect(await see(at('faulty'), 6)).toEqual([]);
  expect(wholeChecks()).toEqual(problems.slice(-2));
  const recoveries = [...(await see(at('repaired'))), ...wholeChecks()];
  expect(recoveries).toEqual(problems.map(() => expect.stringMatching(/^\S+ ok: /)));
});

describe('file systems', () => {
  async function broken() {
    const watched = watchedHost('linux', [diskHealth]);
    await watched.see(at('healthy'));
    await watched.see(at('faulty'));
    return watched;
  }

  test('mount -o remount,rw repairs nothing', async () => {
    expect(await (await broken()).see(at('remount-option'))).toEqual([]);
  });

  test('mounting again ends a shutdown, but not recorded errors', async () => {
    const { agent, see } = await broken();
    await see(at('remounted'));
    expect(agent.states('read-only')).toMatchObject({
      '/srv/halted': 'ok',
      '/srv/strict': 'critical',
      '/srv/lenient': 'critical',
    });
  });

  test('a failed file system that stops responding does not recover', async () => {
    const { see } = await broken();
    const hanging = { ...at('faulty'), space: () => Promise.reject(new Error('no response')) };
    expect((await see(hanging)).filter((line) => line.startsWith('read-only ok'))).toEqual([]);
  });

  test('errors from before the boot are a warning', async () => {
    expect(await watchedHost('linux', [diskHealth]).see(at('rebooted'))).toContain(
      'read-only warning: /srv/lenient has 1 file system error from before the last boot; see dmesg, then unmount it and run e2fsck -f /dev/mapper/lab-lenient',
    );
  });

  test('a RAID device with a bind mount gives one problem, and so does a missing Btrfs device', async () => {
    const changes = await watchedHost('linux', [diskHealth]).see(at('others'));
    expect(changes.filter((line) => /\/srv\/(?:md|mirror)/.test(line))).toEqual(
      containing('critical: /srv/md has 1 file system error', '/srv/mirror has 1 missing device'),
    );
  });
});

describe('thin pools', () => {
  const first = (host) => watchedHost('linux', [thinPools]).see(host, 6);
  const status = (rest: string) => ({
    'dmsetup status': `lab-pool-tpool: 0 131072 thin-pool ${rest}\n`,
  });

  test.each([
    ['healthy', []],
    [
      'pool-filling',
      ['warning: thin pool lab/pool is 88 % full, and its metadata 12 %; run lvextend -L'],
    ],
    ['pool-autoextend', []],
    ['pool-extended', []],
    ['pool-failed', ['critical: thin pool lab/pool has failed']],
    [
      'pool-metadata-full',
      ['critical: thin pool my-vg/my-pool is read-only, and its metadata is 100 % full'],
    ],
  ])('the recording %s gives %j', async (name, texts) => {
    expect(await first(at(name))).toEqual(containing(...texts));
  });

  test.each([
    [
      '1 9/100 92/100 - rw discard_passdown queue_if_no_space - 25',
      'warning: thin pool lab/pool is 92 % full',
    ],
    ['1 87/100 9/100 - rw discard_passdown queue_if_no_space - 25', 'lvextend --poolmetadatasize'],
    [
      '1 9/100 9/100 - ro discard_passdown queue_if_no_space - 25',
      'critical: thin pool lab/pool is read-only',
    ],
    [
      '1 9/100 9/100 - ro discard_passdown queue_if_no_space needs_check 25',
      'has damaged metadata',
    ],
    ['1 9/100 96/100 7 rw no_discard_passdown', 'critical: thin pool lab/pool is 96 % full'],
    ['Error', 'has failed'],
  ])('with autoextend at 90 %%, the status %s is reported', async (rest, text) => {
    expect(await first(at('pool-autoextend', {}, status(rest)))).toEqual(containing(text));
  });

  test('an unknown status is an error', () => {
    expect(parseThinPools('No devices found\n')).toEqual([]);
    expect(() => parseThinPools(status('1 9/100')['dmsetup status'])).toThrow(/lab-pool-tpool/);
  });

  test('the Proxmox pack reports the usage of its pools, but not their failure', async () => {
    const { agent, see } = watchedHost('linux', [thinPools]);
    agent.data.proxmox = { available: 1, thin_pools: { 'lab/pool': { data_percent: 100 } } };
    expect(await see(at('faulty'), 6)).toEqual([]);
    expect(await see(at('pool-failed'), 6)).toEqual(containing('has failed'));
  });

  test('no program runs on a host without a pool', async () => {
    const run = vi.fn();
    const plain = { '/sys/block/dm-10/dm/uuid': null, '/sys/block/dm-11/dm/uuid': null };
    await first({ ...at('healthy', plain), run });
    expect(run).not.toHaveBeenCalled();
  });
});

describe('links', () => {
  async function having(...names: string[]) {
    const watched = watchedHost('linux', [interfaces]);
    for (const name of names) await watched.see(at(name));
    return watched;
  }
  const withoutAddress = (host) => ({ ...host, addresses: at('faulty').addresses });

  test('a port that never had a carrier is ignored', async () => {
    expect(await (await having()).see(at('faulty'))).toEqual([]);
  });

  test('a port whose address was removed may be unplugged', async () => {
    const { see } = await having('healthy');
    expect(await see(withoutAddress(at('healthy')))).toEqual([]);
    expect(await see(at('faulty'))).toEqual([]);
  });

  test('a link recovers only once it has its address again', async () => {
    const { see } = await having('healthy', 'faulty');
    expect(await see(withoutAddress(at('repaired')))).toEqual([]);
    expect(await see(at('faulty'))).toEqual([]);
    expect(await see(at('repaired'))).toEqual(['links ok: ens5 has a carrier']);
  });

  test('Forget ends the problem until the port is used again', async () => {
    const { agent, see } = await having('healthy', 'faulty');
    expect(agent.runner.report('links').items[0]).toMatchObject({ name: 'ens5', canForget: true });
    expect(agent.runner.forget('ens5')).toEqual(['linux.links']);
    expect(await see(at('faulty'), 40)).toEqual(containing('forgotten'));
    await see(at('repaired'));
    expect(await see(at('faulty'))).toEqual(containing('critical: ens5 has lost its carrier'));
  });

  test('a member of a working bond is a warning, which ends when it is set down', async () => {
    const { see } = await having('others');
    expect(await see(at('bond-degraded'))).toEqual(
      containing('warning: ens5 has lost its carrier, but its bond still has one'),
    );
    expect(await see(at('link-down'))).toEqual(['links ok: ens5 is administratively down']);
  });

  test('a virtual interface is ignored', async () => {
    const virtual = { '/sys/class/net/ens5/device': null };
    const { see } = await having();
    await see(at('healthy', virtual));
    expect(await see(at('faulty', virtual))).toEqual([]);
  });
});

describe('swap', () => {
  const PSI = '/proc/pressure/memory';
  const idle = 'some avg10=0.00 avg60=0.00 avg300=0.00 total=1\n';
  const available = (percent: number) => ({
    '/proc/meminfo': `MemTotal: 100 kB\nMemAvailable: ${percent} kB\nSwapTotal: 100 kB\nSwapFree: 0 kB\n`,
  });

  test.each([
    ['faulty', { [PSI]: idle }, /^ok/],
    ['faulty', { [PSI]: idle, ...available(12) }, /^ok/],
    ['healthy', { [PSI]: at('faulty').readText(PSI) }, /^ok/],
    ['faulty', { [PSI]: null }, /^ok/],
    [
      'faulty',
      { [PSI]: null, ...available(12) },
      /^warning: swap is 100 % full, and 88.0 % of memory/,
    ],
    ['faulty', available(6), /^warning: 94.0 % of memory is used \(threshold 92 %\)$/],
  ])('%s with %j is %s', async (name, files, expected) => {
    const { agent, see } = watchedHost('linux', [memory, pressure]);
    await see(at(name, files), 6);
    const { state, output } = agent.runner.report('memory');
    expect(`${state}: ${output}`).toMatch(expected);
  });
});

describe('conntrack', () => {
  const STAT = '/proc/net/stat/nf_conntrack';
  const COUNT = '/proc/sys/net/netfilter/nf_conntrack_count';
  const stat = (row: string) => ({ [STAT]: `insert_failed drop early_drop\n${row}\n0 0 0\n` });
  const uptime = (seconds: number) => ({ '/proc/uptime': `${seconds} 0\n` });

  async function dropsAfter(...hosts) {
    const { agent, see } = watchedHost('linux', [kernelLimits]);
    for (const host of hosts) await see(host, 1);
    return agent.data.kernel_limits.conntrack_drops;
  }

  test.each([
    ['evictions and drops', stat('0 10 2'), 18],
    ['drops from a table that is still full', { ...stat('0 10 0'), [COUNT]: '256' }, 16],
    ['insertion races', { ...stat('10 10 0'), [COUNT]: '200' }, 0],
    ['invalid packets', stat('0 10 0'), 0],
    ['a reboot', { ...stat('0 10 2'), '/proc/sys/kernel/random/boot_id': 'other' }, 0],
    ['drops during a long stop of the agent', { ...stat('0 10 2'), ...uptime(9_000) }, 0],
  ])('%s count as expected', async (_, files, count) => {
    expect(await dropsAfter(at('faulty', stat('0 0 0')), at('faulty', files))).toBe(count);
  });

  test('an overflow ends after ten quiet minutes, whatever the wall clock does', async () => {
    const overflow = [
      at('faulty', { ...stat('0 0 0'), ...uptime(940) }),
      at('faulty', uptime(1_000)),
    ];
    const stepped = { ...at('faulty', uptime(1_599)), wallMs: () => 0 };
    expect(await dropsAfter(...overflow, stepped)).toBe(2_232);
    expect(await dropsAfter(...overflow, at('faulty', uptime(1_600)))).toBe(0);
  });

  test('without the file, the conntrack program gives the same count', async () => {
    const program = { [STAT]: null, '/usr/sbin/conntrack': '' };
    const later = at('faulty', { ...program, ...uptime(700) });
    expect(await dropsAfter(at('healthy', program), later)).toBe(2_232);
    expect(await dropsAfter(at('faulty', { [STAT]: null }))).toBeUndefined();
  });

  test.each([
    '',
    'drop early_drop insert_failed',
    'entries\n1',
    'drop early_drop insert_failed\n1',
  ])('the incomplete file %j has no counters', (text) =>
    expect(parseConntrackStat(text)).toBeUndefined(),
  );
});
