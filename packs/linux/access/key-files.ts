import type { Host } from '@/agent/collectors/host';
import { fingerprintOf, parseAuthorizedKey } from '@/agent/collectors/service/authorized-key';
import { clipped } from '@/common/base/text';
import type { AccessGap, AccountKey } from '@/common/fleet/host-account';
import { LocalPaths } from '../mounts/local-paths';

export interface KeyFile {
  /** Without symbolic links. Absent if examining it could block. */
  readonly path?: string;
  readonly keys: readonly AccountKey[];
  readonly gap?: AccessGap;
}

const RESTRICTING = /^(?:(?:command|from|expiry-time)=|cert-authority$)/;

/** Reads authorized_keys files, which their users control, without touching network file systems. */
export class KeyFiles {
  readonly #host: Host;
  readonly #paths: LocalPaths;

  constructor(host: Host) {
    this.#host = host;
    this.#paths = new LocalPaths(host);
  }

  read(written: string): KeyFile {
    const host = this.#host;
    const path = this.#paths.resolve(written);
    if (path === undefined) return { keys: [], gap: 'network-home' };
    if (!host.exists(path)) return { path, keys: [] };
    const text = (host.tryUntrustedText ?? host.tryText)(path);
    if (text !== undefined) return { path, keys: text.split('\n').flatMap(keyOf) };
    return { path, keys: [], ...(host.sizeBytes(path) !== 0 && { gap: 'unreadable' }) };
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
