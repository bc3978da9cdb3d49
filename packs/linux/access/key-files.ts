import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import { fingerprintOf, parseAuthorizedKey } from '@/agent/collectors/service/authorized-key';
import { clipped } from '@/common/base/text';
import type { AccessGap, AccountKey } from '@/common/fleet/host-account';
import { parseMountinfo } from '../mounts/mount-table';
import { isNetwork } from '../mounts/real-mounts';

export interface KeyFile {
  /** Without symbolic links. Absent if examining it could block. */
  readonly path?: string;
  readonly keys: readonly AccountKey[];
  readonly gap?: AccessGap;
}

const LINKS_MAX = 40;
const RESTRICTING = /^(?:(?:command|from|expiry-time)=|cert-authority$)/;

/** Reads authorized_keys files, which their users control, without touching network file systems. */
export class KeyFiles {
  readonly #host: Host;
  readonly #remote: readonly string[];
  readonly #links = new Map<string, string | undefined>();

  constructor(host: Host) {
    this.#host = host;
    // Of several mounts on one point, the last is visible.
    const mounts = new Map(
      parseMountinfo(host.tryText('/proc/self/mountinfo') ?? '').map((each) => [each.point, each]),
    );
    this.#remote = [...mounts.values()]
      .filter(
        (mount) =>
          mount.point !== '/' && (isNetwork(mount) || /^(?:autofs|fuse)(?:\.|$)/.test(mount.type)),
      )
      .map(({ point }) => point);
  }

  read(written: string): KeyFile {
    const host = this.#host;
    const path = this.#resolve(written);
    if (path === undefined) return { keys: [], gap: 'network-home' };
    if (!host.exists(path)) return { path, keys: [] };
    const text = (host.tryUntrustedText ?? host.tryText)(path);
    if (text !== undefined) return { path, keys: text.split('\n').flatMap(keyOf) };
    return { path, keys: [], ...(host.sizeBytes(path) !== 0 && { gap: 'unreadable' }) };
  }

  /** Follows links one name at a time. `undefined` if the path enters a remote mount. */
  #resolve(written: string): string | undefined {
    const names = written.split('/');
    let path = '/';
    for (let links = 0; names.length > 0; ) {
      const next = posix.join(path, names.shift() ?? '');
      if (this.#remote.includes(next)) return undefined;
      const target = links < LINKS_MAX ? this.#linkAt(next) : undefined;
      if (target === undefined) {
        path = next;
        continue;
      }
      links += 1;
      names.unshift(...target.split('/'));
      if (target.startsWith('/')) path = '/';
    }
    return path;
  }

  #linkAt(path: string): string | undefined {
    if (!this.#links.has(path)) this.#links.set(path, this.#host.readLink(path));
    return this.#links.get(path);
  }
}

function keyOf(line: string): AccountKey[] {
  const key = parseAuthorizedKey(line);
  if (key === undefined) return [];
  const { blob, type, comment, options } = key;
  return [
    {
      fingerprint: fingerprintOf(blob),
      type: clipped(type, 64),
      comment: clipped(comment.replace(/\p{Cc}/gu, ' '), 80),
      isRestricted: options.some((option) => RESTRICTING.test(option)),
    },
  ];
}
