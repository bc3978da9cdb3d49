import { constants, type Dirent } from 'node:fs';
import { type FileHandle, open, opendir, stat } from 'node:fs/promises';
import { posix } from 'node:path';
import type { Clock } from '@/common/base/clock';

/** The types of statfs(2). Ext2 and ext3 have that of ext4. */
const EXT4 = 0xef53;
const XFS = 0x58465342;

const DIRECTORIES_MAX = 32;
const ENTRIES_MAX = 64;
const SEARCH_INTERVAL_MS = 60_000;
const MOUNTS_AGE_MS_MAX = 5_000;
const FILE_SYSTEMS_MAX = 1_024;

/** Does not wait for a lease, or for a FIFO that has replaced the file. */
const OPEN_FLAGS = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW;

interface ProbeCalls {
  readonly stat: (path: string) => Promise<unknown>;
  readonly open: (path: string, flags: number) => Promise<Pick<FileHandle, 'close' | 'sync'>>;
}

/**
 * Finds file systems that the kernel has shut down, whose mount options still say `rw`. XFS then
 * fails stat(2) with EIO. Ext4 fails the opening of a regular file, so one is opened and closed
 * without being read. The calls can block, so the caller must limit them.
 */
export class FailureProbe {
  readonly #clock: Clock;
  readonly #root: string;
  readonly #readMountinfo: () => string;
  readonly #calls: ProbeCalls;
  /** By mount point. */
  readonly #searches = new Map<string, { file: string | undefined; atMs: number }>();
  #mounts: { text: string; atMs: number } | undefined;

  /** @param root where the host's root directory is, or empty */
  constructor(
    clock: Clock,
    root: string,
    readMountinfo: () => string,
    calls: ProbeCalls = { stat, open },
  ) {
    this.#clock = clock;
    this.#root = root;
    this.#calls = calls;
    this.#readMountinfo = readMountinfo;
  }

  /** @returns `undefined` without evidence, such as when the probe is denied */
  async hasFailed(point: string, type: number): Promise<boolean | undefined> {
    try {
      if (type === XFS) await this.#calls.stat(this.#root + point);
      if (type === EXT4 && !(await this.#opensAnyFile(point))) await this.#syncDirectory(point);
      return false;
    } catch (error) {
      return isIoError(error) || undefined;
    }
  }

  /**
   * A shut-down ext4 also fails fsync(2). That is only the fallback, because it commits the journal
   * of a busy file system early. It causes no I/O on an idle one.
   */
  async #syncDirectory(point: string): Promise<void> {
    const directory = await this.#calls.open(this.#root + point, OPEN_FLAGS);
    await directory.sync().finally(() => directory.close());
  }

  async #opensAnyFile(point: string): Promise<boolean> {
    const atMs = this.#clock.nowMs();
    const known = this.#searches.get(point);
    if (known?.file === undefined) {
      if (known !== undefined && atMs - known.atMs < SEARCH_INTERVAL_MS) return false;
    } else if (await this.#opens(point, known.file)) return true;
    const file = await this.#search(point);
    if (this.#searches.size >= FILE_SYSTEMS_MAX) this.#searches.clear();
    this.#searches.set(point, { file, atMs });
    return file !== undefined;
  }

  /** @returns a regular file that can be opened */
  async #search(point: string): Promise<string | undefined> {
    const directories = [point];
    for (let visits = 0; visits < DIRECTORIES_MAX; visits++) {
      // Depth first, because a data volume may have files only in its deepest directories.
      const directory = directories.pop();
      if (directory === undefined) break;
      const entries = (await firstEntries(this.#root + directory).catch(unlessIoError)) ?? [];
      const pathOf = ({ name }: Dirent): string => posix.join(directory, name);
      for (const path of entries.filter((entry) => entry.isFile()).map(pathOf))
        if (await this.#opens(point, path)) return path;
      const below = entries.filter((entry) => entry.isDirectory()).map(pathOf);
      directories.push(...below.filter((path) => this.#isOn(point, path)));
    }
    return undefined;
  }

  async #opens(point: string, path: string): Promise<boolean> {
    if (!this.#isOn(point, path)) return false;
    const file = await this.#calls.open(this.#root + path, OPEN_FLAGS).catch(unlessIoError);
    await file?.close();
    return file !== undefined;
  }

  /** Another mount would answer for itself, and a dead network file system would block. */
  #isOn(point: string, path: string): boolean {
    const atMs = this.#clock.nowMs();
    if (this.#mounts === undefined || atMs - this.#mounts.atMs >= MOUNTS_AGE_MS_MAX)
      this.#mounts = { text: this.#readMountinfo(), atMs };
    for (let rest = path; rest.length > point.length; rest = posix.dirname(rest)) {
      const escaped = rest.replace(
        /[ \t\n\\]/g,
        (one) => `\\${one.charCodeAt(0).toString(8).padStart(3, '0')}`,
      );
      if (this.#mounts.text.includes(` ${escaped} r`)) return false;
    }
    return true;
  }
}

/** A directory can have millions of entries. */
async function firstEntries(directory: string): Promise<Dirent[]> {
  const entries: Dirent[] = [];
  for await (const entry of await opendir(directory)) if (entries.push(entry) >= ENTRIES_MAX) break;
  return entries;
}

function isIoError(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'EIO';
}

function unlessIoError(error: unknown): undefined {
  if (isIoError(error)) throw error;
  return undefined;
}
