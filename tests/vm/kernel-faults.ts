import type { Fault } from '../game-day/support/fault';

/** A root shell script in the guest, or a command for QEMU's monitor. */
export type GuestAction = string | { readonly monitor: string };

export interface KernelFault
  extends Pick<Fault, 'id' | 'round' | 'check' | 'item' | 'text' | 'also'> {
  readonly cause: GuestAction;
  readonly repair: GuestAction;
}

const DISK = '/dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_lab';

/** Uses the disks a to c and the second interface. Each volume is mounted at `/srv/VOLUME`. */
export const PREPARE_DISKS: string = `set -e
vgcreate -q lab ${DISK}-a ${DISK}-b ${DISK}-c
# A busy emulated guest can need more than the default 90 seconds to activate a volume.
late=nofail,x-systemd.device-timeout=20min
volume() { lvcreate -q -y -n "$1" -L "$2" lab "${DISK}-$3"; }
persist() {
  mkdir -p "/srv/$1"
  echo "/dev/lab/$1 /srv/$1 $2 $3,$late 0 0" >>/etc/fstab
}
volume xfs 320M a
volume swap 128M a
for name in strict lenient halted; do
  volume $name 32M b
  mkfs.ext4 -q -E lazy_itable_init=0 /dev/lab/$name
done
volume single 128M b
volume mirror 160M b
lvcreate -q -y --type thin-pool -n pool -L 64M lab ${DISK}-c
lvcreate -q -y -n thin -V 256M --thinpool lab/pool
mkfs.ext4 -q -N 1024 -E lazy_itable_init=0 /dev/lab/thin
mkfs.xfs -q /dev/lab/xfs
mkfs.btrfs -q --mixed /dev/lab/single
# Two copies on one volume: systemd may wait forever at boot for a Btrfs of several volumes.
mkfs.btrfs -q --mixed -d dup -m dup /dev/lab/mirror
mkswap -q /dev/lab/swap
persist strict ext4 errors=remount-ro
persist lenient ext4 errors=continue
persist halted ext4 defaults
persist thin ext4 defaults
persist xfs xfs defaults
persist single btrfs defaults
persist mirror btrfs noatime
echo "/dev/lab/swap none swap $late 0 0" >>/etc/fstab
systemctl daemon-reload
mount -a
swapon -a
# The volume halted stays empty, which the agent probes differently.
for name in strict lenient thin xfs single mirror; do echo data >/srv/$name/file; done
sync
cat >/etc/systemd/network/20-second.network <<END
[Match]
MACAddress=52:54:00:00:00:02
[Link]
RequiredForOnline=no
[Network]
Address=192.0.2.2/24
END
networkctl reload
`;

/** Runs commands while the volume fails every request. */
function whileFailing(name: string, commands: string): string {
  return `set -e
switch() { dmsetup load lab-${name} --table "$1"; dmsetup resume --nolockfs --noudevsync lab-${name}; }
working=$(dmsetup table lab-${name})
sync -f /srv/${name}
switch "0 $(blockdev --getsz /dev/lab/${name}) error"
${commands}
switch "$working"`;
}

function failWrites(name: string): string {
  const write = `dd if=/dev/zero of=/srv/${name}/lost bs=4k count=4 conv=fsync || true`;
  // XFS cancels a creation whose metadata it cannot read, but must log the change of a cached file.
  const touch = `touch /srv/${name}/file || true`;
  return `${touch}
${whileFailing(name, `${touch}\n${write}\nsync -f /srv/${name} || true`)}
${touch}`;
}

/** The agent's probe makes the mount busy for a moment. A file that stays open still fails. */
function remount(name: string, whileUnmounted: string = ''): string {
  const unmount = `umount /srv/${name}`;
  return `set -e
${unmount} || { sleep 5; ${unmount}; }
${whileUnmounted}
mount /srv/${name}`;
}

/** Exit code 1 means that e2fsck has corrected errors. */
function checkExt4(name: string): string {
  return remount(name, `e2fsck -fy /dev/lab/${name} || [ $? = 1 ]`);
}

function fileSystem(name: string): Pick<KernelFault, 'round' | 'check' | 'item'> {
  return { round: 1, check: 'linux.read-only', item: `/srv/${name}` };
}

export const KERNEL_FAULTS: readonly KernelFault[] = [
  {
    id: 'ext4-io-errors',
    ...fileSystem('strict'),
    cause: failWrites('strict'),
    repair: checkExt4('strict'),
    text: /\/srv\/strict has failed.*e2fsck/,
  },
  {
    id: 'ext4-continues',
    ...fileSystem('lenient'),
    cause: 'echo test >"/sys/fs/ext4/$(basename "$(realpath /dev/lab/lenient)")/trigger_fs_error"',
    repair: checkExt4('lenient'),
    text: /\/srv\/lenient has 1 file system error.*e2fsck/,
  },
  {
    id: 'ext4-shutdown',
    ...fileSystem('halted'),
    cause: 'xfs_io -x -c "shutdown -f" /srv/halted',
    repair: checkExt4('halted'),
    text: /\/srv\/halted has failed/,
  },
  {
    id: 'xfs-io-errors',
    ...fileSystem('xfs'),
    cause: failWrites('xfs'),
    repair: remount('xfs'),
    text: /\/srv\/xfs has failed.*mount it again/,
  },
  {
    id: 'btrfs-read-only',
    ...fileSystem('single'),
    cause: failWrites('single'),
    repair: `${remount('single')}\nbtrfs device stats -z /srv/single`,
    text: /\/srv\/single is read-only.*device error/,
  },
  {
    id: 'btrfs-device-errors',
    ...fileSystem('mirror'),
    cause: `set -e
dd if=/dev/zero of=/srv/mirror/data bs=64k count=1 conv=fsync
${whileFailing('mirror', 'dd if=/srv/mirror/data of=/dev/null bs=64k iflag=direct || true')}`,
    repair: 'btrfs scrub start -B /srv/mirror; btrfs device stats -z /srv/mirror',
    text: /\/srv\/mirror has \d+ device error.*btrfs scrub/,
  },
  {
    id: 'thin-pool-full',
    round: 1,
    // Direct writes to allocated space fail without damaging the file system.
    cause: `set -e
lvchange -q --errorwhenfull y lab/pool
fallocate -l 80M /srv/thin/ballast
sync -f /srv/thin
dd if=/dev/zero of=/srv/thin/ballast bs=1M count=80 oflag=direct conv=notrunc || true`,
    repair: 'lvextend -q -L +128M lab/pool',
    check: 'linux.thin-pools',
    item: 'lab/pool',
    text: /thin pool lab\/pool is out of data space.*lvextend/,
  },
  {
    id: 'carrier-lost',
    round: 1,
    cause: { monitor: 'set_link nic1 off' },
    repair: { monitor: 'set_link nic1 on' },
    check: 'linux.links',
    text: /has lost its carrier/,
  },
  {
    id: 'conntrack-overflow',
    round: 1,
    // Only loopback UDP is tracked, so SSH and the agent are safe. Samples see an empty table.
    cause: `set -e
nft -f - <<END
table inet overflow {
  chain in { type filter hook prerouting priority raw; notrack; }
  chain out {
    type filter hook output priority raw
    ip daddr 127.0.0.9 meta l4proto udp accept
    notrack
  }
  chain track { type filter hook output priority filter; ct state new counter; }
}
END
# A later reboot must not end connection tracking, which the health gate would report.
echo nf_conntrack >/etc/modules-load.d/conntrack.conf
sysctl -q net.netfilter.nf_conntrack_max=256
cat >/run/overflow.sh <<'END'
while :; do
  for port in {20000..20599}; do echo >/dev/udp/127.0.0.9/$port; done 2>/dev/null
  conntrack -F 2>/dev/null
  sleep 30
done
END
systemd-run -q --collect --unit overflow bash /run/overflow.sh`,
    repair: 'sysctl -q net.netfilter.nf_conntrack_max=65536; systemctl stop overflow',
    check: 'linux.conntrack',
    text: /conntrack table overflowed.*nf_conntrack_max/,
  },
  {
    id: 'swap-exhausted',
    round: 1,
    // Once swap is full, the kernel throttles the writer, which stalls without using the CPU.
    cause:
      'systemd-run -q --collect --unit ballast -p MemoryHigh=16M dd if=/dev/zero of=/dev/shm/ballast bs=64k count=4096',
    repair: 'systemctl stop ballast; rm /dev/shm/ballast',
    check: 'linux.memory',
    text: /swap is \d+ % full.*waited for memory/,
  },
];
