import { expect, test } from 'vitest';
import throughput from '@/packs/system/collectors/host_throughput';
import { packParameters } from '../../support/pack-parameters';
import { collectWith, hostWith } from '../../support/recorded-host';

const HEADER = 'Inter-|\n face |bytes\n';

/** Each device is `name rate entry…`, with its entries in `/sys` as `file` or `file:content`. */
function hostAt(seconds: number, interfaces: string[], disks: string[]) {
  const files = { '/proc/net/dev': HEADER, '/proc/diskstats': '' };
  for (const [name, rate, ...entries] of interfaces.map((line) => line.split(' '))) {
    files['/proc/net/dev'] += `${name}:${` ${rate * seconds}`.repeat(16)}\n`;
    for (const [file, text = ''] of ['type:1', ...entries].map((one) => one.split(':')))
      files[`/sys/class/net/${name}/${file}`] = text;
  }
  for (const [name, rate, ...members] of disks.map((line) => line.split(' '))) {
    files['/proc/diskstats'] += `8 0 ${name}${` ${rate * seconds}`.repeat(11)}\n`;
    if (!/^sd.\d|\dp\d/.test(name)) files[`/sys/block/${name}/size`] = '8';
    for (const member of members) files[`/sys/block/${name}/slaves/${member}`] = '';
  }
  return hostWith(files, { nowMs: seconds * 1_000 });
}

async function totalsOf(interfaces: string[], disks: string[]) {
  const at = (seconds: number) => hostAt(seconds, interfaces, disks);
  return (await collectWith(packParameters('system'), throughput, at(10), at(20))).data;
}

test.each([
  ['two NICs', ['eth0 60 device', 'eth1 40 device']],
  ['a bridge', ['eth0 100 device', 'br0 100 bridge lower_eth0']],
  [
    'a VLAN on a bond',
    [
      'eth0 60 device',
      'eth1 40 device',
      'bond0 100 lower_eth0 lower_eth1',
      'bond0.5 100 lower_bond0',
    ],
  ],
  ['WireGuard and Docker', ['eth0 100 device', 'wg0 90 type:65534', 'docker0 90 bridge']],
  ['a virtual function', ['eth0 100 device lower_enP1', 'enP1 95 device']],
  ['a bridge in a container', ['eth0 100', 'br0 100 bridge lower_eth0']],
  [
    'tunnels in a container',
    ['eth0 100', 'tap0 50 tun_flags', 'flannel.1 40 uevent:DEVTYPE=vxlan'],
  ],
  ['OpenVZ', ['venet0 100 type:65535']],
])('network traffic counts once with %s', async (_, interfaces) => {
  expect(await totalsOf(interfaces, [])).toEqual({ 'recv_bytes/s': 100, 'trans_bytes/s': 100 });
});

test.each([
  ['two disks', ['sda 60', 'sda1 60', 'sdb 40']],
  ['LVM beside a boot partition', ['sda 100', 'sda1 10', 'sda2 90', 'dm-0 90 sda2']],
  ['LVM on LUKS', ['nvme0n1 100', 'nvme0n1p2 100', 'dm-0 100 nvme0n1p2', 'dm-1 100 dm-0']],
  ['a mirror', ['sda 100', 'sda1 100', 'sdb 100', 'md0 100 sda1 sdb']],
  ['multipath', ['sda 50', 'sdb 50', 'dm-0 100 sda sdb']],
  ['a zvol and an encrypted file', ['sda 100', 'zd0 50', 'loop0 50', 'dm-0 50 loop0']],
])('disk traffic counts once with %s', async (_, disks) => {
  expect(await totalsOf([], disks)).toEqual({ 'read_bytes/s': 51_200, 'write_bytes/s': 51_200 });
});
