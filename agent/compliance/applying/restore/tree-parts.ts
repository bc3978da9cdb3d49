import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import type { FileWriter } from '../../files/file-writer';
import type { FilesChange } from '../../planning/change';
import type { Before, JournalEntry } from './change-journal';
import { undoOfFile } from './undo-change';

type Writer = Pick<FileWriter, 'apply' | 'rollBack'>;

/** A part of a change, with its previous state. */
export type Part = readonly [change: FilesChange, before: Before];

/** Like `partsOf`, but also for the change of a single file. */
export function filePartsOf(entry: Pick<JournalEntry, 'change' | 'before'>): Part[] {
  const { change, before } = entry;
  if (change.is === 'remove-tree') return [];
  return change.is === 'command' || change.is === 'tree' ? partsOf(entry) : [[change, before]];
}

export function partsOf({ change, before }: Pick<JournalEntry, 'change' | 'before'>): Part[] {
  if (change.is !== 'tree' || before.is !== 'parts') return [];
  return change.parts.map((part, at) => [part, before.parts[at] ?? { is: 'nothing' }]);
}

/**
 * Applies all parts, and reverts the earlier ones if one fails.
 * @throws {AppError}
 */
export async function applyParts(
  parts: readonly Part[],
  writer: Writer,
  fresh: string,
): Promise<void> {
  for (const [at, [change]] of parts.entries()) {
    try {
      await writer.apply(change, fresh);
    } catch (error) {
      if (isStillUsed(change, error)) continue;
      await rollBackParts(parts.slice(0, at), writer, fresh);
      throw error;
    }
  }
}

/** Reverts in reverse order, skipping parts that were not applied or have changed since. */
export async function rollBackParts(
  parts: readonly Part[],
  writer: Writer,
  fresh: string,
): Promise<void> {
  for (const [change, before] of parts.toReversed()) {
    try {
      await writer.rollBack(undoOfFile(change, before), fresh);
    } catch (error) {
      if (!AppError.is(error)) throw error;
    }
  }
}

/** The directory to remove contains other files. */
function isStillUsed(change: FilesChange, error: unknown): boolean {
  const isDirectory = change.is === 'remove' && change.was.is === 'directory';
  return isDirectory && error instanceof Error && hasErrno(error.cause, 'ENOTEMPTY');
}
