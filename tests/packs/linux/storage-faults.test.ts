import { expect, test } from 'vitest';
import { UnmeasuredSpaceError } from '@/agent/collectors/host';
import diskHealth from '@/packs/linux/collectors/disk_health';
import diskusage from '@/packs/linux/collectors/diskusage';
import mdraid from '@/packs/mdraid/collectors/mdraid';
import smart from '@/packs/smart/collectors/smart';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

function mounted(mounts: Record<string, object>, fstab = '') {
  const all = Object.entries({ '/': {}, ...mounts });
  const lines = all.map(
    ([point, { type = 'ext4', options = 'rw', device }], at) =>
      `1 0 8:${device ?? at} / ${point} rw - ${type} /dev/sda ${options}`,
  );
  const spaces = all
    .filter(([, { hangs }]) => !hangs)
    .map(([point, { free = 50 }]) => [
      point,
      { totalBytes: 100, freeBytes: free, availableBytes: free, files: 0, freeFiles: 0 },
    ]);
  return hostWith(
    { '/proc/self/mountinfo': lines.join('\n'), '/etc/fstab': fstab },
    {
      spaces: Object.fromEntries(spaces),
      links: { '/sys/dev/block/8:99': '../../devices/pci0/usb1/block/sdz' },
    },
  );
}

const start = () => watchedHost('linux', [diskusage, diskHealth]);

test.each([
  [{}, 'is not mounted'],
  [{ '/Data': { hangs: true } }, 'is not responding'],
])('a full disk that becomes %j stays open until it is measured', async (broken, text) => {
  const { see, restart } = start();
  expect(await see(mounted({ '/Data': { free: 0 } }))).toEqual([
    'disks critical: /Data is 100 % full (threshold 95 %)',
  ]);
  const fstab = '/dev/sda /Data ext4 defaults';
  expect(await see(mounted(broken, fstab))).toEqual([`mounts critical: /Data ${text}`]);
  restart({ keepsMemory: true });
  expect(await see(mounted(broken, fstab), 6)).toEqual([]);
  expect(await see(mounted({ '/Data': { free: 0 } }))).toEqual(['mounts ok: /Data is mounted']);
  expect(await see(mounted({ '/Data': {} }))).toEqual(['disks ok: /Data is 50 % full']);
});

test('a mount that is denied, or waits behind hung ones, is unknown with the reason', async () => {
  const { see } = start();
  const host = mounted({ '/data': {} }, '/dev/sda /data ext4 defaults');
  await see(host);
  const error = new UnmeasuredSpaceError('/data', { cause: { code: 'EACCES' } });
  const space = (path: string) => (path === '/data' ? Promise.reject(error) : host.space(path));
  expect(await see({ ...host, space })).toEqual([
    'mounts unknown: Cannot read /data: permission denied',
  ]);
});

test('forgetting a mount closes all of its problems', async () => {
  const { agent, see } = start();
  await see(mounted({}));
  await see(mounted({ '/data': { free: 0, options: 'ro' } }, '/dev/sdb /data/ ext4 defaults'));
  await see(mounted({}));
  expect(agent.runner.forget('/data')).toEqual(['linux.disks', 'linux.mounts', 'linux.read-only']);
  expect(await see(mounted({}))).toEqual(Array(3).fill(expect.stringContaining('forgotten')));
});

test.each(['ro', 'rw,emergency_ro'])(
  'a mount outside fstab that became %s stays critical after a restart',
  async (options) => {
    const { see, restart } = start();
    const image = { options: 'ro' };
    expect(
      await see(mounted({ '/srv': { options: 'rw,errors=remount-ro' }, '/image': image })),
    ).toEqual([]);
    const broken = mounted({ '/srv': { options }, '/image': image });
    expect(await see(broken)).toEqual([expect.stringContaining('critical: /srv is read-only')]);
    restart();
    expect(await see(broken, 6)).toEqual([]);
  },
);

test('transient mounts cause no alert', async () => {
  const { see } = start();
  const lasting = { '/var/lib/data': { device: 50 }, '/net': { type: 'autofs' } };
  const transient = {
    '/media/stick': {},
    '/mnt/usb': { device: 99 },
    '/snap/core/1': { type: 'squashfs' },
    '/net/nas': { type: 'nfs4' },
    '/backup': {},
    '/home/a/remote': { type: 'fuse.sshfs', options: 'rw,user_id=1000', hangs: true },
    '/var/lib/kubelet/pods/1/volume': {},
  };
  expect(await see(mounted({ ...lasting, ...transient }, 'x /backup ext4 noauto'))).toEqual([]);
  expect(await see(mounted({ ...lasting, '/mnt': { device: 50 }, '/trial': {} }), 40)).toEqual([]);
  expect(await see(mounted(lasting))).toEqual([]);
});

test('a disk is followed by its serial number, and a failing one that vanishes does not recover', async () => {
  const { agent, see, restart } = watchedHost('smart', [smart]);
  const disks = (serials: Record<string, string>) => ({
    ...hostWith({ '/usr/sbin/smartctl': '' }),
    async run(words) {
      const serial_number = serials[words.at(-1).replace('/dev/', '')];
      const devices = Object.keys(serials).map((name) => ({ name: `/dev/${name}`, type: 'scsi' }));
      const report = {
        smartctl: {},
        devices,
        serial_number,
        smart_status: { passed: serial_number !== 'BAD' },
      };
      return { is: 'ended', code: 0, stdout: JSON.stringify(report), stderr: '' };
    },
  });
  expect(await see(disks({ sda: 'BAD', sdb: 'GOOD' }))).toEqual([
    'health critical: BAD: sda failed its SMART health assessment',
  ]);
  restart();
  expect(await see(disks({ sda: 'GOOD' }))).toEqual([]);
  expect(agent.runner.report('health').output).toBe(
    'disk BAD (last seen as sda) is missing or unreadable',
  );
  expect(await see(disks({}))).toEqual([expect.stringContaining('critical: disk GOOD')]);
});

test('the only array is missing if it is not assembled after a reboot', async () => {
  const { see, restart } = watchedHost('mdraid', [mdraid]);
  await see(hostWith({ '/proc/mdstat': 'md0 : active raid1 sda[0] sdb[1]\n [2/2] [UU]' }));
  restart();
  expect(await see(hostWith({}))).toEqual(['arrays critical: array md0 is missing']);
});
