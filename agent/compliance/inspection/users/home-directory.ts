import { posix } from 'node:path';
import { COMPLIANT, type Finding } from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import type { UserAccount } from '../accounts';
import type { MachineView } from '../machine-view';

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

/** Whether another rule creates a new user's home or one of its parents, for example as a link. */
export async function isHomeReserved(
  name: string,
  home: string | undefined,
  { files, reservedPaths }: MachineView,
): Promise<boolean> {
  const reserved = reservedPaths?.() ?? [];
  if (reserved.length === 0) return false;
  const own = `${posix.resolve(home ?? posix.join(await baseDirectory(files), name))}/`;
  for (const path of reserved)
    if (own.startsWith(`${posix.resolve(path)}/`) && !(await files.facts(path))) return true;
  return false;
}

async function baseDirectory(files: FileReader): Promise<string> {
  const defaults = await files.text('/etc/default/useradd').catch(() => undefined);
  return /^HOME=(\/\S*)/m.exec(defaults ?? '')?.[1] ?? '/home';
}
