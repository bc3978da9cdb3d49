import { setImmediate } from 'node:timers/promises';
import type { Host } from '../host';

/** Maximum file descriptors per scan. Each takes about four microseconds. */
export const LINKS_MAX = 20_000;
/** File descriptors between yields to the event loop. */
const LINKS_AT_ONCE = 200;
/** Per-process limit. Servers start listening before they open thousands of files. */
export const LINKS_OF_PROCESS_MAX = 1_000;
const SEARCH_MS_MIN = 60_000;
const SEARCH_MS_MAX = 600_000;

/**
 * Maps sockets to processes. This scans all open files, so it runs every ten minutes, or at most
 * once a minute for new sockets.
 */
export class SocketOwners {
  #names = new Map<string, string>();
  #asked: ReadonlySet<string> = new Set();
  #searchedMs: number | undefined;
  #complete = true;

  /** False if the last scan skipped descriptors and left sockets without an owner. */
  get complete(): boolean {
    return this.#complete;
  }

  /** @returns names of processes by inode; those of other users are missing without root. */
  async find(host: Host, inodes: ReadonlySet<string>): Promise<ReadonlyMap<string, string>> {
    if (this.#isDue(host.nowMs(), inodes)) {
      this.#searchedMs = host.nowMs();
      this.#asked = inodes;
      const { pids, isComplete } = await socketHolders(host, inodes);
      const nameOf = (pid: string): string => host.tryText(`/proc/${pid}/comm`)?.trim() ?? '';
      this.#names = new Map([...pids].map(([inode, pid]) => [inode, nameOf(pid)]));
      this.#complete = isComplete;
    }
    return this.#names;
  }

  #isDue(nowMs: number, inodes: ReadonlySet<string>): boolean {
    if (inodes.size === 0) return false;
    if (this.#searchedMs === undefined) return true;
    const elapsedMs = nowMs - this.#searchedMs;
    if (elapsedMs >= SEARCH_MS_MAX) return true;
    return elapsedMs >= SEARCH_MS_MIN && [...inodes].some((inode) => !this.#asked.has(inode));
  }
}

interface SocketHolders {
  /** The oldest process that holds each socket, by inode. */
  readonly pids: ReadonlyMap<string, string>;
  /** Its file descriptor, such as `/proc/7/fd/3`. */
  readonly paths: ReadonlyMap<string, string>;
  readonly isComplete: boolean;
}

export async function socketHolders(
  host: Host,
  inodes: ReadonlySet<string>,
): Promise<SocketHolders> {
  const wanted = new Set(inodes);
  const pids = new Map<string, string>();
  const paths = new Map<string, string>();
  let links = 0;
  let isLimited = false;
  for (const { pid, path, link, isLast } of openFiles(host)) {
    links += 1;
    isLimited ||= isLast || links >= LINKS_MAX;
    if (links % LINKS_AT_ONCE === 0) await setImmediate();
    const inode = socketInode(link);
    if (inode !== undefined && wanted.delete(inode)) {
      pids.set(inode, pid);
      paths.set(inode, path);
    }
    if (wanted.size === 0 || links >= LINKS_MAX) break;
  }
  return { pids, paths, isComplete: !isLimited || wanted.size === 0 };
}

/** @param link such as `socket:[1060]` */
export function socketInode(link: string | undefined): string | undefined {
  return /^socket:\[(\d+)\]$/.exec(link ?? '')?.[1];
}

interface OpenFile {
  readonly pid: string;
  readonly path: string;
  readonly link: string | undefined;
  /** The process's remaining descriptors are skipped. */
  readonly isLast: boolean;
}

/** PID 1 comes last, because it holds sockets on behalf of the services it starts. */
function* openFiles(host: Host): Generator<OpenFile> {
  const pids = host.list('/proc').filter((name) => /^\d+$/.test(name));
  const byAge = pids.toSorted((a, b) => Number(a) - Number(b));
  for (const pid of [...byAge.filter((name) => name !== '1'), '1']) {
    const files = host.list(`/proc/${pid}/fd`);
    for (const [index, file] of files.slice(0, LINKS_OF_PROCESS_MAX).entries()) {
      const isLast = index + 1 === LINKS_OF_PROCESS_MAX && files.length > LINKS_OF_PROCESS_MAX;
      const path = `/proc/${pid}/fd/${file}`;
      yield { pid, path, link: host.readLink(path), isLast };
    }
  }
}
