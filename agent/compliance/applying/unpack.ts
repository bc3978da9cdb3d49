import { createHash } from 'node:crypto';
import { createReadStream, type Stats } from 'node:fs';
import { lstat, mkdir, readdir, readlink, rm } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import { AppError } from '@/common/base/errors';
import { type FileReader, hashNow } from '../files/file-reader';
import type { FileWriter } from '../files/file-writer';
import type {
  FileHash,
  FilesChange,
  Permissions,
  TreeChange,
  UnpackChange,
} from '../planning/change';
import { UNPACKED } from './restore/file-backups';
import { type RunCommandDeps, runCommand } from './run-command';

const UNPACK_MS = 600_000;

export interface UnpackDeps {
  readonly files: FileReader;
  readonly writer: Pick<FileWriter, 'keep' | 'within'>;
  readonly run: RunCommandDeps['run'];
}

/**
 * Unpacks into a private directory, because other writers could redirect an unpacker at the
 * destination.
 * @param folder receives the files, and must remain until the change is applied
 * @returns the changes that install them
 * @throws {AppError} INVALID with the program's output
 */
export async function unpack(
  { path, archive }: UnpackChange,
  folder: string,
  deps: UnpackDeps,
): Promise<TreeChange> {
  const [copy, fresh] = [join(folder, 'archive'), join(folder, UNPACKED)];
  await deps.writer.keep(archive, copy);
  await mkdir(fresh, { mode: 0o700 });
  const words = archive.endsWith('.zip')
    ? ['unzip', '-q', '-o', copy, '-d', fresh]
    : ['tar', '--extract', '--no-same-owner', `--file=${copy}`, '--directory', fresh];
  await runCommand({ is: 'command', object: path, words, timeoutMs: UNPACK_MS }, deps);
  await rm(copy);
  return { is: 'tree', path, parts: await partsOf(fresh, path, deps.files) };
}

/** The changes that install an extracted tree, each directory before its content. */
async function partsOf(fresh: string, path: string, files: FileReader): Promise<FilesChange[]> {
  const parts: FilesChange[] = [];
  for (const name of (await readdir(fresh)).sort()) {
    const [from, to] = [join(fresh, name), posix.join(path, name)];
    const stats = await lstat(from);
    if (!stats.isDirectory()) {
      parts.push(...(await partOf(from, to, stats, files)));
      continue;
    }
    const isThere = (await files.facts(to)) !== undefined;
    if (!isThere) parts.push({ is: 'directory', path: to, rights: rightsOf(stats) });
    parts.push(...(await partsOf(from, to, files)));
  }
  return parts;
}

/** @returns no change for a symlink that already exists */
async function partOf(
  from: string,
  path: string,
  stats: Stats,
  files: FileReader,
): Promise<FilesChange[]> {
  if (stats.isSymbolicLink()) {
    const [target, was] = [await readlink(from), (await files.link(path)) ?? null];
    return target === was ? [] : [{ is: 'link', path, target, was }];
  }
  if (!stats.isFile()) {
    throw new AppError('INVALID', `archive entry ${path} is not a file or symlink`);
  }
  const was = await hashNow(files, path, 'sha256');
  const url = pathToFileURL(from).href;
  const hash = await hashOf(from);
  return [{ is: 'download', path, url, hash, was, rights: rightsOf(stats) }];
}

function rightsOf({ mode, uid, gid }: Stats): Permissions {
  return { mode: mode & 0o7777, uid, gid };
}

async function hashOf(from: string): Promise<FileHash> {
  const hash = createHash('sha256');
  for await (const piece of createReadStream(from)) hash.update(piece);
  return { algorithm: 'sha256', digits: hash.digest('hex') };
}
