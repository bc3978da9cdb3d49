import { statfs } from 'node:fs/promises';
import type { Cancel, Clock } from '@/common/base/clock';
import { hasErrno } from '@/common/node/atomic-file';
import { type FileSystemSpace, HostFileError, UnmeasuredSpaceError } from './host';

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
  /** See `FileSystemSpace`. */
  readonly hasFailed?: boolean;
  readonly isUnprobed?: boolean;
}

export interface SpaceReader {
  /** @throws {HostFileError} when `path` is not readable, or does not answer within two seconds. */
  read(path: string): Promise<FileSystemSpace>;
}

/** A file system is unresponsive once this many later calls, 2 s in all, have overtaken its own. */
const ROUNDS = 4;
const ROUND_MS = 500;
/** A round that ends later counts little: a starved agent is slow at a query of several calls. */
const LATE_MS = 250;
/** Late rounds that count as one, so that an agent that stays starved still finds a hung mount. */
const LATE_ROUNDS = 64;

/**
 * Node's thread pool has four threads, and a call to a dead network file system blocks one forever.
 * Three may be lost that way; the fourth keeps the agent working.
 */
const ASKED_MAX = 3;

interface SpaceQuery {
  readonly sinceMs: number;
  readonly answer: Promise<FileSystemSpace>;
  isOverdue: boolean;
}

/**
 * Reads file system space without blocking on an unresponsive one. Each has at most one outstanding
 * call. Elapsed time alone proves nothing, because the agent may not have been running.
 * @param control a call through the same thread pool that touches no storage
 */
export function createSpaceReader(
  clock: Clock,
  ask: (path: string) => Promise<FileSystemBlocks> = statfs,
  control: () => Promise<unknown> = () => statfs('/proc'),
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

  function silence(path: string, sinceMs: number): HostFileError {
    const seconds = Math.round((clock.nowMs() - sinceMs) / 1_000);
    if (asked.has(path))
      return new HostFileError(path, { cause: new Error(`no response for ${seconds} s`) });
    const cause = new Error(`blocked by unresponsive mounts: ${[...asked].join(', ')}`);
    return new UnmeasuredSpaceError(path, { cause });
  }

  /** Calls `onOverdue` unless it is cancelled first. */
  function watch(path: string, onOverdue: () => void): Cancel {
    let cancel: Cancel | undefined;
    // The rounds begin again when a call that had to wait, or one ahead of it, gets its turn.
    const turnOf = (): string => (asked.has(path) ? path : [...asked].join());
    const endRound = async (turn: string, left: number, dueMs: number): Promise<void> => {
      await control().catch(() => undefined);
      if (cancel === undefined) return;
      const rest = left - roundWeight(clock.nowMs() - dueMs);
      if (turn !== turnOf()) round(ROUNDS);
      else if (rest > 0) round(rest);
      else onOverdue();
    };
    const round = (left: number): void => {
      const [turn, dueMs] = [turnOf(), clock.nowMs() + ROUND_MS];
      cancel = clock.after(ROUND_MS, () => void endRound(turn, left, dueMs));
    };
    round(ROUNDS);
    return () => {
      cancel?.();
      cancel = undefined;
    };
  }

  return {
    async read(path) {
      const earlier = open.get(path);
      if (earlier?.isOverdue) throw silence(path, earlier.sinceMs);

      const current = earlier ?? { sinceMs: clock.nowMs(), answer: query(path), isOverdue: false };
      open.set(path, current);
      return new Promise((resolve, reject) => {
        const cancel = watch(path, () => {
          current.isOverdue = true;
          reject(silence(path, current.sinceMs));
        });
        current.answer.then(resolve, (cause) => reject(failureOf(path, cause))).finally(cancel);
      });
    },
  };
}

function roundWeight(lateMs: number): number {
  return lateMs <= LATE_MS ? 1 : 1 / LATE_ROUNDS;
}

function failureOf(path: string, cause: unknown): HostFileError {
  const isDenied = hasErrno(cause, 'EACCES') || hasErrno(cause, 'EPERM');
  return new (isDenied ? UnmeasuredSpaceError : HostFileError)(path, { cause });
}

function spaceOf(found: FileSystemBlocks): FileSystemSpace {
  const { bsize, blocks, bfree, bavail, files, ffree, hasFailed, isUnprobed } = found;
  return {
    totalBytes: blocks * bsize,
    freeBytes: bfree * bsize,
    availableBytes: bavail * bsize,
    files,
    freeFiles: ffree,
    ...(hasFailed && { hasFailed }),
    ...(isUnprobed && { isUnprobed }),
  };
}
