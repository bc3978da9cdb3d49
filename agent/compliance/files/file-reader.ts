import { createHash } from 'node:crypto';
import { constants, type Stats } from 'node:fs';
import { type FileHandle, lstat, open, readdir, readlink } from 'node:fs/promises';
import { AppError, messageOf } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import { isWindows } from '@/common/node/is-windows';
import type { FileHash } from '../change';
import { type HeldName, holdName } from './directory-handle';

/** A path's attributes, without following a final link. */
export interface FileFacts {
  readonly kind: 'file' | 'directory' | 'link' | 'other';
  /** The bits of `chmod`. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** The files of the machine, for rules; there is nothing in it that writes. */
export interface FileReader {
  /** `undefined` if absent. */
  facts(path: string): Promise<FileFacts | undefined>;
  /**
   * `undefined` if absent.
   * @throws {AppError} INVALID unless it is a text file
   */
  text(path: string): Promise<string | undefined>;
  /** The lower-case hexadecimal hash of any file; `undefined` if absent. */
  hash(path: string, algorithm: FileHash['algorithm']): Promise<string | undefined>;
  /** What is in a directory; nothing where it is missing. */
  names(path: string): Promise<readonly string[]>;
  /** Where a link points; `undefined` for whatever is none. */
  link(path: string): Promise<string | undefined>;
}

/** Non-blocking, in case the path is a FIFO. */
const OPEN_FILE = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
const TEXT_BYTES_MAX = 4 * 1_024 * 1_024;

/**
 * @param root where the file system of the machine begins; a directory of its own in tests
 * @param hold opens the directory of a file
 */
export function createFileReader(
  root = '/',
  hold: (path: string) => Promise<HeldName | undefined> = (path) => holdName(root, path),
): FileReader {
  const at = async <Found>(path: string, read: (held: HeldName) => Promise<Found>) => {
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
      // A name below it leads to the directory itself, held open.
      const names = await at(`${path}/.opsbro`, ({ folder }) => readdir(folder.at('.')));
      return names ?? [];
    },
    link: (path) =>
      at(path, ({ folder, name }) =>
        readlink(folder.at(name)).catch((error: unknown) => {
          if (hasErrno(error, 'EINVAL')) return undefined;
          throw error;
        }),
      ),
  };
}

/** What a change says of the file that it replaces; null for nothing. */
export async function hashNow(
  files: FileReader,
  path: string,
  algorithm: FileHash['algorithm'],
): Promise<FileHash | null> {
  const digits = await files.hash(path, algorithm);
  return digits === undefined ? null : { algorithm, digits };
}

/** Opens a file itself, never what a link points to. */
export function openFile({ folder, name }: HeldName): Promise<FileHandle> {
  return open(folder.at(name), OPEN_FILE);
}

function factsOf(stats: Stats): FileFacts {
  const { uid, gid } = stats;
  return { kind: kindOf(stats), mode: stats.mode & 0o7777, uid, gid };
}

/** In small hexadecimal digits. @throws {AppError} INVALID for what is no regular file */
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

/**
 * @throws {AppError} INVALID for what is no regular file, is too large, or would not come back as it
 * was from being a text
 */
export async function readWhole(file: FileHandle, path: string): Promise<string> {
  const stats = await file.stat();
  if (!stats.isFile()) throw new AppError('INVALID', `${path} is not a regular file`);
  if (stats.size > TEXT_BYTES_MAX) throw new AppError('INVALID', `${path} is larger than 4 MiB`);
  const bytes = await file.readFile();
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch (cause) {
    throw new AppError('INVALID', `${path} is not valid UTF-8`, { cause });
  }
}

async function orNothing<Found>(path: string, read: () => Promise<Found>) {
  try {
    return await read();
  } catch (cause) {
    if (hasErrno(cause, 'ENOENT')) return undefined;
    if (AppError.is(cause)) throw cause;
    const why = hasErrno(cause, 'ELOOP') ? 'symlinks are not followed' : messageOf(cause);
    throw new AppError('INVALID', `${path} cannot be read: ${why}`, { cause });
  }
}

function kindOf(stats: Stats): FileFacts['kind'] {
  if (stats.isFile()) return 'file';
  if (stats.isDirectory()) return 'directory';
  return stats.isSymbolicLink() ? 'link' : 'other';
}
