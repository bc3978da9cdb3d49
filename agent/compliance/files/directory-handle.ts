import { constants } from 'node:fs';
import { type FileHandle, lstat, open, readlink } from 'node:fs/promises';
import { posix } from 'node:path';
import { hasEscapedBytes, printableText } from '@/agent/platform/lossless-text';
import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import { failureReason } from './failure-reason';

const { O_RDONLY, O_DIRECTORY, O_NOFOLLOW } = constants;

/** An open directory. Operations stay in it even if it is renamed or replaced by a link. */
export class DirectoryHandle implements AsyncDisposable {
  readonly path: string;
  readonly #handle: FileHandle;

  constructor(path: string, handle: FileHandle) {
    this.path = path;
    this.#handle = handle;
  }

  /** Node has no `openat(2)`; the kernel resolves this path by the descriptor alone. */
  at(name: string): string {
    return `/proc/self/fd/${this.#handle.fd}/${name}`;
  }

  /** A path to this directory for other processes, valid even after a rename. */
  get pathForOthers(): string {
    return `/proc/${process.pid}/fd/${this.#handle.fd}`;
  }

  /** Makes the directory entries durable. */
  sync(): Promise<void> {
    return this.#handle.sync();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#handle.close();
  }
}

/** A file name with an open handle to its directory. */
export interface PathHandle extends AsyncDisposable {
  readonly folder: DirectoryHandle;
  readonly name: string;
  /** The path as given in the rule. */
  readonly path: string;
}

/**
 * Opens a file's directory component by component, without following symlinks.
 * @param root the file system root
 * @returns `undefined` if a parent directory is missing
 * @throws {AppError} INVALID for a non-canonical path or a symlink in the path
 */
export async function openParent(root: string, path: string): Promise<PathHandle | undefined> {
  const { folders, name } = splitPath(path);
  const folder = await openDirectory(root, folders);
  return (
    folder && { folder, name, path, [Symbol.asyncDispose]: () => folder[Symbol.asyncDispose]() }
  );
}

/** @param names the path components from the root; see `openParent` */
export async function openDirectory(
  root: string,
  names: readonly string[],
): Promise<DirectoryHandle | undefined> {
  let folder = new DirectoryHandle('/', await open(root, O_RDONLY | O_DIRECTORY));
  for (const next of names) {
    const inner = await openSubdirectory(folder, next).finally(() => folder[Symbol.asyncDispose]());
    if (inner === undefined) return undefined;
    folder = inner;
  }
  return folder;
}

/**
 * @returns `undefined` if it is missing
 * @throws {AppError} INVALID for a symlink or a non-directory
 */
export async function openSubdirectory(
  folder: DirectoryHandle,
  name: string,
): Promise<DirectoryHandle | undefined> {
  const path = posix.join(folder.path, name);
  try {
    return new DirectoryHandle(
      path,
      await open(folder.at(name), O_RDONLY | O_DIRECTORY | O_NOFOLLOW),
    );
  } catch (cause) {
    if (hasErrno(cause, 'ENOENT')) return undefined;
    throw new AppError('INVALID', await whyNot(folder, name, path, cause), { cause });
  }
}

async function whyNot(folder: DirectoryHandle, name: string, path: string, cause: unknown) {
  if (!hasErrno(cause, 'ENOTDIR', 'ELOOP'))
    return `${path} cannot be opened: ${failureReason(cause)}`;
  const found = await lstat(folder.at(name)).catch(() => undefined);
  if (found?.isSymbolicLink() !== true) return `${path} is not a directory`;
  const target = await readlink(folder.at(name)).catch(() => 'elsewhere');
  return `${path} is a symlink to ${target}, and symlinks are not followed; use the target path in the rule`;
}

/** @throws {AppError} INVALID for a non-canonical path */
export function splitPath(path: string): { readonly folders: string[]; readonly name: string } {
  const folders = plainNames(path);
  const name = folders.pop();
  if (name === undefined) throw new AppError('INVALID', 'rules cannot manage the root directory');
  return { folders, name };
}

function plainNames(path: string): string[] {
  // Node would open another name, and report this file as missing.
  if (hasEscapedBytes(path))
    throw new AppError('INVALID', `the name ${printableText(path)} is not valid UTF-8; rename it`);
  const isPlain = path.startsWith('/') && !path.includes('\0') && posix.normalize(path) === path;
  if (isPlain && (path === '/' || !path.endsWith('/'))) return path.split('/').filter(Boolean);
  const shown = JSON.stringify(path.slice(0, 200));
  throw new AppError('INVALID', `expected an absolute path without . and .., found ${shown}`);
}
