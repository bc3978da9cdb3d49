import type { LocalPaths } from '../mounts/local-paths';
import type { TrackedFiles } from '../privileges/tracked-files';
import { isFileMode } from './file-type';
import { type Finding, unknown } from './finding';
import type { LocalUser } from './local-users';

export const SHELL = /\/(?:(?:a|ba|c|da|fi|k|mk|tc|z)?sh[\d.]*|bsd-csh|busybox)$/;
const REFUSING = /\/(?:nologin|false|true|sync|shutdown|halt|null)$/;

export function hasLoginShell({ shell }: Pick<LocalUser, 'shell'>): boolean {
  return !REFUSING.test(shell);
}

/** Whether the account's shell exists and runs commands. */
export function runsCommands(files: TrackedFiles, paths: LocalPaths, user: LocalUser): Finding {
  const { shell, source } = user;
  const path = paths.resolve(shell);
  const other = unknown(source, `the shell ${shell} is not evaluated`);
  if (path === undefined || !shell.startsWith('/')) return other;
  // BusyBox acts by the name with which it is called.
  if (!hasLoginShell(user)) return SHELL.test(path) && !path.endsWith('/busybox') ? other : 'no';
  const { mode = 0 } = files.permissions(path) ?? {};
  if (!isFileMode(mode) || (mode & 0o111) === 0) return 'no';
  return SHELL.test(shell) && SHELL.test(path) && (mode & 0o001) !== 0 ? 'yes' : other;
}
