import { fingerprintOf, parseAuthorizedKey } from '@/agent/collectors/service/authorized-key';
import { BoundedCache } from '@/common/base/bounded-cache';
import type { FileReader } from '../../files/file-reader';
import { resolveLinks } from '../../files/read-linked';
import type { MachineView } from '../machine-view';
import { linesOf } from '../text-finding';

const FILES_MAX = 20_000;
/** Larger files are read each time, which bounds the cache. */
const KEYS_CACHED_MAX = 8;

export interface FileKey {
  readonly fingerprint: string;
  /** Whether the line trusts the key to sign certificates. */
  readonly isAuthority: boolean;
}

/** By file version. A revocation inspects every account's files several times. */
const known = new BoundedCache<string, readonly FileKey[]>(FILES_MAX);

/** The lines that sshd reads at a path. It follows symlinks, and skips all but regular files. */
export async function keyLinesAt(path: string, files: FileReader): Promise<string[]> {
  const text = await files.text(path).catch(async () => {
    const resolved = await resolveLinks(path, files);
    return resolved.kind === 'file' ? files.text(resolved.path) : undefined;
  });
  return linesOf(text ?? '');
}

export async function keysAt(path: string, { files }: MachineView): Promise<readonly FileKey[]> {
  const version = await files.version(path);
  if (version === 'missing') return [];
  const cached = version === undefined ? undefined : known.get(version);
  if (cached !== undefined) return cached;
  const keys = (await keyLinesAt(path, files)).flatMap((line) => {
    const key = parseAuthorizedKey(line);
    if (key === undefined) return [];
    return {
      fingerprint: fingerprintOf(key.blob),
      isAuthority: key.options.includes('cert-authority'),
    };
  });
  const isCacheable = version !== undefined && keys.length <= KEYS_CACHED_MAX;
  // A user could have exchanged the file while it was read.
  if (isCacheable && (await files.version(path)) === version) known.put(version, keys);
  return keys;
}
