import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import { parseMountinfo } from './mount-table';
import { isNetwork } from './real-mounts';

const LINKS_MAX = 40;

/** Resolves paths that users control without touching network file systems, which could block. */
export class LocalPaths {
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

  /** Follows links one name at a time. `undefined` if the path enters a remote mount. */
  resolve(written: string): string | undefined {
    const names = written.split('/');
    let path = '/';
    for (let links = 0; names.length > 0;) {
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
