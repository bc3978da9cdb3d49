import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import { textUnlessDenied } from '@/agent/collectors/security-policy';
import { btrfsUuid, deviceNameOf } from './mount-identity';
import type { Mount } from './mount-table';
import { isReadOnly } from './read-only';

/** What the kernel reports about a file system, apart from its mount options. */
export type FileSystemFault = {
  /**
   * Without recorded errors, it is `unknown` if it does not respond, and `unprobed` if it responds
   * but nothing shows whether it was shut down.
   */
  readonly fault: 'none' | 'unprobed' | 'unknown' | 'warning' | 'critical';
  /** The cause and the fix, to follow the mount point. */
  readonly fault_text?: string;
};

interface RecordedErrors {
  readonly isCritical: boolean;
  /** Follows "has". */
  readonly found: string;
  readonly fix: string;
}

/** @throws {HostFileError} if a security policy denies the error counters */
export async function fileSystemFault(host: Host, mount: Mount): Promise<FileSystemFault> {
  const space = await host.space(mount.point).catch(() => undefined);
  const isExt = /^ext[234]$/.test(mount.type);
  const errors = isExt ? extErrors(host, mount) : btrfsErrors(host, mount);
  if (space?.hasFailed || mount.superOptions.includes('shutdown')) {
    const repair = isExt ? e2fsck(mount) : 'unmount it and mount it again';
    return {
      fault: 'critical',
      fault_text: `has failed with I/O errors and cannot be written; see dmesg, check the disk, then ${repair}`,
    };
  }
  if (errors === undefined && space === undefined) return { fault: 'unknown' };
  if (errors === undefined) return { fault: space?.isUnprobed ? 'unprobed' : 'none' };
  return {
    fault: errors.isCritical ? 'critical' : 'warning',
    fault_text: `${isReadOnly(mount) ? 'is read-only and ' : ''}has ${errors.found}; see dmesg, then ${errors.fix}`,
  };
}

/** The count is stored in the superblock, so it outlasts a remount and a reboot until e2fsck runs. */
function extErrors(host: Host, mount: Mount): RecordedErrors | undefined {
  const link = host.readLink(`/sys/dev/block/${mount.deviceNumber}`);
  const directory = `/sys/fs/ext4/${link ? posix.basename(link) : deviceNameOf(host, mount)}`;
  const count = Number(textUnlessDenied(host, `${directory}/errors_count`));
  if (!(count > 0)) return undefined;
  const lastMs = 1_000 * Number(host.tryText(`${directory}/last_error_time`));
  const bootMs = host.wallMs() - 1_000 * Number.parseFloat(host.tryText('/proc/uptime') ?? '');
  const isOld = lastMs < bootMs;
  return {
    isCritical: !isOld,
    found: `${counted(count, 'file system error')}${isOld ? ' from before the last boot' : ''}`,
    fix: e2fsck(mount),
  };
}

function e2fsck({ point, source }: Mount): string {
  return point === '/'
    ? 'reboot with fsck.mode=force on the kernel command line'
    : `unmount it and run e2fsck -f ${source}`;
}

/** Linux 5.14 and later. The counters are stored on the devices until an administrator resets them. */
function btrfsErrors(host: Host, mount: Mount): RecordedErrors | undefined {
  const uuid = mount.type === 'btrfs' ? btrfsUuid(host, deviceNameOf(host, mount)) : undefined;
  if (uuid === undefined) return undefined;
  const directory = `/sys/fs/btrfs/${uuid}/devinfo`;
  const ofDevices = (file: string): string[] =>
    host.list(directory).map((id) => textUnlessDenied(host, `${directory}/${id}/${file}`) ?? '');
  const missing = ofDevices('missing').filter((text) => text.trim() === '1').length;
  if (missing > 0)
    return {
      isCritical: true,
      found: counted(missing, 'missing device'),
      fix: 'run btrfs replace',
    };
  const counts = ofDevices('error_stats').flatMap((text) => text.match(/\d+$/gm) ?? []);
  const count = counts.reduce((sum, one) => sum + Number(one), 0);
  if (count === 0) return undefined;
  const remount = isReadOnly(mount) ? ' unmount it and mount it again,' : '';
  return {
    isCritical: false,
    found: counted(count, 'device error'),
    fix: `check the disks,${remount} run btrfs scrub start -B ${mount.point}, and reset the count with btrfs device stats -z ${mount.point}`,
  };
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
