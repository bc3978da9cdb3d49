import { expect, test } from 'vitest';
import diskHealth from '@/packs/linux/collectors/disk_health';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

const SPACE = { totalBytes: 100, freeBytes: 50, availableBytes: 50, files: 0, freeFiles: 0 };
const RUNS = 12;
const DISK = '/dev/sdb /data xfs defaults';

/** @param mounted the type and source of the mount at /data */
function host(entry: string, mounted = '') {
  return hostWith(
    {
      '/proc/self/mountinfo': `1 0 8:0 / / rw - xfs /dev/sda rw\n${mounted && `2 1 0:9 / /data rw - ${mounted} rw,addr=192.0.2.1`}`,
      '/etc/fstab': `/dev/sda / xfs defaults\n${entry}`,
    },
    { spaces: { '/': SPACE, '/data': SPACE }, links: { '/link': 'data' } },
  );
}

const UNMOUNTED = [expect.stringMatching(/^fstab warning: \/data .* is not mounted.*Forget/)];
const OTHER = [expect.stringMatching(/^fstab warning: \/data is not mounted from the source/)];
const RECOVERED = [expect.stringMatching(/^fstab ok: \/data is mounted as configured/)];

test.each([
  [DISK, 'xfs /dev/sdb'],
  ['LABEL=a /data/ xfs nofail', 'xfs /dev/sdb'],
  ['nas:/a /data nfs _netdev', 'nfs4 nas:/a'],
  ['/srv /data none bind', 'nfs4 nas:/a'],
  ['tmpfs /data tmpfs', 'tmpfs tmpfs'],
])('"%s" warns until its first mount', async (entry, mounted) => {
  const { see } = watchedHost('linux', [diskHealth]);
  expect(await see(host(entry), RUNS)).toEqual(UNMOUNTED);
  expect(await see(host(entry, mounted))).toEqual(RECOVERED);
});

test.each([
  ['nas:/a', 'nfs', 'nas:/b'],
  ['nas:/a', 'nfs4', 'nas2:/a'],
  ['//nas/a', 'cifs', '//nas/b'],
  ['tank/a', 'zfs', 'tank/a@old'],
  ['me@nas:a', 'fuse.sshfs', 'me@nas:b'],
])('%s (%s) that is replaced by %s warns until it returns', async (source, type, other) => {
  const { see } = watchedHost('linux', [diskHealth]);
  const from = (mounted: string) => host(`${source} /data ${type}`, `${type} ${mounted}`);
  expect(await see(from(source))).toEqual([]);
  expect(await see(from(other), RUNS)).toEqual(OTHER);
  expect(await see(from(source))).toEqual(RECOVERED);
});

test.each([
  [`${DISK},noauto`, ''],
  [`${DISK},x-systemd.automount`, ''],
  [`${DISK},nofail,comment=cloudconfig`, ''],
  ['/dev/sdb none swap sw\n/dev/sdc /swap swap sw\nusbfs /proc/bus/usb usbfs', ''],
  ['/dev/sr0 /media/cdrom0 udf,iso9660 user\nLABEL=a /media/usb vfat nofail', ''],
  ['/dev/sdb /link xfs', 'xfs /dev/sdb'],
  ['NAS.example.org:/a//b/ /data nfs', 'nfs4 nas:/a/b'],
  ['192.0.2.1:a /data nfs', 'nfs4 nas:/a'],
  ['\\\\nas\\Share /data cifs', 'cifs //nas/share'],
  ['sshfs#me@nas: /data fuse', 'fuse.sshfs me@nas:'],
  ['fs-1:/ /data efs tls', 'nfs4 127.0.0.1:/'],
])('%j with the mount "%s" causes no alert', async (entry, mounted) => {
  expect(await watchedHost('linux', [diskHealth]).see(host(entry, mounted), RUNS)).toEqual([]);
});

test('an entry may precede its mount, whose later loss is one alert', async () => {
  const { see } = watchedHost('linux', [diskHealth]);
  expect([...(await see(host(DISK), 4)), ...(await see(host(DISK, 'xfs /dev/sdb')))]).toEqual([]);
  expect(await see(host(DISK), RUNS)).toEqual(['mounts critical: /data is not mounted']);
});

test('the fstab of a container is ignored', async () => {
  const { agent, see } = watchedHost('linux', [diskHealth]);
  agent.data.hypervisor = { container: 'lxc' };
  expect(await see(host(DISK), RUNS)).toEqual([]);
});

test('Forget accepts an entry, also after a restart', async () => {
  const { agent, see, restart } = watchedHost('linux', [diskHealth]);
  await see(host(DISK), RUNS);
  expect(agent.runner.forget('/data')).toEqual(['linux.fstab']);
  expect(await see(host(DISK))).toEqual([expect.stringContaining('forgotten')]);
  restart();
  expect(await see(host(DISK), RUNS)).toEqual([]);
});

test.each([
  ['/srv/a /data none bind', 'rw', true],
  ['/srv/a /link none rbind,nofail', 'rw', true],
  ['/data /data none bind', 'rw', true],
  ['/srv/a /data none bind,rw', 'ro', true],
  [DISK, 'ro', true],
  ['/srv/a /data none bind,ro', 'rw', false],
  ['/srv/a /data none bind', 'ro', false],
])('"%s" becomes read-only while /srv is %s', async (entry, source, isFault) => {
  const { see } = watchedHost('linux', [diskHealth]);
  const table = (mode: string) =>
    `1 0 8:0 / / rw - xfs /dev/sda rw\n2 1 8:0 /srv /srv ${source} - xfs /dev/sda rw\n3 1 8:0 /srv/a /data ${mode} - xfs /dev/sda rw`;
  const mounted = (mode: string) =>
    hostWith(
      {
        '/proc/self/mountinfo': table('ro'),
        '/proc/1/mountinfo': table(mode),
        '/etc/fstab': entry,
      },
      { spaces: { '/': SPACE }, links: { '/link': 'data' } },
    );
  expect(await see(mounted('rw'), RUNS)).toEqual([]);
  expect(await see(mounted('ro'), RUNS)).toEqual(
    isFault ? [expect.stringMatching(/^fstab warning: .* is mounted read-only/)] : [],
  );
  expect(await see(mounted('rw'))).toHaveLength(Number(isFault));
});
