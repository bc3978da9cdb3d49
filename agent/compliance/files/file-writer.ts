import { constants } from 'node:fs';
import {
  type FileHandle,
  lstat,
  mkdir,
  open,
  readlink,
  rename,
  rmdir,
  symlink,
  unlink,
} from 'node:fs/promises';
import { posix } from 'node:path';
import { encodeLossless } from '@/agent/platform/lossless-text';
import type { PluginExit } from '@/agent/platform/plugin-process';
import { missingBytes, type ReadSpace, readSpace } from '@/agent/uplink/outbox/disk-floor';
import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import { failureOf } from '../inspection/program-answers';
import type {
  DownloadChange,
  FileChange,
  FileHash,
  FilesChange,
  LinkChange,
  Permissions,
  PermissionsChange,
  RemoveChange,
  TreeRemoval,
} from '../planning/change';
import { type DirectoryHandle, openParent, type PathHandle } from './directory-handle';
import { download, writePieces } from './download';
import { failureReason } from './failure-reason';
import { openFile } from './file-reader';
import { requireContent, requireHash, requireOneName, requireRights } from './preconditions';
import { completeRemoval, removeTree } from './remove-tree';
import {
  changed,
  pathOfOpen,
  removeIfEmpty,
  removeTempFile,
  replaceFile,
  unlessMissing,
} from './replace-file';
import { setPermissions, TEMP_FILE } from './temp-file';

export interface FileWriterDeps {
  /** The file system root; a temporary directory in tests. */
  readonly root: string;
  /** Runs a program to completion, without a shell. */
  readonly run: (words: readonly string[]) => Promise<PluginExit>;
  /** Why changes are now blocked. Checked just before a file is moved into place. */
  readonly refusal?: () => string | undefined;
}

const { O_RDONLY, O_DIRECTORY, O_NOFOLLOW, O_NONBLOCK } = constants;
/** Enough program output to show the cause of a failure. */
const OUTPUT_LENGTH_MAX = 500;
/** The default mode of new directories. */
const DIRECTORY_MODE = 0o755;
/** The mode until the owner is set. */
const UNFINISHED_MODE = 0o700;
const LABELS_PER_CALL = 200;

/**
 * Changes files safely as root in directories that others can write: through open handles,
 * atomically and without following links.
 */
export class FileWriter {
  readonly #deps: FileWriterDeps;

  constructor(deps: FileWriterDeps) {
    this.#deps = deps;
  }

  /**
   * @param fresh a unique temporary name
   * @returns the applied change, with the hash of any download
   * @throws {AppError} CONFLICT if the target changed since inspection; INVALID for a system error
   */
  async apply(change: FilesChange, fresh: string): Promise<FilesChange> {
    const { path } = change;
    try {
      await using held = await openParent(this.#deps.root, path);
      if (held === undefined) throw new AppError('INVALID', `the directory of ${path} is missing`);
      const made = await this.#applyAt(held, change, fresh);
      await held.folder.sync();
      return made;
    } catch (cause) {
      if (AppError.is(cause)) throw cause;
      const why = hasErrno(cause, 'ELOOP') ? 'it is a symlink' : failureReason(cause);
      throw new AppError('INVALID', `${path} cannot be changed: ${why}`, { cause });
    }
  }

  /** Like `apply`, but ignores a pause, which would leave a partial change in place. */
  rollBack(change: FilesChange, fresh: string): Promise<FilesChange> {
    const { root, run } = this.#deps;
    return new FileWriter({ root, run }).apply(change, fresh);
  }

  /**
   * Backs up a file of any size to the agent's storage, without its permissions.
   * @param copy an absolute path; only its grandparent directory must exist
   * @returns the hash of the copy
   * @throws {AppError} NOT_FOUND; INVALID if the copy would fill the disk
   */
  keep(path: string, copy: string): Promise<FileHash> {
    return backupCopy(this.#deps.root, path, copy);
  }

  /** See `removeTree`. */
  removeTree(change: TreeRemoval, fresh: string): Promise<void> {
    return removeTree(this.#deps.root, change, fresh);
  }

  /** See `completeRemoval`. */
  completeRemoval(change: TreeRemoval, fresh: string): Promise<void> {
    return completeRemoval(this.#deps.root, change, fresh);
  }

  /** Removes the leftovers of an interrupted run. */
  async clear({ is, path }: FilesChange, fresh: string): Promise<void> {
    await using held = await openParent(this.#deps.root, path);
    if (held === undefined) return;
    await removeTempFile(held, fresh);
    if (is !== 'directory') return;
    // A directory whose permissions were never set would look complete.
    const found = await unlessMissing(lstat(held.folder.at(held.name)));
    if (found !== undefined && (found.mode & 0o777) === UNFINISHED_MODE) {
      await removeIfEmpty(held, held.name);
    }
  }

  /**
   * Gives a program access to an open directory that was resolved without symlinks.
   * @param use receives a path to this directory that stays valid after a rename
   * @throws {AppError} INVALID for a symlink in the path or a missing directory
   */
  async within<Found>(path: string, use: (path: string) => Promise<Found>): Promise<Found> {
    // Resolving a placeholder child opens the directory itself.
    await using held = await openParent(this.#deps.root, posix.join(path, '.opsbro'));
    if (held === undefined) throw new AppError('INVALID', `the directory ${path} is missing`);
    return await use(held.folder.pathForOthers);
  }

  /**
   * Sets the SELinux type of entries of one directory.
   * @throws {AppError} INVALID
   */
  async setLabels(directory: string, names: readonly string[], type: string): Promise<void> {
    await using held = await openParent(this.#deps.root, posix.join(directory, '.opsbro'));
    if (held === undefined) return;
    for (let start = 0; start < names.length; start += LABELS_PER_CALL)
      await this.#label(held.folder, names.slice(start, start + LABELS_PER_CALL), type);
  }

  /** Node cannot write extended attributes. A hard link may lead to another user's file. */
  async #label(folder: DirectoryHandle, names: readonly string[], type: string): Promise<void> {
    const failure = (name: string, reason: string): AppError =>
      new AppError('INVALID', `cannot label ${posix.join(folder.path, name)}: ${reason}`);
    for (const name of names) {
      const stats = await lstat(folder.at(name));
      if (!stats.isDirectory() && stats.nlink > 1)
        throw failure(name, `it has ${stats.nlink} hard links`);
    }
    const paths = names.map((name) => `${folder.pathForOthers}/${name}`);
    const end = await this.#deps.run(['chcon', '-h', '-t', type, '--', ...paths]);
    if (end.is === 'failed' || end.code !== 0) throw failure(names[0] ?? '', failureOf(end));
  }

  async #applyAt(held: PathHandle, change: FilesChange, fresh: string): Promise<FilesChange> {
    if (change.is === 'download') return this.#replaceByDownload(held, change, fresh);
    if (change.is === 'file') await this.#replaceText(held, change, fresh);
    else if (change.is === 'rights' && change.label)
      await this.#label(held.folder, [held.name], change.label);
    else if (change.is === 'rights') await setRights(held, change);
    else if (change.is === 'directory') await makeDirectory(held, change.rights);
    else if (change.is === 'link') await replaceLink(held, change, fresh);
    else await remove(held, change);
    return change;
  }

  async #replaceText(held: PathHandle, change: FileChange, fresh: string) {
    const { content, was, rights, wasRights, check } = change;
    await using old = await unlessMissing(openFile(held));
    await requireContent(held, old, was);
    if (old !== undefined) await requireRights(old, held.path, wasRights);
    const replacement = {
      fresh,
      old,
      rights,
      write: (file: FileHandle) => file.writeFile(encodeLossless(content)),
      approve: async (file: FileHandle) => {
        if (check !== undefined) await this.#requireApproval(check, file, held.path);
        this.#requireNotPaused();
      },
    };
    await replaceFile(held, replacement, this.#deps.run);
  }

  async #replaceByDownload(held: PathHandle, change: DownloadChange, fresh: string) {
    const { was, rights, wasRights, check } = change;
    await using old = await unlessMissing(openFile(held));
    await requireHash(held, old, was);
    if (old !== undefined) await requireRights(old, held.path, wasRights);
    let { hash } = change;
    const replacement = {
      fresh,
      old,
      rights,
      write: async (file: FileHandle) => {
        hash = await download(change, file, this.#deps.root);
      },
      approve: async (file: FileHandle) => {
        if (check !== undefined) await this.#requireApproval(check, file, held.path);
        this.#requireNotPaused();
      },
    };
    await replaceFile(held, replacement, this.#deps.run);
    return { ...change, hash };
  }

  /** Changes may have been paused during a long download. */
  #requireNotPaused(): void {
    const reason = this.#deps.refusal?.();
    if (reason !== undefined) throw new AppError('FORBIDDEN', reason);
  }

  /** @throws {AppError} INVALID with the validator's output */
  async #requireApproval(check: readonly string[], file: FileHandle, path: string) {
    const words = check.map((word) => word.replaceAll('{file}', pathOfOpen(file)));
    const end = await this.#deps.run(words);
    if (end.is === 'ended' && end.code === 0) return;
    const output = end.is === 'failed' ? end.reason : `${end.stderr}${end.stdout}`.trim();
    const detail = output && `: ${output.slice(0, OUTPUT_LENGTH_MAX)}`;
    const message = `${path} was not changed because ${check[0]} rejected the new content${detail}`;
    throw new AppError('INVALID', message);
  }
}

async function setRights(
  held: PathHandle,
  change: Omit<PermissionsChange, 'is' | 'path'>,
): Promise<void> {
  const flags = O_RDONLY | O_NOFOLLOW | O_NONBLOCK | (change.isDirectory ? O_DIRECTORY : 0);
  await using file = await open(held.folder.at(held.name), flags);
  await requireOneName(file, held);
  await requireRights(file, held.path, change.wasRights);
  await setPermissions(file, change.rights);
  await file.sync();
}

/**
 * Created under its final name, because SELinux labels some directories by name, such as `.ssh`.
 */
async function makeDirectory(held: PathHandle, rights: Permissions): Promise<void> {
  await mkdir(held.folder.at(held.name), UNFINISHED_MODE);
  await setRights(held, { rights: { mode: DIRECTORY_MODE, ...rights }, isDirectory: true });
}

async function replaceLink(held: PathHandle, { target, was }: LinkChange, fresh: string) {
  const { folder, name, path } = held;
  const found = await unlessMissing(readlink(folder.at(name)));
  if ((found ?? null) !== was) throw changed(path);
  await symlink(target, folder.at(fresh));
  await rename(folder.at(fresh), folder.at(name)).catch(async (error: unknown) => {
    await unlink(folder.at(fresh));
    throw error;
  });
}

async function remove(held: PathHandle, { was }: RemoveChange): Promise<void> {
  const { folder, name, path } = held;
  if (was.is === 'directory') return rmdir(folder.at(name));
  if (was.is === 'link') {
    if ((await readlink(folder.at(name))) !== was.target) throw changed(path);
  } else {
    await using file = await openFile(held);
    if (was.is === 'file') await requireContent(held, file, was.content);
    else await requireHash(held, file, was.hash);
  }
  await unlink(folder.at(name));
}

/** See `FileWriter.keep`. */
async function backupCopy(root: string, path: string, copy: string): Promise<FileHash> {
  await using held = await openParent(root, path);
  await using file = held && (await unlessMissing(openFile(held)));
  if (file === undefined) throw new AppError('NOT_FOUND', `${path} does not exist`);
  const stats = await file.stat();
  if (!stats.isFile()) throw new AppError('INVALID', `${path} is not a regular file`);
  const folder = posix.dirname(copy);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  requireRoom(folder, stats.size, path);
  await using kept = await open(copy, TEMP_FILE, 0o600);
  const pieces = file.createReadStream({ autoClose: false });
  const digits = await writePieces(kept, pieces, 'sha256');
  await kept.sync();
  return { algorithm: 'sha256', digits };
}

function requireRoom(folder: string, sizeBytes: number, path: string): void {
  const read: ReadSpace = (at) => {
    const space = readSpace(at);
    return { ...space, freeBytes: space.freeBytes - sizeBytes };
  };
  if (missingBytes(read, folder) === 0) return;
  const message = `${path} was not changed: ${folder} has no space for a backup of ${sizeBytes} bytes`;
  throw new AppError('INVALID', message);
}
