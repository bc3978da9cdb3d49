import { posix } from 'node:path';
import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { declaredMode, type Fstab, type FstabEntry } from './fstab';
import { type Mount, parseMountinfo } from './mount-table';
import { isReadOnly } from './read-only';
import { isNetwork } from './real-mounts';
import { hasNamedSource, hasOtherSource } from './source-comparison';

/** An item of the `fstab` check: the file itself, or an entry that is not in effect. */
export type FstabItem = {
  readonly name: string;
  readonly parent_item?: string;
  readonly problem?: 'unmounted' | 'other_source' | 'read_only';
};

const FSTAB = '/etc/fstab';
const MEMORY_KEY = 'disk_health.seen';
const points = z.array(z.string());
/** cloud-init lists scratch disks that an instance may not have. */
const OPTIONAL =
  /^(?:noauto|comment=cloudconfig|(?:x-|comment=)systemd\.(?:automount|(?:wanted|required)-by=.*))$/;
const LINKS_MAX = 8;

/** @param lasting the mounts whose later loss the `mounts` check reports */
export function unmetEntries(
  { host, memory }: Pick<CollectContext, 'host' | 'memory'>,
  fstab: Fstab,
  table: readonly Mount[],
  lasting: readonly Mount[],
): FstabItem[] {
  const seen = new Set(memory.get(MEMORY_KEY, points)?.filter((point) => fstab.has(point)));
  const required = [...fstab].filter(([name, entry]) => isRequired(name, entry));
  // The agent's sandbox can hide a mount, and makes the others read-only.
  const unconfined =
    required.length > 0 ? parseMountinfo(host.tryText('/proc/1/mountinfo') ?? '') : [];
  const unmet = required.flatMap(([name, entry]): FstabItem | [] => {
    const mount =
      table.findLast(({ point }) => point === name) ??
      mountAt(host, [...table, ...unconfined], name);
    const item = { name, parent_item: FSTAB };
    if (mount === undefined) return seen.has(name) ? [] : { ...item, problem: 'unmounted' };
    // The `mounts` check reports a change to a local file system.
    if (seen.has(name) && !hasNamedSource(mount)) return [];
    return hasOtherSource(entry, mount) ? { ...item, problem: 'other_source' } : [];
  });
  for (const { point } of lasting) seen.add(point);
  for (const { name } of unmet) seen.delete(name);
  memory.set(MEMORY_KEY, [...seen]);
  const readOnly = required
    .filter(
      ([name]) => declaredMode(fstab, name) === 'rw' && !unmet.some((one) => one.name === name),
    )
    .filter(([name, entry]) => isMountReadOnly(mountAt(host, unconfined, name), entry, unconfined))
    .map(([name]): FstabItem => ({ name, parent_item: FSTAB, problem: 'read_only' }));
  return [{ name: FSTAB }, ...unmet, ...readOnly];
}

/** The `read-only` check reports whole file systems. A bind mount inherits the mode of its source. */
function isMountReadOnly(
  mount: Mount | undefined,
  { source, options }: FstabEntry,
  table: readonly Mount[],
): boolean {
  if (mount?.options[0] !== 'ro' || mount.superOptions.includes('ro') || isReadOnly(mount))
    return false;
  if (options.includes('rw') || !options.some((option) => /^r?bind$/.test(option))) return true;
  const parents = table
    .filter((other) => other !== mount && `${source}/`.startsWith(posix.join(other.point, '/')))
    .sort((a, b) => a.point.length - b.point.length);
  return parents.at(-1)?.options[0] !== 'ro';
}

function isRequired(point: string, { source, type, options }: FstabEntry): boolean {
  const isRemovable =
    /^\/dev\/(?:sr|scd|fd|cdrom|dvd)\d*$/.test(source) ||
    (point.startsWith('/media/') && options.includes('nofail'));
  return (
    /^\/(?!(?:proc|sys|dev)(?:\/|$))./.test(point) &&
    !/^(?:swap|ignore)$/.test(type) &&
    !isRemovable &&
    !options.some((option) => OPTIONAL.test(option))
  );
}

/** mount(8) follows symbolic links. */
function mountAt(host: Host, all: readonly Mount[], path: string): Mount | undefined {
  const exact = all.findLast(({ point }) => point === path);
  if (exact !== undefined || all.length === 0) return exact;
  // A look-up below one of these can block.
  const remote = all.filter((mount) => isNetwork(mount) || mount.type === 'autofs');
  const resolve = (target: string, links: number): string =>
    target.split('/').reduce((parent, name) => {
      const next = posix.resolve(parent, name);
      const isLocal = !remote.some(({ point }) => `${next}/`.startsWith(`${point}/`));
      const link = isLocal && links > 0 ? host.readLink(next) : undefined;
      return link === undefined ? next : resolve(posix.resolve(parent, link), links - 1);
    }, '/');
  const resolved = resolve(path, LINKS_MAX);
  return all.findLast(({ point }) => point === resolved);
}
