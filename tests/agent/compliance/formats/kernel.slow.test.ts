import { chmodSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { expect, test } from 'vitest';
import { mount } from '@/agent/compliance/rule-types/mount';
import { nfsExport } from '@/agent/compliance/rule-types/nfs-export';
import { sysctl } from '@/agent/compliance/rule-types/sysctl';
import { canCompareWith, expectAgreement, filesOf, runInside, testMachine } from './differential';

test.runIf(canCompareWith('/usr/bin/findmnt'))('fstab agrees with mount and findmnt', async () => {
  const machine = testMachine();
  const point = machine.at('/data');
  mkdirSync(point);
  machine.put('/proc/1/mounts', `tmpfs ${point} tmpfs rw,nodev,noexec 0 0\n`);
  const lists = await filesOf([
    'noexec,nodev',
    'defaults,nodev,noexec,rw',
    'exec',
    'ro',
    'dev,nodev',
  ]);
  const options = lists.map((text) => text.trim().replaceAll('\n', ','));
  await expectAgreement(machine, {
    type: mount,
    parameters: {
      mount_point: `${point}/`,
      device: 'tmpfs',
      type: 'tmpfs',
      options: 'nodev,noexec',
    },
    path: '/etc/fstab',
    texts: [
      ...options.map((list) => `tmpfs ${point} tmpfs ${list} 0 0\n`),
      ` none\t${point}/ tmpfs nodev,noexec\r\n`,
      `tmpfs ${machine.root}//d\\141ta tmpfs nodev,noexec 0 0 # x\n`,
      ` #tmpfs ${point} tmpfs nodev,noexec\n`,
      `tmpfs ${point}/ tmpfs\n`,
    ],
    isInEffect: () =>
      runInside(machine, `mount -n -a; findmnt -no VFS-OPTIONS ${point} || true`) ===
      'rw,nodev,noexec,relatime\n',
  });
});

test.runIf(canCompareWith('/usr/bin/findmnt')).each([
  ['size=1G,mode=1777', 'size=1024m', 'compliant'],
  ['size=1000001,nr_inodes=1k', 'nr_blocks=245,nr_inodes=1024', 'compliant'],
  ['size=50%,mode=0755,uid=0', 'mode=755', 'compliant'],
  ['defaults', 'size=1m,mode=700', 'compliant'],
  ['size=2m', 'size=1m', 'remount'],
  ['size=2m', 'defaults', 'remount'],
  ['size=50%', 'size=40%', 'remount'],
  ['nr_inodes=2k', 'nr_inodes=1k', 'remount'],
  ['mode=0700', 'defaults', 'drifted'],
  ['mode=1777', 'mode=755', 'drifted'],
  ['uid=9', 'uid=8', 'drifted'],
  ['size=much', 'size=1m', 'unknown'],
])('a tmpfs with %s that is mounted with %s: %s', async (options, mounted, expected) => {
  const machine = testMachine();
  machine.put('/etc/fstab', `tmpfs /data tmpfs ${options}\n`);
  const script = `mkdir data; mount -n -t tmpfs -o ${mounted} tmpfs data; findmnt -no OPTIONS data`;
  machine.put('/proc/1/mounts', `tmpfs /data tmpfs ${runInside(machine, script).trim()} 0 0\n`);
  machine.put('/proc/meminfo', readFileSync('/proc/meminfo', 'utf8'));
  chmodSync(machine.at('/data'), 0o711);
  const rule = { mount_point: '/data', device: 'tmpfs', type: 'tmpfs', options };
  const { differences, changes, doubt } = await machine.inspect(mount, rule);
  const status = differences.length > 0 ? 'drifted' : doubt ? 'unknown' : 'compliant';
  expect(changes.length > 0 ? Object(changes[0]).words[2] : status).toBe(expected);
});

test.each(['UUID="1-2"', '/dev/disk/by-uuid/1-2'])('%s is the device UUID=1-2', async (device) => {
  const machine = testMachine();
  machine.put('/etc/fstab', `${device} /srv ext4\n`);
  machine.put('/proc/1/mounts', '/dev/sdb1 /srv ext4 rw 0 0\n');
  expect(
    (await machine.inspect(mount, { mount_point: '/srv', device: 'UUID=1-2', type: 'ext4' }))
      .differences,
  ).toEqual([]);
});

test
  .runIf(canCompareWith('/usr/sbin/sysctl'))
  .each(['/etc/sysctl.d/50-site.conf', '/etc/sysctl.d/zzz.conf', '/etc/sysctl.conf'])(
  '%s agrees with sysctl --system',
  async (path) => {
    const machine = testMachine();
    const key = 'net.ipv4.ip_default_ttl';
    machine.put('/proc/sys/net/ipv4/ip_default_ttl', '80\n');
    machine.put('/etc/sysctl.conf', '');
    machine.put('/etc/sysctl.d/zzz.conf.bak', `${key} = 1\n`);
    symlinkSync('../sysctl.conf', machine.at('/etc/sysctl.d/99-sysctl.conf'));
    // Only the network parameters of the private namespace are visible to sysctl.
    const script = `mount -n --bind /proc/sys/net proc/sys/net; mount -n --rbind proc/sys /proc/sys
    sysctl -q --system --pattern ip_default_ttl >&2 || true; sysctl -n ${key}`;
    await expectAgreement(machine, {
      type: sysctl,
      parameters: { key, value: 80 },
      path,
      texts: await filesOf(
        [
          `${key}=80\r`,
          ' net/ipv4/ip_default_ttl = 0x50',
          `-${key} = 80`,
          `${key} = 80 # x`,
          `;${key} = 80`,
          `${key} = 70`,
        ],
        4,
      ),
      isInEffect: () => runInside(machine, script) === '80\n',
    });
  },
);

test.each(['net.ipv4.conf.eth0/10.rp_filter', 'net/ipv4/conf/eth0.10/rp_filter'])(
  '%s names a VLAN interface',
  async (key) => {
    const machine = testMachine();
    machine.put('/proc/sys/net/ipv4/conf/eth0.10/rp_filter', '1\n');
    expect((await machine.inspect(sysctl, { key, value: 1, kept: false })).differences).toEqual([]);
  },
);

test
  .runIf(canCompareWith('/usr/sbin/exportfs'))
  .each(['/etc/exports', '/etc/exports.d/site.exports'])(
  '%s agrees with exportfs',
  async (path) => {
    const machine = testMachine();
    const [directory, network] = [machine.at('/data'), '192.0.2.0/24'];
    // An empty /proc keeps exportfs away from the kernel.
    const table = () =>
      runInside(
        machine,
        `mkdir -p data nfs proc; mount -n --bind nfs /var/lib/nfs; mount -n --bind proc /proc
    : >nfs/etab; exportfs -ra || true; cat nfs/etab`,
      );
    machine.put('/etc/exports', `${directory} ${network}(rw,all_squash)\n`);
    const expected = table();
    machine.put('/var/lib/nfs/etab', expected);
    machine.put('/proc/fs/nfsd/threads', '8\n');
    machine.put('/etc/exports', '');
    await expectAgreement(machine, {
      type: nfsExport,
      parameters: { directory, clients: [`${network}(rw,all_squash)`] },
      path,
      texts: await filesOf(
        [
          `"${directory}"\t${network}(all_squash,sync,ro,rw) # x`,
          `${directory}/ \\\n  ${network}(rw,all_squash)`,
          `${directory} -rw ${network}(all_squash)`,
          `${directory} ${network} (rw,all_squash)`,
          `"${directory}" \\\n *(rw)`,
          `# ${directory} *(rw)`,
        ],
        5,
      ),
      isInEffect: () => table() === expected,
    });
  },
);

test('an export that is still active with old options is reloaded', async () => {
  const machine = testMachine();
  machine.put('/etc/exports', '/srv *(ro)\n');
  machine.put('/var/lib/nfs/etab', '/srv\t*(rw,sync,wdelay)\n');
  expect(await machine.inspect(nfsExport, { directory: '/srv', clients: ['*(ro)'] })).toMatchObject(
    { differences: [{ found: '*(rw)' }], changes: [{ words: ['exportfs', '-r', '-a'] }] },
  );
});
