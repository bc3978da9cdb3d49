import type { Host } from '@/agent/collectors/host';
import { wholeDevices } from './block-devices';

/**
 * The interfaces through which a packet enters or leaves the host once. Bridges, bonds, VLANs and
 * tunnels repeat their traffic. See Documentation/ABI/testing/sysfs-class-net of the kernel.
 */
export function outerInterfaces(host: Host, names: readonly string[]): readonly string[] {
  const entries = new Map(names.map((name) => [name, host.list(`/sys/class/net/${name}`)]));
  const has = (name: string, pattern: RegExp) =>
    entries.get(name)?.some((one) => pattern.test(one));
  const read = (name: string, file: string) => host.tryText(`/sys/class/net/${name}/${file}`) ?? '';
  const hardware = names.filter((name) => has(name, /^device$/));
  // A Hyper-V adapter includes its virtual function, and switch ports include their CPU port.
  if (hardware.length > 0)
    return hardware.filter(
      (name) => !hardware.some((upper) => entries.get(upper)?.includes(`lower_${name}`)),
    );
  // A container has only virtual interfaces.
  const lowest = names.filter((name) => !has(name, /^(?:lower_|bridge$|bonding$)/));
  const ethernet = lowest.filter(
    (name) =>
      read(name, 'type').trim() === '1' &&
      !has(name, /^tun_flags$/) &&
      !/DEVTYPE=(?:vxlan|geneve)/.test(read(name, 'uevent')) &&
      !/^(?:ifb|dummy|gretap|erspan)/.test(name),
  );
  return [ethernet, lowest].find(({ length }) => length > 0) ?? names;
}

/** Their data is in memory, or in a file system or pool whose disks are already counted. */
const INDIRECT = /^(?:loop|ram|zram|zd)\d/;
const DEPTH_MAX = 16;

/**
 * The factor of each line of `/proc/diskstats` in the host's total. A byte counts where it enters
 * the stack, so the partitions below LVM, encryption or RAID are subtracted from their disk.
 */
export function diskFactors(host: Host): ReadonlyMap<string, 1 | -1> {
  const whole = wholeDevices(host);
  const members = new Map(whole.map((name) => [name, host.list(`/sys/block/${name}/slaves`)]));
  const lower = new Set([...members.values()].flat());
  const isIndirect = (name: string, depth = 0): boolean =>
    INDIRECT.test(name) ||
    (depth < DEPTH_MAX && (members.get(name) ?? []).some((one) => isIndirect(one, depth + 1)));
  const top = whole.filter((name) => !lower.has(name) && !isIndirect(name));
  const parts = [...lower].filter((name) => top.includes(name.replace(/(?:(?<=\d)p)?\d+$/, '')));
  return new Map<string, 1 | -1>([
    ...top.map((name) => [name.replaceAll('!', '/'), 1] as const),
    ...parts.map((name) => [name.replaceAll('!', '/'), -1] as const),
  ]);
}
