import { type FSWatcher, watch } from 'node:fs';
import { posix } from 'node:path';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { hasErrno } from '@/common/node/atomic-file';

export interface FileWatchDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** The file system root; a temporary directory in tests. */
  readonly root: string;
  /** A file that these rules inspect was written, replaced or removed. */
  readonly onChange: (rules: string) => void;
}

/** The kernel allows a few thousand watches per user, shared with other programs. */
const FOLDERS_MAX = 128;
/** An editor writes a file in several steps. */
const SETTLE_MS = 200;
/** Throttles inspections of constantly written files, such as logs. */
const AGAIN_MS = 5_000;

/** Virtual file systems produce no change events. */
const MADE_UP = /^\/(proc|sys|dev)\//;

/** The path that stands for every file of a listed directory, including new ones. */
export function anyFileIn(directory: string): string {
  return posix.join(directory, '*');
}

/**
 * Watches rule files to detect drift immediately. Missed changes are found at the next interval. It
 * watches directories, because replacing a file changes its inode.
 */
export class FileWatch {
  readonly #deps: FileWatchDeps;
  readonly #paths = new Map<string, ReadonlySet<string>>();
  readonly #folders = new Map<string, FSWatcher>();
  readonly #pending = new Map<string, Cancel>();
  readonly #reportedMs = new Map<string, number>();

  constructor(deps: FileWatchDeps) {
    this.#deps = deps;
  }

  /**
   * @param looked the paths that the rule file inspected in its last run; empty if it was removed
   */
  follow(rules: string, looked: ReadonlySet<string>): void {
    const before = this.#paths.get(rules);
    const paths = new Set([...looked].filter((path) => !MADE_UP.test(path)));
    const isSame = before?.size === paths.size && [...paths].every((path) => before.has(path));
    this.#paths.set(rules, paths);
    const isWatched = (path: string) => this.#folders.has(posix.dirname(path));
    if (isSame && [...paths].every(isWatched)) return;
    const all = [...this.#paths.values()].flatMap((each) => [...each]);
    const wanted = new Set(all.map((path) => posix.dirname(path)));
    for (const folder of this.#folders.keys()) if (!wanted.has(folder)) this.#close(folder);
    for (const folder of wanted) if (!this.#folders.has(folder)) this.#open(folder);
  }

  stop(): void {
    for (const folder of this.#folders.keys()) this.#close(folder);
    for (const cancel of this.#pending.values()) cancel();
    this.#pending.clear();
    this.#paths.clear();
  }

  #open(folder: string): void {
    if (this.#folders.size >= FOLDERS_MAX) return;
    const { root, log } = this.#deps;
    try {
      const watcher = watch(posix.join(root, folder), { persistent: false }, (_event, name) =>
        this.#changed(folder, name),
      );
      watcher.on('error', () => this.#close(folder));
      this.#folders.set(folder, watcher);
    } catch (error) {
      // A missing directory is retried after the next run.
      if (hasErrno(error, 'ENOENT')) return;
      log.debug('failed to watch a directory', { folder, reason: messageOf(error) });
    }
  }

  #close(folder: string): void {
    this.#folders.get(folder)?.close();
    this.#folders.delete(folder);
  }

  #changed(folder: string, name: string | null): void {
    // A removed directory reports its own name, then no further events.
    if (name === posix.basename(folder)) this.#close(folder);
    const path = posix.join(folder, name ?? '');
    for (const [rules, paths] of this.#paths)
      if (paths.has(path) || paths.has(anyFileIn(folder))) this.#report(rules);
  }

  #report(rules: string): void {
    if (this.#pending.has(rules)) return;
    const { clock, onChange } = this.#deps;
    const sinceMs = clock.nowMs() - (this.#reportedMs.get(rules) ?? Number.NEGATIVE_INFINITY);
    const cancel = clock.after(Math.max(SETTLE_MS, AGAIN_MS - sinceMs), () => {
      this.#pending.delete(rules);
      this.#reportedMs.set(rules, clock.nowMs());
      onChange(rules);
    });
    this.#pending.set(rules, cancel);
  }
}
