import { posix } from 'node:path';
import { grouped } from '@/common/base/grouped';
import type { JournalEntry } from '../applying/restore/change-journal';
import { filePartsOf } from '../applying/restore/tree-parts';
import type { FileReader } from '../files/file-reader';
import type { FileWriter } from '../files/file-writer';
import type { LabelReader } from './label-reader';
import { wrongLabels } from './wrong-labels';

export interface LabelDeps {
  readonly labels?: LabelReader | undefined;
  readonly files: Pick<FileReader, 'facts' | 'names'>;
  readonly writer: Pick<FileWriter, 'setLabels'>;
}

/**
 * Gives the paths that a change has created the policy's labels. The kernel derives a label from
 * the parent directory and the creating process, not from the path.
 * @throws {AppError} INVALID if a program fails
 */
export async function labelNewPaths(
  entry: Pick<JournalEntry, 'change' | 'before'>,
  { labels, files, writer }: LabelDeps,
): Promise<void> {
  if (labels === undefined) return;
  const { change } = entry;
  // A program does not report which of the paths in its directory are new.
  const target = change.is === 'command' ? change.target : undefined;
  const paths = target === undefined ? createdPaths(entry) : await pathsBelow(target, files);
  if (paths.length === 0) return;
  const wrong = await wrongLabels(paths, labels, target === undefined);
  const due = wrong.filter(({ mayBeIntended }) => !mayBeIntended);
  for (const [type, ofType] of grouped(due, ({ expected }) => expected)) {
    for (const [directory, own] of grouped(ofType, ({ path }) => posix.dirname(path))) {
      const names = own.map(({ path }) => posix.basename(path));
      await writer.setLabels(directory, names, type);
    }
  }
}

/** A replaced file keeps its label, but a replaced link is a new one. */
function createdPaths(entry: Pick<JournalEntry, 'change' | 'before'>): string[] {
  return filePartsOf(entry)
    .filter(([{ is }, before]) => is === 'link' || (is !== 'remove' && before.is === 'nothing'))
    .map(([{ path }]) => path);
}

async function pathsBelow(directory: string, files: LabelDeps['files']): Promise<string[]> {
  const paths = [directory];
  for (const path of paths) {
    if ((await files.facts(path).catch(() => undefined))?.kind !== 'directory') continue;
    for (const name of await files.names(path)) paths.push(posix.join(path, name));
  }
  return paths;
}
