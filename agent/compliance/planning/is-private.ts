import { posix } from 'node:path';
import type { FileReader } from '../files/file-reader';
import type { Change } from './change';

const MAY_OTHERS_READ = 0o004;
const MAY_OTHERS_ENTER = 0o001;

/** Whether the old or new content is not world-readable. */
export async function isPrivate(change: Change, files: FileReader): Promise<boolean> {
  if (change.is !== 'file' && change.is !== 'remove' && change.is !== 'remove-tree') return false;
  const will = change.is === 'file' ? change.rights.mode : undefined;
  if (will !== undefined && (will & MAY_OTHERS_READ) === 0) return true;
  return isPrivatePath(change.path, files);
}

/** Whether other users may not read a path, or not enter one of its parents. */
export async function isPrivatePath(path: string, files: FileReader): Promise<boolean> {
  if (await lacks(path, MAY_OTHERS_READ, files)) return true;
  for (let at = posix.dirname(path); at !== '/'; at = posix.dirname(at)) {
    if (await lacks(at, MAY_OTHERS_ENTER, files)) return true;
  }
  return false;
}

async function lacks(path: string, bit: number, files: FileReader): Promise<boolean> {
  const facts = await files.facts(path);
  return facts !== undefined && (facts.mode & bit) === 0;
}
