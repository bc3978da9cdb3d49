import { isDeepStrictEqual } from 'node:util';
import type { FilePermissions, Host } from '@/agent/collectors/host';

/** Reads files, and knows whether any of them has changed since. */
export class TrackedFiles {
  readonly #host: Host;
  readonly #changedMs = new Map<string, number | undefined>();
  readonly #permissions = new Map<string, FilePermissions | undefined>();

  constructor(host: Host) {
    this.#host = host;
  }

  get isCurrent(): boolean {
    const { changedMs, permissions } = this.#host;
    return (
      changedMs !== undefined &&
      [...this.#changedMs].every(([at, ms]) => changedMs(at) === ms) &&
      [...this.#permissions].every(([at, was]) => isDeepStrictEqual(permissions?.(at), was))
    );
  }

  /**
   * @returns empty for a missing file or a directory
   * @throws {HostFileError} if it is unreadable, so that its grants do not count as revoked
   */
  text(path: string): string {
    const host = this.#host;
    this.track(path);
    if (!host.exists(path)) return '';
    return host.tryText(path) ?? (host.exists(`${path}/.`) ? '' : host.readText(path));
  }

  /** The sorted paths in a directory. */
  paths(directory: string): string[] {
    this.track(directory);
    return this.#host
      .list(directory)
      .map((name) => `${directory}/${name}`)
      .sort();
  }

  /** Tracks only the owner and mode, so that new files in a directory are no change. */
  permissions(path: string): FilePermissions | undefined {
    if (!this.#permissions.has(path)) this.#permissions.set(path, this.#host.permissions?.(path));
    return this.#permissions.get(path);
  }

  track(path: string): void {
    if (!this.#changedMs.has(path)) this.#changedMs.set(path, this.#host.changedMs?.(path));
  }
}
