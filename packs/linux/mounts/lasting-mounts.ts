import type { Host } from '@/agent/collectors/host';
import type { DeclaredMounts } from './declared-mounts';
import type { Fstab } from './fstab';
import type { Mount } from './mount-table';
import { isReal } from './real-mounts';

/** Where desktops, snaps, container runtimes and snapshots mount things that come and go. */
export const TRANSIENT_PLACES =
  /^\/(?:media|run|proc|sys|snap|tmp|var\/(?:tmp|snap|lib\/(?:docker|containerd|containers|kubelet|rancher|lx[cd]|incus|machines|schroot)))\/|\/\.zfs\//;

/** The mounts whose disappearance can be a fault, including bind mounts and subvolumes. */
export function lastingMounts(
  host: Host,
  table: readonly Mount[],
  fstab: Fstab,
  declared: DeclaredMounts,
): Mount[] {
  const automounts = table.filter(({ type }) => type === 'autofs').map(({ point }) => `${point}/`);
  return [...new Map(table.map((mount) => [mount.point, mount])).values()].filter((mount) => {
    const { point } = mount;
    const isOnDemand =
      fstab.get(point)?.options.includes('noauto') ||
      automounts.some((root) => `${point}/`.startsWith(root));
    return !isOnDemand && isLasting(host, mount, declared.has(point));
  });
}

function isLasting(host: Host, mount: Mount, isConfigured: boolean): boolean {
  if (isConfigured) return isReal(mount) || mount.type === 'tmpfs';
  return isReal(mount) && !isTransient(host, mount);
}

function isTransient(host: Host, { point, deviceNumber, superOptions }: Mount): boolean {
  return (
    TRANSIENT_PLACES.test(point) ||
    superOptions.some((option) => /^user_id=[1-9]/.test(option)) ||
    (host.readLink(`/sys/dev/block/${deviceNumber}`) ?? '').includes('/usb')
  );
}
