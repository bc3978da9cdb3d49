import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { type FileHandle, lstat, open, opendir, stat } from 'node:fs/promises';
import { platform } from 'node:os';
import { join } from 'node:path';
import type { FileGuard } from '@/agent/platform/private-files';
import { BlockedQueryError, PrivateFileError } from '@/common/expression/errors';
import type { ClusterFacts, FileStatus, HostFacts } from '@/common/expression/host-facts';
import { createPackageReader } from './installed-packages';
import { addressOf, connects, nameOf } from './network-queries';

export interface MachineFactsOptions {
  readonly cluster: ClusterFacts;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The file system root; a temporary directory in tests. */
  readonly root?: string;
}

export interface MachineFacts extends HostFacts {
  /** The same queries, but the guard must accept each file whose content is read. */
  withGuard(guard: FileGuard): HostFacts;
}

/** Throws to refuse an open file. */
type Approve = (file: FileHandle) => Promise<void> | undefined;

/** Non-blocking, in case the path is a FIFO. */
const OPEN_FLAGS = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0);
const PIECE_BYTES = 65_536;
/** As much as an expression can search. */
const GUARDED_BYTES = 1_048_576;
/** Variable names whose values must not appear in check output. */
const SECRET_NAME = /secret|token|passw|key|credential|auth|cookie|seed/i;
const PLATFORMS: Readonly<Record<string, string>> = { win32: 'windows' };

/** The host queries available to expressions. */
export function createMachineFacts({
  cluster,
  environment,
  root,
}: MachineFactsOptions): MachineFacts {
  const queries = new FileQueries();
  const at = (path: string) => (root === undefined ? path : join(root, path));
  const hasPackage = createPackageReader(at);
  const readers = (guard?: FileGuard): Pick<HostFacts, 'readText' | 'fileDigest'> => {
    const approval =
      (path: string): Approve =>
      (file) =>
        guard?.(file, at(path), GUARDED_BYTES);
    return {
      readText: (path, bytesMax, signal) =>
        queries.ask(signal, () => readStart(at(path), bytesMax, approval(path))),
      fileDigest: (path, algorithm, signal) =>
        queries.ask(signal, () => digestOf(at(path), algorithm, signal, approval(path))),
    };
  };
  const facts: HostFacts = {
    platform: PLATFORMS[platform()] ?? platform(),
    variable: (name) => (SECRET_NAME.test(name) ? undefined : environment[name]),
    fileKind: (path, signal) => queries.ask(signal, async () => (await statusOf(at(path)))?.type),
    fileStatus: (path, signal) => queries.ask(signal, () => statusOf(at(path))),
    listDirectory: (path, countMax, signal) =>
      queries.ask(signal, () => namesIn(at(path), countMax).catch(() => undefined)),
    isLink: (path, signal) => queries.ask(signal, () => isLink(at(path))),
    ...readers(),
    textDigest: (text, algorithm) => createHash(algorithm).update(text, 'utf8').digest('hex'),
    connects,
    addressOf,
    nameOf,
    hasPackage: (name, signal) => queries.ask(signal, () => hasPackage(name, signal)),
    cluster,
  };
  return { ...facts, withGuard: (guard) => ({ ...facts, ...readers(guard) }) };
}

async function statusOf(path: string): Promise<FileStatus | undefined> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) return undefined;
  const { size, uid, gid, mode, mtimeMs } = found;
  const status = { size, uid, gid, mode: mode & 0o7777, mtime: mtimeMs / 1_000 };
  if (found.isFile()) return { type: 'file', ...status };
  return { type: found.isDirectory() ? 'directory' : 'other', ...status };
}

async function namesIn(path: string, countMax: number): Promise<string[]> {
  const names: string[] = [];
  for await (const { name } of await opendir(path)) if (names.push(name) === countMax) break;
  return names;
}

async function isLink(path: string): Promise<boolean> {
  const found = await lstat(path).catch(() => undefined);
  return found?.isSymbolicLink() ?? false;
}

async function readStart(
  path: string,
  bytesMax: number,
  approve: Approve,
): Promise<string | undefined> {
  const decoder = new TextDecoder();
  const pieces: string[] = [];
  const isRead = await readPieces(path, bytesMax, approve, (piece) => {
    pieces.push(decoder.decode(piece, { stream: true }));
    return true;
  });
  return isRead ? pieces.join('') : undefined;
}

async function digestOf(
  path: string,
  algorithm: string,
  signal: AbortSignal,
  approve: Approve,
): Promise<string | undefined> {
  const hash = createHash(algorithm);
  const isRead = await readPieces(path, Number.POSITIVE_INFINITY, approve, (piece) => {
    hash.update(piece);
    return !signal.aborted;
  });
  return isRead ? hash.digest('hex') : undefined;
}

/** @returns whether it was readable as far as needed; false for a directory or pipe */
async function readPieces(
  path: string,
  bytesMax: number,
  approve: Approve,
  take: (piece: Uint8Array) => boolean,
): Promise<boolean> {
  let file: FileHandle | undefined;
  try {
    file = await open(path, OPEN_FLAGS);
    await approve(file);
    const buffer = Buffer.allocUnsafe(PIECE_BYTES);
    for (let left = bytesMax; left > 0;) {
      const { bytesRead } = await file.read(buffer, 0, Math.min(PIECE_BYTES, left), null);
      if (bytesRead === 0) return true;
      if (!take(buffer.subarray(0, bytesRead))) return false;
      left -= bytesRead;
    }
    return true;
  } catch (error) {
    if (error instanceof PrivateFileError) throw error;
    return false;
  } finally {
    await file?.close();
  }
}

/**
 * Node's thread pool has four threads, and a call to a dead network file system blocks one forever.
 * Expressions may lose two that way; the others keep the agent working.
 */
const HANGING_MAX = 2;

/** File system calls that may hang forever. */
export class FileQueries {
  readonly #hanging = new Set<Promise<unknown>>();

  /**
   * Runs a call and stops waiting when the signal aborts.
   * @throws {BlockedQueryError} immediately if too many earlier calls are hanging
   */
  async ask<Answer>(signal: AbortSignal, query: () => Promise<Answer>): Promise<Answer> {
    if (this.#hanging.size >= HANGING_MAX) {
      throw new BlockedQueryError('earlier file system queries are still blocked');
    }
    const answer = query();
    const giveUp = () => {
      this.#hanging.add(answer);
      void answer.catch(() => undefined).finally(() => this.#hanging.delete(answer));
    };
    signal.addEventListener('abort', giveUp, { once: true });
    try {
      return await answer;
    } finally {
      signal.removeEventListener('abort', giveUp);
    }
  }
}
