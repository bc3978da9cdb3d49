import { posix } from 'node:path';
import type { UserAccount } from '../accounts';
import { COMPLIANT, type Finding } from '../define-rule-type';
import type { FileReader } from '../files/file-reader';

/** Creates an existing user's missing home. Debian reserves /nonexistent for users without one. */
export async function homeFinding(
  { home, uid, gid }: UserAccount,
  files: FileReader,
): Promise<Finding> {
  const path = posix.resolve('/', home);
  if (['/', '/nonexistent'].includes(path) || (await files.facts(path))) return COMPLIANT;
  return {
    differences: [{ what: path, expected: 'a directory', found: 'nothing' }],
    changes: [{ is: 'directory', path, rights: { uid, gid, mode: 0o700 } }],
  };
}
