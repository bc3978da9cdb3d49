import type { Host } from '@/agent/collectors/host';
import type { Fstab } from './fstab';
import type { Mount } from './mount-table';
import { isReal } from './real-mounts';

/** Where desktops, snaps, container runtimes and snapshots mount things that come and go. */
const TRANSIENT_PLACES =
  /^\/(?:media|run|proc|sys|snap|tmp|var\/(?:tmp|snap|lib\/(?:docker|containerd|containers|kubelet|rancher|lx[cd]|incus|machines|schroot)))\/|\/\.zfs\//;

export interface LastingMount {
  readonly point: string;
  /** It is mounted at boot, by fstab or by a mount unit. */
  readonly isConfigured: boolean;
}

/** The mounts whose disappearance can be a fault, including bind mounts and subvolumes. */
export function lastingMounts(host: Host, table: readonly Mount[], fstab: Fstab): LastingMount[] {
  const automounts = table.filter(({ type }) => type === 'autofs').map(({ point }) => `${point}/`);
  const units = mountUnitPoints(host);
  return [...new Map(table.map((mount) => [mount.point, mount])).values()].flatMap((mount) => {
    const { point } = mount;
    const isOnDemand =
      fstab.get(point)?.includes('noauto') ||
      automounts.some((root) => `${point}/`.startsWith(root));
    if (isOnDemand) return [];
    if (fstab.has(point))
      return isReal(mount) || mount.type === 'tmpfs' ? [{ point, isConfigured: true }] : [];
    return isReal(mount) && !isTransient(host, mount)
      ? [{ point, isConfigured: units.has(point) }]
      : [];
  });
}

function isTransient(host: Host, { point, deviceNumber, superOptions }: Mount): boolean {
  return (
    TRANSIENT_PLACES.test(point) ||
    superOptions.some((option) => /^user_id=[1-9]/.test(option)) ||
    (host.readLink(`/sys/dev/block/${deviceNumber}`) ?? '').includes('/usb')
  );
}

/** A mount unit is named after its mount point; see systemd.unit(5). */
function mountUnitPoints(host: Host): ReadonlySet<string> {
  const units = ['local-fs', 'remote-fs', 'multi-user']
    .flatMap((target) => host.list(`/etc/systemd/system/${target}.target.wants`))
    .filter((name) => name.endsWith('.mount'));
  return new Set(
    units.map(
      (name) => `/${name.slice(0, -'.mount'.length).replaceAll('-', '/').replaceAll('\\x2d', '-')}`,
    ),
  );
}
