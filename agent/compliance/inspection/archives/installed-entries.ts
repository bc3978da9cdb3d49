import { lstat, readlink } from 'node:fs/promises';
import { posix } from 'node:path';
import { AppError } from '@/common/base/errors';
import { grouped } from '@/common/base/grouped';
import { type DirectoryHandle, openParent, openSubdirectory } from '../../files/directory-handle';
import { failureReason } from '../../files/failure-reason';
import {
  type FileFacts,
  factsOf,
  hashWhole,
  openFile,
  settledVersion,
} from '../../files/file-reader';
import { unlessMissing } from '../../files/replace-file';
import type { ArchiveEntry } from './archive-contents';

/** An archive's entry, and what is at its path. */
export interface InstalledEntry {
  readonly entry: ArchiveEntry;
  readonly path: string;
  readonly facts: FileFacts | undefined;
  /** It has the entry's kind, but another content or target. */
  readonly isModified: boolean;
}

export interface Installation {
  readonly root: string;
  readonly directory: string;
  readonly comparesContent: boolean;
}

/** Each read wakes a thread, and concurrent reads share the wake-up. */
const CONCURRENCY = 16;

/**
 * Looks up each entry without following links. An unchanged file costs one system call. These reads
 * bypass the rules' reader, because a large archive would use up its file watches.
 * @throws {AppError} INVALID if a file cannot be read
 */
export async function installedEntries(
  entries: readonly ArchiveEntry[],
  { root, directory, comparesContent }: Installation,
): Promise<InstalledEntry[]> {
  const children = grouped(entries, ({ name }) => posix.dirname(name));
  const all: InstalledEntry[] = [];
  const lookUpAll = async (folder: DirectoryHandle | undefined, own: readonly ArchiveEntry[]) => {
    const found: InstalledEntry[] = [];
    for (let at = 0; at < own.length; at += CONCURRENCY) {
      const some = own.slice(at, at + CONCURRENCY).map((entry) => {
        const path = posix.join(directory, entry.name);
        return lookUp(entry, path, folder, comparesContent).catch((cause: unknown) => {
          throw new AppError('INVALID', `${path} cannot be read: ${failureReason(cause)}`, {
            cause,
          });
        });
      });
      found.push(...(await Promise.all(some)));
    }
    return found;
  };
  const visit = async (folder: DirectoryHandle | undefined, prefix: string): Promise<void> => {
    for (const found of await lookUpAll(folder, children.get(prefix) ?? [])) {
      all.push(found);
      const { entry, facts } = found;
      if (entry.kind !== 'directory' || (facts?.kind ?? 'directory') !== 'directory') continue;
      await using inner = folder && (await openSubdirectory(folder, posix.basename(entry.name)));
      await visit(inner, entry.name);
    }
  };
  await using held = await openParent(root, posix.join(directory, '.opsbro'));
  await visit(held?.folder, '.');
  return all;
}

async function lookUp(
  entry: ArchiveEntry,
  path: string,
  folder: DirectoryHandle | undefined,
  comparesContent: boolean,
): Promise<InstalledEntry> {
  const name = posix.basename(entry.name);
  const stats = folder && (await unlessMissing(lstat(folder.at(name))));
  const found = { entry, path, facts: stats && factsOf(stats), isModified: false };
  if (!folder || !stats || !comparesContent || found.facts?.kind !== entry.kind) return found;
  if (entry.kind === 'directory') return found;
  if (entry.kind === 'link')
    return { ...found, isModified: (await readlink(folder.at(name))) !== entry.content };
  if (stats.size !== entry.sizeBytes) return { ...found, isModified: true };
  const version = settledVersion(stats);
  if (version !== undefined && version === entry.verifiedVersion) return found;
  await using file = await openFile({ folder, name });
  const isModified = (await hashWhole(file, path, 'sha256')) !== entry.content;
  entry.verifiedVersion = isModified ? undefined : version;
  return { ...found, isModified };
}
