import { posix } from 'node:path';
import type { FstabEntry } from './fstab';
import type { Mount } from './mount-table';

/** The types whose source the mount table shows much as it was given. */
const COMPARABLE = /^(?:nfs4?|cifs|smb3|zfs|(?:fuse\.)?(?:sshfs|glusterfs))$/;
/** `//HOST/PATH`, or `USER@HOST:PATH` with an optional user. */
const REMOTE = /^(?:\/\/([^/]+)|(?:sshfs#)?(?:[^@:]+@)?(\[[^\]]+\]|[^:]+):)(.*)$/;

export function hasNamedSource({ type }: Pick<Mount, 'type'>): boolean {
  return COMPARABLE.test(type);
}

/** Whether a network share or ZFS dataset in fstab is not the one that is mounted. */
export function hasOtherSource(entry: FstabEntry, mount: Mount): boolean {
  if (mount.type === 'autofs' || entry.options.some((option) => /^r?bind$/.test(option)))
    return false;
  if (!hasNamedSource(mount)) return hasNamedSource(entry);
  // A mount helper, such as that of Amazon EFS, may rewrite the source.
  if (!hasNamedSource(entry) && !/^(?:auto|fuse)$/.test(entry.type)) return false;
  const [declared, actual] = [partsOf(entry.source, mount), partsOf(mount.source, mount)];
  const isSameServer =
    `${actual.server}.`.startsWith(`${declared.server}.`) ||
    declared.server.startsWith(`${actual.server}.`) ||
    mount.superOptions.includes(`addr=${declared.server}`);
  return !isSameServer || declared.path !== actual.path;
}

function partsOf(source: string, { type }: Mount): { server: string; path: string } {
  const text = /^(?:cifs|smb3)$/.test(type) ? source.replaceAll('\\', '/').toLowerCase() : source;
  const [, smbServer = '', server = smbServer, path = text] = REMOTE.exec(text) ?? [];
  return { server: server.toLowerCase().replace(/[[\]]/g, ''), path: posix.resolve('/', path) };
}
