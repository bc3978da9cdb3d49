import { statfs } from 'node:fs/promises';
import type { Clock } from '@/common/base/clock';
import { type FileSystemSpace, HostFileError } from './host';

/**
 * The result of statfs(2), in blocks. Node omits `f_frsize`, which on Linux differs from `bsize`
 * only on FUSE file systems that set it.
 */
export interface FileSystemBlocks {
  readonly bsize: number;
  readonly blocks: number;
  readonly bfree: number;
  readonly bavail: number;
  readonly files: number;
  readonly ffree: number;
}

export interface SpaceReader {
  /** @throws {HostFileError} when `path` is not readable, or does not answer within two seconds. */
  read(path: string): Promise<FileSystemSpace>;
}

const ANSWER_MS_MAX = 2_000;

/**
 * Node's thread pool has four threads, and a call to a dead network file system blocks one forever.
 * Three may be lost that way; the fourth keeps the agent working.
 */
const ASKED_MAX = 3;

interface SpaceQuery {
  readonly sinceMs: number;
  readonly answer: Promise<FileSystemSpace>;
}

/**
 * Reads file system space without blocking on an unresponsive one. Each has at most one outstanding
 * call.
 */
export function createSpaceReader(
  clock: Clock,
  ask: (path: string) => Promise<FileSystemBlocks> = statfs,
): SpaceReader {
  const open = new Map<string, SpaceQuery>();
  const asked = new Set<string>();
  const waiting: (() => void)[] = [];

  async function query(path: string): Promise<FileSystemSpace> {
    while (asked.size >= ASKED_MAX) await new Promise<void>((resolve) => waiting.push(resolve));
    asked.add(path);
    try {
      return spaceOf(await ask(path));
    } finally {
      asked.delete(path);
      open.delete(path);
      waiting.shift()?.();
    }
  }

  function silence(path: string, sinceMs: number): Error {
    const seconds = Math.round((clock.nowMs() - sinceMs) / 1_000);
    if (asked.has(path)) return new Error(`no response for ${seconds} s`);
    return new Error(`blocked by unresponsive mounts: ${[...asked].join(', ')}`);
  }

  return {
    async read(path) {
      const earlier = open.get(path);
      const overdue = earlier !== undefined && clock.nowMs() - earlier.sinceMs >= ANSWER_MS_MAX;
      if (overdue) throw new HostFileError(path, { cause: silence(path, earlier.sinceMs) });

      const current = earlier ?? { sinceMs: clock.nowMs(), answer: query(path) };
      open.set(path, current);
      return new Promise((resolve, reject) => {
        const cancel = clock.after(ANSWER_MS_MAX, () =>
          reject(new HostFileError(path, { cause: silence(path, current.sinceMs) })),
        );
        current.answer
          .then(resolve, (cause) => reject(new HostFileError(path, { cause })))
          .finally(cancel);
      });
    },
  };
}

function spaceOf({ bsize, blocks, bfree, bavail, files, ffree }: FileSystemBlocks) {
  return {
    totalBytes: blocks * bsize,
    freeBytes: bfree * bsize,
    availableBytes: bavail * bsize,
    files,
    freeFiles: ffree,
  };
}
