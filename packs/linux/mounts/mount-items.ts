import type { CollectContext } from '@/agent/collectors/define-collector';
import { UnmeasuredSpaceError } from '@/agent/collectors/host';
import { withDenialHint } from '@/agent/collectors/security-policy';
import type { DeclaredMount, DeclaredMounts } from './declared-mounts';
import { identify } from './mount-identity';
import { type Mount, parseMountinfo } from './mount-table';
import { isReadOnly } from './read-only';
import { isNetwork } from './real-mounts';

/** An item of the `mounts` check. */
export type MountItem = {
  readonly name: string;
  /** It is mounted at boot, by fstab or by a mount unit. */
  readonly configured: boolean;
  readonly unreachable: boolean;
  /** Why it is unreachable or unidentified, if nothing shows that the file system itself has failed. */
  readonly unmeasured?: string;
  readonly unit_link?: string;
  /** Local, read-only and not configured, like a snapshot or an image. */
  readonly temporary: boolean;
  /** Empty for a network file system, whose source may have a password. */
  readonly device: string;
  readonly declared_device: string;
  /** Empty if the file system may be replaced; absent if it cannot be identified. */
  readonly identity?: string;
  /** Whether it has the declared UUID or label, if that is known. */
  readonly matches?: boolean;
};

export async function mountItems(
  { host, signal }: Pick<CollectContext, 'host' | 'signal'>,
  mounts: readonly Mount[],
  declared: DeclaredMounts,
  unreachable: ReadonlyMap<string, unknown>,
): Promise<MountItem[]> {
  const mayBeTemporary = (mount: Mount): boolean =>
    mount.point !== '/' && !declared.has(mount.point) && !isNetwork(mount);
  const unconfined = mounts.some(mayBeTemporary)
    ? parseMountinfo(host.tryText('/proc/1/mountinfo') ?? '')
    : [];
  const options = new Map(unconfined.map((mount) => [mount.point, mount.options]));
  const items: MountItem[] = [];
  for (const mount of mounts) {
    const { point } = mount;
    const entry = declared.get(point);
    const error = unreachable.get(point);
    items.push({
      name: point,
      configured: entry !== undefined,
      unreachable: unreachable.has(point),
      ...(error instanceof UnmeasuredSpaceError && {
        unmeasured: withDenialHint(host, error.message),
      }),
      ...(entry?.unitLink && { unit_link: entry.unitLink }),
      temporary: mayBeTemporary(mount) && (isReadOnly(mount) || options.get(point)?.[0] === 'ro'),
      device: localOnly(mount.source),
      declared_device: localOnly(entry?.source ?? ''),
      ...(!unreachable.has(point) && (await identityFields({ host, signal }, mount, entry))),
    });
  }
  return items;
}

async function identityFields(
  { host, signal }: Pick<CollectContext, 'host' | 'signal'>,
  mount: Mount,
  entry: DeclaredMount | undefined,
): Promise<Pick<MountItem, 'identity' | 'matches' | 'unmeasured'>> {
  if (isReplaceable(mount, entry)) return { identity: '' };
  const { identity, isDeclared, failure } = await identify(
    host,
    mount,
    entry?.source ?? '',
    signal,
  );
  return {
    ...(identity !== undefined && { identity }),
    ...(isDeclared !== undefined && { matches: isDeclared }),
    ...(failure !== undefined && {
      unmeasured: withDenialHint(
        host,
        `cannot identify the file system at ${mount.point}: ${failure}`,
      ),
    }),
  };
}

/** A restored root brings the agent's state with it, and scratch disks are formatted at boot. */
function isReplaceable({ point, source }: Mount, entry: DeclaredMount | undefined): boolean {
  const isFormatted = entry?.options.some((option) =>
    /^(?:x-systemd\.makefs|comment=cloudconfig)$/.test(option),
  );
  return (
    isFormatted === true || point === '/' || point === '/tmp' || source.startsWith('/dev/zram')
  );
}

function localOnly(source: string): string {
  return /^(?:\/dev\/|[A-Z]+=|\w+$)/.test(source) ? source : '';
}
