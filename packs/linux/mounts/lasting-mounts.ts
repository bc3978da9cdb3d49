import type { Host } from '@/agent/collectors/host';
import type { Fstab } from './fstab';
import type { Mount } from './mount-table';
import { isReal } from './real-mounts';

/** Where desktops, snaps, container runtimes and snapshots mount things that come and go. */
export const TRANSIENT_PLACES =
  /^\/(?:media|run|proc|sys|snap|tmp|var\/(?:tmp|snap|lib\/(?:docker|containerd|containers|kubelet|rancher|lx[cd]|incus|machines|schroot)))\/|\/\.zfs\//;

export interface LastingMount {
  readonly point: string;
  /** It is mounted at boot, by fstab or by a mount unit. */
  readonly isConfigured: boolean;
  /** The link that enables its mount unit; empty if it has none, or is in fstab. */
  readonly unitLink: string;
}

/** The mounts whose disappearance can be a fault, including bind mounts and subvolumes. */
export function lastingMounts(host: Host, table: readonly Mount[], fstab: Fstab): LastingMount[] {
  const automounts = table.filter(({ type }) => type === 'autofs').map(({ point }) => `${point}/`);
  const units = mountUnitLinks(host);
  return [...new Map(table.map((mount) => [mount.point, mount])).values()].flatMap((mount) => {
    const { point } = mount;
    const isOnDemand =
      fstab.get(point)?.includes('noauto') ||
      automounts.some((root) => `${point}/`.startsWith(root));
    if (isOnDemand) return [];
    const unitLink = fstab.has(point) ? '' : (units.get(point) ?? '');
    const isConfigured = fstab.has(point) || unitLink !== '';
    return isLasting(host, mount, isConfigured) ? [{ point, isConfigured, unitLink }] : [];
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

/** The links of enabled mount units, which are named after their mount points; see systemd.unit(5). */
function mountUnitLinks(host: Host): ReadonlyMap<string, string> {
  const pointOf = (name: string): string =>
    `/${name.slice(0, -'.mount'.length).replaceAll('-', '/').replaceAll('\\x2d', '-')}`;
  return new Map(
    ['local-fs', 'remote-fs', 'multi-user']
      .map((target) => `/etc/systemd/system/${target}.target.wants`)
      .flatMap((folder) =>
        host
          .list(folder)
          .filter((name) => name.endsWith('.mount'))
          .map((name) => [pointOf(name), `${folder}/${name}`] as const),
      ),
  );
}
