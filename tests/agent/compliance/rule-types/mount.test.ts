// @module-tag linux
import { mkdirSync, symlinkSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { changeText } from '@/agent/compliance/planning/change';
import { mount } from '@/agent/compliance/rule-types/mount';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const wanted = { mount_point: '/srv/data', device: 'UUID=1-2', type: 'ext4', options: 'nodev' };

test('a mount is added to fstab, then mounted; a compliant one is unchanged', async () => {
  machine.put(
    '/etc/fstab',
    '# x\n/dev/sdb1 /srv/data ext4 defaults 0 2\nproc /proc proc defaults 0 0\n',
  );
  machine.put('/proc/1/mounts', 'proc /proc proc rw 0 0\n');
  const { changes } = await machine.inspect(mount, wanted);
  expect(changes).toMatchObject([
    { content: '# x\nUUID=1-2 /srv/data ext4 nodev 0 2\nproc /proc proc defaults 0 0\n' },
    { words: ['mount', '--', '/srv/data'] },
  ]);
  machine.put('/proc/1/mounts', '/dev/sdb1 /srv/data ext4 rw,nodev 0 0\n');
  machine.put('/etc/fstab', 'UUID=1-2\t/srv/data  ext4 nodev 0 2');
  expect((await machine.inspect(mount, wanted)).differences).toEqual([]);
});

test('a new mount is appended, without fsck at boot', async () => {
  machine.put('/etc/fstab', '/dev/sda2 /srv ext4 defaults 0 2\n');
  const [write] = (await machine.inspect(mount, wanted)).changes;
  expect(write).toMatchObject({
    content: '/dev/sda2 /srv ext4 defaults 0 2\nUUID=1-2 /srv/data ext4 nodev 0 0\n',
  });
});

test('an unwanted mount is unmounted and removed from fstab', async () => {
  machine.put('/etc/fstab', '/dev/sdb1 /srv/data ext4 defaults 0 2\n');
  machine.put('/proc/1/mounts', '/dev/sdb1 /srv/data ext4 rw 0 0\n');
  const { changes } = await machine.inspect(mount, { mount_point: '/srv/data', present: false });
  expect(changes).toMatchObject([{ content: '' }, { words: ['umount', '--', '/srv/data'] }]);
});

test('a wrong device is unmounted first, and missing options cause a remount', async () => {
  machine.put('/etc/fstab', 'UUID=1-2 /srv/data ext4 nodev 0 0\n');
  machine.put('/proc/1/mounts', '/dev/sdc1 /srv/data ext4 rw,nodev 0 0\n');
  mkdirSync(machine.at('/dev/disk/by-uuid'), { recursive: true });
  symlinkSync('../../sdb1', machine.at('/dev/disk/by-uuid/1-2'));
  const wordsOf = async () =>
    (await machine.inspect(mount, wanted)).changes.map((change) => changeText(change));
  expect(await wordsOf()).toEqual(['run umount -- /srv/data', 'run mount -- /srv/data']);
  machine.put('/proc/1/mounts', '/dev/sdb1 /srv/data ext4 rw,relatime 0 0\n');
  expect(await wordsOf()).toEqual(['run mount -o remount -- /srv/data']);
  machine.put('/proc/1/mounts', '/dev/sdb1 /srv/data ext4 rw,nodev,relatime 0 0\n');
  expect(await wordsOf()).toEqual([]);
});

test.each([
  ['/dev/sdb1 /srv/data xfs rw,nodev', 'type xfs'],
  ['/dev/sdc1 /srv/data ext4 rw,nodev', 'UUID=3-4 mounted'],
])('%s is reported, and not unmounted', async (mounted, found) => {
  machine.put('/etc/fstab', 'UUID=1-2 /srv/data ext4 nodev 0 0\n');
  machine.put('/proc/1/mounts', `${mounted} 0 0\n`);
  mkdirSync(machine.at('/dev/disk/by-uuid'), { recursive: true });
  symlinkSync('../../sdc1', machine.at('/dev/disk/by-uuid/3-4'));
  expect(await machine.inspect(mount, wanted)).toMatchObject({
    differences: [{ found }],
    changes: [],
  });
});

test.each([
  ['/etc/.', 0],
  ['/proc', 1],
  ['/missing', 1],
])('a bind mount of %s that shows /etc has %i differences', async (source, count) => {
  const [device, point] = [`${machine.root}${source}`, machine.at('/etc')];
  machine.put('/etc/fstab', `${device} ${point} none bind 0 0\n`);
  machine.put('/proc/1/mounts', `/dev/sda1 ${point} ext4 rw 0 0\n`);
  const bind = { mount_point: point, device, type: 'none', options: 'bind' };
  expect((await machine.inspect(mount, bind)).differences).toHaveLength(count);
});

const NFS = 'vers=4.1,rsize=8192,soft,proto=tcp6,timeo=50,retrans=2,sec=sys';

test.each([
  ['proc', 'hidepid=2', 'hidepid=invisible', undefined],
  ['proc', 'hidepid=0', 'relatime', undefined],
  ['proc', 'hidepid=invisible', 'relatime', 'hidepid=invisible'],
  ['nfs', 'nfsvers=4,tcp,soft,sec=krb5:sys,rsize=65536', NFS, undefined],
  ['nfs', 'vers=4.2,timeo=50', NFS, 'vers=4.2'],
  ['nfs', 'soft,hard,sec=krb5p', NFS, 'sec=krb5p,hard'],
])('a %s with %s that is mounted with %s lacks %s', async (type, options, mounted, lacking) => {
  machine.put('/etc/fstab', `a:/b /srv ${type} ${options}\n`);
  machine.put('/proc/1/mounts', `a:/b /srv ${type} rw,${mounted} 0 0\n`);
  const finding = await machine.inspect(mount, {
    mount_point: '/srv',
    device: 'a:/b',
    type,
    options,
  });
  expect(finding.differences[0]?.expected).toBe(lacking && `mounted with ${lacking}`);
  expect(finding.changes).toHaveLength(lacking && type === 'proc' ? 1 : 0);
});
