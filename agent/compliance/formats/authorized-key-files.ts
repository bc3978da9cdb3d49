import { posix } from 'node:path';
import type { UserAccount } from '../accounts';
import type { MachineView } from '../machine-view';
import { valuesForLogin } from './sshd-match';
import { readSshdSettings } from './sshd-settings';

const DEFAULT_FILES = ['.ssh/authorized_keys', '.ssh/authorized_keys2'];

/** The values of sshd's AuthorizedKeysFile that can apply to an account. */
export async function keyFilePatterns(
  account: UserAccount,
  machine: MachineView,
): Promise<string[]> {
  const settings = (await readSshdSettings(machine.files)).filter(
    ({ keyword }) => keyword === 'authorizedkeysfile',
  );
  const groups = (await machine.accounts()).groups
    .filter(({ gid, members }) => gid === account.gid || members.includes(account.name))
    .map(({ name }) => name);
  return valuesForLogin(settings, { user: account.name, groups }, DEFAULT_FILES).flat();
}

export function expandKeyPath(pattern: string, { name, uid, home }: UserAccount): string {
  const tokens: Record<string, string> = {
    '%h': home,
    '~': home,
    '%u': name,
    '%U': String(uid),
    '%%': '%',
  };
  return posix.resolve(
    '/',
    home,
    pattern.replace(/%.|^~/g, (token) => tokens[token] ?? token),
  );
}
