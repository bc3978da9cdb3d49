import type { AppliedChange } from '@/common/compliance/compliance';
import type { FileReader } from '../files/file-reader';
import { changeText, objectOf } from '../planning/change';
import { changeDiff } from '../planning/change-diff';
import { isPrivate } from '../planning/is-private';
import type { JournalEntry } from './restore/change-journal';
import type { StoredSteps } from './stored-steps';

/** Describes a journalled change, with its diff. */
export async function appliedChange(
  entry: JournalEntry,
  files: FileReader,
  states: Pick<StoredSteps, 'hasSecret'>,
): Promise<AppliedChange> {
  const { change } = entry;
  if (states.hasSecret(objectOf(change)))
    return { text: changeText(change), diff: '', isPrivate: true };
  return {
    text: changeText(change),
    diff: changeDiff(change),
    isPrivate: await wasPrivate(entry, files),
  };
}

/**
 * Whether the file was or is private. A deleted file counts as private, since its permissions are
 * unknown.
 */
async function wasPrivate({ change, before }: JournalEntry, files: FileReader): Promise<boolean> {
  if (change.is !== 'file') return change.is === 'remove' || change.is === 'remove-tree';
  if ((await files.facts(change.path)) === undefined) return true;
  const former = before.is === 'file' ? { ...change, rights: before.rights } : change;
  return (await isPrivate(change, files)) || isPrivate(former, files);
}

/** What a change wrote, if the file still has exactly that content. */
export async function presentContent(
  { change }: JournalEntry,
  files: FileReader,
): Promise<string | undefined> {
  if (change.is !== 'file') return undefined;
  const present = await files.text(change.path).catch(() => undefined);
  return present === change.content ? change.content : undefined;
}
