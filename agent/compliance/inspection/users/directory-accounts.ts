import { AppError } from '@/common/base/errors';
import { type Finding, manualFinding } from '../../definitions/define-rule-type';
import { readLinked } from '../../files/read-linked';
import { type Accounts, parseAccounts } from '../accounts';
import type { MachineView } from '../machine-view';

const NOT_FOUND = 2;

/**
 * Looks up a name that the local files lack, if nsswitch.conf lists another source, such as LDAP.
 * @throws {AppError} INVALID if getent fails
 */
export async function directoryAccounts(
  database: 'passwd' | 'group',
  name: string,
  { files, ask }: MachineView,
): Promise<Accounts> {
  const { text } = await readLinked('/etc/nsswitch.conf', files);
  const [, sources = ''] =
    new RegExp(`^[ \\t]*${database}[ \\t]*:([^#\\n]*)`, 'm').exec(text) ?? [];
  // getent would read digits as an ID.
  if (/^(?:\s|files)*$/.test(sources) || /^\d+$/.test(name)) return parseAccounts('', '');
  const exit = await ask(['getent', database, '--', name]);
  if (exit.is === 'failed' || ![0, NOT_FOUND].includes(exit.code)) {
    const reason = exit.is === 'failed' ? exit.reason : `exit code ${exit.code}`;
    throw new AppError('INVALID', `getent ${database} ${name} failed: ${reason}`);
  }
  return database === 'passwd' ? parseAccounts(exit.stdout, '') : parseAccounts('', exit.stdout);
}

/** Drift of an account that the local tools cannot change. */
export function directoryFinding(differences: Finding['differences']): Finding {
  return manualFinding(
    differences,
    'it comes from a source in /etc/nsswitch.conf other than the local files; change it there',
  );
}
