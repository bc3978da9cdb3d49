import { createHash } from 'node:crypto';
import { constants, type Stats } from 'node:fs';
import { type FileHandle, lstat, open, readdir, readlink } from 'node:fs/promises';
import { posix } from 'node:path';
import { decodeLossless, hasEscapedBytes } from '@/agent/platform/lossless-text';
import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import { isWindows } from '@/common/node/is-windows';
import { systemClock } from '@/common/node/system-clock';
import type { FileHash } from '../planning/change';
import { openParent, type PathHandle } from './directory-handle';
import { failureReason } from './failure-reason';

/** A path's attributes, without following a final link. */
export interface FileFacts {
  readonly kind: 'file' | 'directory' | 'link' | 'other';
  /** The bits of `chmod`. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** Read-only file access for rules. */
export interface FileReader {
  /** `undefined` if absent. */
  facts(path: string): Promise<FileFacts | undefined>;
  /**
   * `undefined` if absent. Bytes in another encoding are escaped; see `decodeLossless`.
   * @throws {AppError} INVALID unless it is a text file
   */
  text(path: string): Promise<string | undefined>;
  /** The lower-case hexadecimal hash of any file; `undefined` if absent. */
  hash(path: string, algorithm: FileHash['algorithm']): Promise<string | undefined>;
  /** A directory's entries; empty if it is missing. */
  names(path: string): Promise<readonly string[]>;
  /** A symlink's target; `undefined` if it is not a symlink. */
  link(path: string): Promise<string | undefined>;
  /**
   * A text that changes with a file or directory, from one system call that follows links to parents.
   * `undefined` if unknown, or if the file is so new that its next change could keep its timestamp.
   */
  version(path: string): Promise<string | 'missing' | undefined>;
}

/** Non-blocking, in case the path is a FIFO. */
const OPEN_FILE = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
const TEXT_BYTES_MAX = 4 * 1_024 * 1_024;
const SHORT_BYTES = 2_048;
/** The coarsest timestamps of common file systems. */
const TIMESTAMP_STEP_MS = 2_000;

/**
 * @param root the file system root; a temporary directory in tests
 * @param hold opens a file's directory
 */
export function createFileReader(
  root = '/',
  hold: (path: string) => Promise<PathHandle | undefined> = (path) => openParent(root, path),
): FileReader {
  const at = async <Found>(path: string, read: (held: PathHandle) => Promise<Found>) => {
    if (isWindows) throw new AppError('INVALID', 'managing files is not supported on Windows');
    await using held = await hold(path);
    return held === undefined ? undefined : await orNothing(path, () => read(held));
  };
  return {
    facts: (path) => at(path, async ({ folder, name }) => factsOf(await lstat(folder.at(name)))),
    text: (path) =>
      at(path, async (held) => {
        await using file = await openFile(held);
        return await readWhole(file, path);
      }),
    hash: (path, algorithm) =>
      at(path, async (held) => {
        await using file = await openFile(held);
        return await hashWhole(file, path, algorithm);
      }),
    async names(path) {
      // Resolving a placeholder child opens the directory itself.
      const names = await at(`${path}/.opsbro`, ({ folder }) => readdir(folder.at('.'), 'buffer'));
      return names?.map(decodeLossless) ?? [];
    },
    link: (path) =>
      at(path, ({ folder, name }) =>
        readlink(folder.at(name), 'buffer').then(decodeLossless, (error: unknown) => {
          if (hasErrno(error, 'EINVAL')) return undefined;
          throw error;
        }),
      ),
    version: (path) => versionOf(root, path),
  };
}

async function versionOf(root: string, path: string): Promise<string | undefined> {
  if (hasEscapedBytes(path)) return undefined;
  try {
    return settledVersion(await lstat(posix.join(root, path)));
  } catch (error) {
    // Under another root, the kernel resolves absolute symlinks to the wrong place.
    return root === '/' && hasErrno(error, 'ENOENT', 'ENOTDIR') ? 'missing' : undefined;
  }
}

/** See `FileReader.version`. */
export function settledVersion(stats: Stats): string | undefined {
  const isKnown = stats.isFile() || stats.isDirectory();
  const isSettled = isKnown && systemClock.wallMs() - stats.ctimeMs > TIMESTAMP_STEP_MS;
  return isSettled ? `${stats.dev} ${stats.ino} ${stats.size} ${stats.ctimeMs}` : undefined;
}

/** The current hash of the file that a change replaces; null if absent. */
export async function hashNow(
  files: FileReader,
  path: string,
  algorithm: FileHash['algorithm'],
): Promise<FileHash | null> {
  const digits = await files.hash(path, algorithm);
  return digits === undefined ? null : { algorithm, digits };
}

/** Opens a file without following a symlink. */
export function openFile({
  folder,
  name,
}: Pick<PathHandle, 'folder' | 'name'>): Promise<FileHandle> {
  return open(folder.at(name), OPEN_FILE);
}

export function factsOf(stats: Stats): FileFacts {
  const { uid, gid } = stats;
  return { kind: kindOf(stats), mode: stats.mode & 0o7777, uid, gid };
}

/**
 * Lower-case hexadecimal.
 * @throws {AppError} INVALID unless it is a regular file
 */
export async function hashWhole(
  file: FileHandle,
  path: string,
  algorithm: FileHash['algorithm'],
): Promise<string> {
  if (!(await file.stat()).isFile()) throw new AppError('INVALID', `${path} is not a regular file`);
  const hash = createHash(algorithm);
  for await (const piece of file.createReadStream({ autoClose: false })) hash.update(piece);
  return hash.digest('hex');
}

/** @throws {AppError} INVALID if it is not a regular file or is too large */
export async function readWhole(file: FileHandle, path: string): Promise<string> {
  const stats = await file.stat();
  if (!stats.isFile()) throw new AppError('INVALID', `${path} is not a regular file`);
  if (stats.size > TEXT_BYTES_MAX) throw new AppError('INVALID', `${path} is larger than 4 MiB`);
  const short = stats.size === 0 ? await readShort(file).catch(() => undefined) : undefined;
  return decodeLossless(short ?? (await file.readFile()));
}

/**
 * For a file without a size, such as a kernel setting, `readFile` would allocate 128 KiB.
 * @returns `undefined` if it is too long; the file's position is unchanged
 */
async function readShort(file: FileHandle): Promise<Buffer | undefined> {
  const buffer = Buffer.allocUnsafeSlow(SHORT_BYTES);
  for (let length = 0; length < SHORT_BYTES;) {
    const { bytesRead } = await file.read(buffer, length, SHORT_BYTES - length, length);
    if (bytesRead === 0) return buffer.subarray(0, length);
    length += bytesRead;
  }
  return undefined;
}

async function orNothing<Found>(path: string, read: () => Promise<Found>) {
  try {
    return await read();
  } catch (cause) {
    if (hasErrno(cause, 'ENOENT')) return undefined;
    if (AppError.is(cause)) throw cause;
    const why = hasErrno(cause, 'ELOOP') ? 'symlinks are not followed' : failureReason(cause);
    throw new AppError('INVALID', `${path} cannot be read: ${why}`, { cause });
  }
}

function kindOf(stats: Stats): FileFacts['kind'] {
  if (stats.isFile()) return 'file';
  if (stats.isDirectory()) return 'directory';
  return stats.isSymbolicLink() ? 'link' : 'other';
}
