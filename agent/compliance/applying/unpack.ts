import { mkdir, readlink, rm } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import { AppError } from '@/common/base/errors';
import {
  EXTRACT_MS,
  type ExtractedEntry,
  extractCommand,
  extractedEntries,
  extractedHash,
} from '../files/extract-archive';
import { type FileReader, hashNow } from '../files/file-reader';
import type { FileWriter } from '../files/file-writer';
import type { FileHash, FilesChange, TreeChange, UnpackChange } from '../planning/change';
import { UNPACKED } from './restore/file-backups';
import { type RunCommandDeps, runCommand } from './run-command';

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
  change: UnpackChange,
  folder: string,
  deps: UnpackDeps,
): Promise<TreeChange> {
  const { path, archive } = change;
  const [copy, fresh] = [join(folder, 'archive'), join(folder, UNPACKED)];
  await deps.writer.keep(archive, copy);
  await mkdir(fresh, { mode: 0o700 });
  const words = extractCommand(change, copy, fresh);
  await runCommand({ is: 'command', object: path, words, timeoutMs: EXTRACT_MS }, deps);
  await rm(copy);
  const only = change.only && new Set(change.only);
  const parts: FilesChange[] = [];
  for (const entry of await extractedEntries(change, fresh))
    if (only?.has(entry.name) ?? true) parts.push(...(await partOf(entry, change, deps.files)));
  return { is: 'tree', path, parts };
}

/** @returns no change for a directory or symlink that already exists */
async function partOf(
  entry: ExtractedEntry,
  { path: directory, owner }: UnpackChange,
  files: FileReader,
): Promise<FilesChange[]> {
  const { name, from, stats } = entry;
  const path = posix.join(directory, name);
  const rights = { mode: stats.mode & 0o7777, uid: stats.uid, gid: stats.gid, ...owner };
  if (stats.isDirectory())
    return (await files.facts(path)) === undefined ? [{ is: 'directory', path, rights }] : [];
  if (stats.isSymbolicLink()) {
    const [target, was] = [await readlink(from), (await files.link(path)) ?? null];
    return target === was ? [] : [{ is: 'link', path, target, was }];
  }
  if (!stats.isFile()) {
    throw new AppError('INVALID', `archive entry ${path} is not a file or symlink`);
  }
  const was = await hashNow(files, path, 'sha256');
  const url = pathToFileURL(from).href;
  const hash: FileHash = { algorithm: 'sha256', digits: await extractedHash(entry) };
  return [{ is: 'download', path, url, hash, was, rights }];
}
