import { expect, test } from 'vitest';
import clockSync from '@/packs/linux/collectors/clock_sync';
import diskHealth from '@/packs/linux/collectors/disk_health';
import kernelLimits from '@/packs/linux/collectors/kernel_limits';
import interfaces from '@/packs/system/collectors/interfaces';
import { collectFrom, hostWith } from '../../support/recorded-host';
import { kernelRecording } from './kernel-recordings';
import { movingHost } from './moving-host';
import { watchedHost } from './watched-host';

const SPACE = { totalBytes: 100, freeBytes: 50, availableBytes: 50, files: 0, freeFiles: 0 };
const MOUNTS = '1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 8:17 / /data rw - ext4 /dev/sdb1 rw\n';
const DENIED = { denied: true } as const;
const FAILURES = [
  { is: 'failed', reason: 'timed out after 3 s' },
  { is: 'ended', code: 1, stdout: '', stderr: 'Permission denied' },
];

function disks(files = {}, spaces = {}) {
  return hostWith(
    { '/proc/self/mountinfo': MOUNTS, '/proc/2/comm': 'kthreadd\n', ...files },
    { spaces: { '/': SPACE, '/data': SPACE, ...spaces } },
  );
}

test('a file system that could not be probed is not called writable, and does not notify', async () => {
  const { agent, see } = watchedHost('linux', [diskHealth]);
  expect(await see(disks({}, { '/data': { ...SPACE, isUnprobed: true } }))).toEqual([]);
  expect(agent.runner.report('read-only').items.map(({ output }) => output)).toEqual([
    '/ is on a writable file system',
    expect.stringMatching(/^\/data has no recorded errors; .* unknown whether/),
  ]);
});

test.each(['/sys/fs/ext4/sdb1/errors_count', '/etc/fstab'])(
  'a denied %s is an error for root only',
  async (path) => {
    const host = disks({ [path]: DENIED });
    const { agent, see } = watchedHost('linux', [diskHealth]);
    await expect(see(host)).rejects.toThrow(`Cannot read ${path}: permission denied`);
    await see({ ...host, user: { name: 'ops', uid: 1_000, gid: 1_000 } });
    expect(agent.states('mounts')).toEqual({ '/': 'ok', '/data': 'ok' });
  },
);

test('a tmpfs that cannot be measured keeps its alert, and raises none', async () => {
  const files = { '/proc/self/mountinfo': `${MOUNTS}3 1 0:20 / /run rw - tmpfs tmpfs rw\n` };
  const { agent, see } = watchedHost('linux', [diskHealth]);
  expect(await see(disks(files))).toEqual([]);
  await see(disks(files, { '/run': { ...SPACE, freeBytes: 0 } }));
  await see(disks(files));
  expect(agent.states('tmpfs')).toEqual({ '/run': 'critical' });
});

test.each(FAILURES)('stat with %j leaves a configured UUID unknown', async (exit) => {
  const fstab = 'UUID=0a1b2c3d-0000-4000-8000-000000000001 /data ext4 defaults 0 2\n';
  const host = { ...disks({ '/etc/fstab': fstab }), run: async () => exit };
  expect(await watchedHost('linux', [diskHealth]).see(host)).toEqual([
    expect.stringMatching(/^mounts unknown: .*\/data: stat failed/),
  ]);
});

test.each(FAILURES)('conntrack with %j leaves overflows unknown', async (exit) => {
  const { agent, see } = watchedHost('linux', [kernelLimits]);
  const files = { '/proc/net/stat/nf_conntrack': null, '/usr/sbin/conntrack': '' };
  const host = { ...kernelRecording('healthy', files), run: async () => exit };
  await see(host, 8);
  expect(agent.runner.report('conntrack')).toMatchObject({
    state: 'unknown',
    output: expect.stringContaining('conntrack failed'),
  });
  await see({ ...host, user: { name: 'ops', uid: 1_000, gid: 1_000 } }, 8);
  expect(agent.runner.report('conntrack').state).toBe('ok');
});

test.each(FAILURES)(
  'timedatectl with %j is an error for a user once it has worked',
  async (exit) => {
    const user = { name: 'ops', uid: 1_000, gid: 1_000 };
    const files = { '/run/systemd/system/.keep': '', '/run/dbus/system_bus_socket': '' };
    const answering = (answer) => ({ ...hostWith(files, { user }), run: async () => answer });
    const moving = movingHost(answering({ is: 'ended', code: 0, stdout: 'synchronized: no' }));
    await collectFrom(clockSync, moving.host);
    moving.moveTo(answering(exit));
    await expect(collectFrom(clockSync, moving.host)).rejects.toThrow('timedatectl failed');
  },
);

test('a synchronization from before a backward step does not vouch for the clock', async () => {
  const mark = '/run/systemd/timesync/synchronized';
  const modified = { [mark]: hostWith({}).wallMs() + 3_600_000 };
  const { data } = await collectFrom(clockSync, hostWith({ [mark]: '' }, { modified }));
  expect(data).toEqual({ synchronized: false });
});

test.each([
  ['DEVTYPE=wlan\n', 0],
  ['DEVTYPE=wwan\n', 0],
  ['INTERFACE=net0\n', 1],
])('a port with %j that loses its carrier gives %i alerts', async (uevent, count) => {
  const address = { interface: 'net0', address: '192.0.2.1', netmask: '255.255.255.0' };
  const port = (carrier: string) =>
    hostWith(
      {
        '/sys/class/net/net0/device/.keep': '',
        '/sys/class/net/net0/uevent': uevent,
        '/sys/class/net/net0/carrier': carrier,
      },
      { addresses: [address] },
    );
  const { see } = watchedHost('linux', [interfaces]);
  await see(port('1'));
  expect(await see(port('0'))).toHaveLength(count);
});
