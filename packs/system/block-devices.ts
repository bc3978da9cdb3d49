import type { Host } from '@/agent/collectors/host';

/**
 * Whole block devices by `/sys/block` name: disks, LVM and encrypted volumes (`dm-0`), and RAID
 * (`md0`). Excludes RAM disks, loop devices, individual paths of a multipath disk, and devices
 * without a size, such as empty drives and unattached devices.
 */
export function wholeDevices(host: Host): readonly string[] {
  return host
    .list('/sys/block')
    .filter((name) => !IN_MEMORY.test(name) && !isHidden(host, name) && hasSize(host, name));
}

const IN_MEMORY = /^(?:loop|ram|zram)\d/;

function isHidden(host: Host, name: string): boolean {
  return host.tryText(`/sys/block/${name}/hidden`)?.trim() === '1';
}

/** The size reported for an empty optical drive: 1 GiB minus one sector. */
const NO_DISC = String(0x1f_ffff);

/** An unreadable size counts, so that its reader reports the error. */
function hasSize(host: Host, name: string): boolean {
  const size = host.tryText(`/sys/block/${name}/size`)?.trim();
  return size !== '0' && !(size === NO_DISC && name.startsWith('sr'));
}
