import { join } from 'node:path';
import type { FileReader } from '../../files/file-reader';
import type { FileWriter } from '../../files/file-writer';
import type { FilesChange, KnownChange } from '../../planning/change';
import type { Before } from './change-journal';

export interface BackUpDeps {
  readonly files: FileReader;
  readonly writer: Pick<FileWriter, 'keep'>;
}

/**
 * Backs up what a change replaces.
 * @param folder for binary content or content too large for the journal
 * @throws {AppError} CONFLICT if it changed since inspection
 */
export async function backUp(
  change: KnownChange,
  folder: string,
  deps: BackUpDeps,
): Promise<Before> {
  if (change.is === 'command' || change.is === 'remove-tree') return { is: 'nothing' };
  if (change.is !== 'tree') return backUpFile(change, join(folder, 'old'), deps);
  const parts: Before[] = [];
  for (const [at, part] of change.parts.entries()) {
    parts.push(await backUpFile(part, join(folder, `old-${at}`), deps));
  }
  return { is: 'parts', parts };
}

/** @param copy the backup path for its content */
async function backUpFile(
  change: FilesChange,
  copy: string,
  { files, writer }: BackUpDeps,
): Promise<Before> {
  const { path } = change;
  const facts = await files.facts(path);
  if (facts === undefined) return { is: 'nothing' };
  if (facts.kind === 'link') return { is: 'link', target: (await files.link(path)) ?? '' };
  const { mode, uid, gid } = facts;
  const rights = { mode, uid, gid };
  // Permissions are restored without the content, so the file may have any size.
  if (facts.kind !== 'file' || change.is === 'rights') return { is: 'other', rights };
  const isFetched = change.is === 'remove' && change.was.is === 'fetched';
  if (change.is !== 'download' && !isFetched) {
    return { is: 'file', content: (await files.text(path)) ?? '', rights };
  }
  return { is: 'copy', copy, hash: await writer.keep(path, copy), rights };
}
