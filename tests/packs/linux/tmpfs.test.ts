import { expect, test } from 'vitest';
import diskHealth from '@/packs/linux/collectors/disk_health';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

const UNIT_LINK = '/etc/systemd/system/local-fs.target.wants/srv-cache.mount';

function mounted(point: string, type: string, { space = 0, inodes = 0 } = {}) {
  const usage = (used: number, files: number) => ({
    totalBytes: 100,
    freeBytes: 100 - used,
    availableBytes: 100 - used,
    files: 100,
    freeFiles: 100 - files,
  });
  const table = `1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 0:50 / ${point} rw - ${type.replace(' ', ' none ')}\n`;
  return hostWith(
    { '/proc/self/mountinfo': table, [UNIT_LINK]: '' },
    { spaces: { '/': usage(0, 0), [point]: usage(space, inodes) } },
  );
}

const start = () => watchedHost('linux', [diskHealth]);

test.each(['/run', '/run/lock', '/run/user/1000', '/dev/shm', '/dev', '/var/cache/shop'])(
  '%s alerts when it runs out of space or inodes',
  async (point) => {
    const { see } = start();
    const type = point === '/dev' ? 'devtmpfs rw' : 'tmpfs rw';
    expect(await see(mounted(point, type, { space: 100 }))).toEqual([
      `tmpfs critical: ${point} is 100 % full (threshold 98 %)`,
    ]);
    expect(await see(mounted(point, type))).toEqual([`tmpfs ok: ${point} is 0 % full`]);
    expect(await see(mounted(point, type, { inodes: 92 }))).toEqual([
      `tmpfs warning: ${point} uses 92 % of its inodes (threshold 90 %)`,
    ]);
  },
);

test.each([
  ['/sys/fs/cgroup', 'tmpfs rw', 100],
  ['/run/credentials/shop.service', 'tmpfs rw', 100],
  ['/var/lib/kubelet/pods/a/volumes/token', 'tmpfs rw', 100],
  ['/dev/hugepages', 'hugetlbfs rw', 100],
  ['/snap/core/1', 'squashfs ro', 100],
  ['/srv/image', 'tmpfs ro', 100],
  ['/dev/shm', 'tmpfs rw', 99],
  // The disks check reports it.
  ['/tmp', 'tmpfs rw', 100],
])('%s (%s) that has always been %d %% full causes no alert', async (point, type, space) => {
  expect(await start().see(mounted(point, type, { space }))).toEqual([]);
});

test('a stopped mount unit alerts, and a disabled one does not', async () => {
  const { see } = start();
  const [up, down] = [mounted('/srv/cache', 'tmpfs rw'), mounted('/proc', 'proc rw')];
  await see(up);
  expect(await see(down)).toEqual(['mounts critical: /srv/cache is not mounted']);
  await see(up);
  expect(await see({ ...down, list: () => [] })).toEqual([]);
});
