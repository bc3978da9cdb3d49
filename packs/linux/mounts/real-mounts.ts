import type { Mount } from './mount-table';

/** Maximum mounts to query. The shortest mount points take priority. */
export const MOUNTS_MAX = 256;

/**
 * The mounts to monitor: each file system once, under its shortest mount point.
 * Excludes pseudo file systems (`proc`, `cgroup`), read-only images that are always full
 * (`squashfs`, `iso9660`), container layers, single-file mounts of container runtimes, and `tmpfs`
 * other than `/` and `/tmp`. Inside a container, the root layer is included. Network file systems
 * come last, so that a dead one does not block the others.
 */
export function realMounts(mounts: readonly Mount[]): Mount[] {
  const visible = new Map(mounts.map((mount) => [mount.point, mount]));
  const shortest = new Map<string, Mount>();
  for (const mount of visible.values()) {
    if (!isReal(mount)) continue;
    const known = shortest.get(mount.deviceNumber);
    if (known === undefined || mount.point.length < known.point.length) {
      shortest.set(mount.deviceNumber, mount);
    }
  }
  return [...shortest.values()]
    .sort((a, b) => a.point.length - b.point.length)
    .slice(0, MOUNTS_MAX)
    .sort((a, b) => Number(isNetwork(a)) - Number(isNetwork(b)));
}

const UNREAL = new Set([
  ...['autofs', 'binfmt_misc', 'bpf', 'cgroup', 'cgroup2', 'configfs', 'cpuset', 'debugfs'],
  ...['devfs', 'devpts', 'devtmpfs', 'efivarfs', 'fusectl', 'hugetlbfs', 'mqueue', 'nfsd', 'nsfs'],
  ...['none', 'proc', 'pstore', 'ramfs', 'resctrl', 'rootfs', 'rpc_pipefs', 'securityfs'],
  ...['selinuxfs', 'smackfs', 'sysfs', 'tracefs', 'usbfs'],
  ...['erofs', 'iso9660', 'squashfs', 'udf', 'fuse.squashfuse', 'fuse.snapfuse'],
  ...['fuse.gvfsd-fuse', 'fuse.portal', 'fuse.lxcfs', 'fuse.archivemount', 'fuse.fuse-overlayfs'],
]);

const LAYERS = new Set(['overlay', 'overlayfs', 'aufs', 'unionfs']);

const NETWORK =
  /^(nfs\d?|cifs|smb3?|smbfs|ceph|glusterfs|lustre|gpfs|beegfs|afs|9p|fuse\.(sshfs|s3fs|glusterfs|ceph|rclone|davfs2?))$/;

const FILES_OF_RUNTIMES = new Set(['/etc/hosts', '/etc/hostname', '/etc/resolv.conf']);

export function isReal({ point, type, source }: Mount): boolean {
  if (UNREAL.has(type) || FILES_OF_RUNTIMES.has(point) || point.startsWith('/dev/')) return false;
  // The root of CoreOS is a composefs image, which is always full.
  if (LAYERS.has(type)) return point === '/' && source !== 'composefs';
  if (type === 'tmpfs') return point === '/' || point === '/tmp';
  return true;
}

export function isNetwork({ type }: Mount): boolean {
  return NETWORK.test(type);
}
