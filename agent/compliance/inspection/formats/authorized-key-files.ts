import { DEFAULT_KEY_FILES } from '@/agent/collectors/service/authorized-key';
import { valuesForLogin } from '@/agent/collectors/service/sshd-match';
import type { UserAccount } from '../accounts';
import type { MachineView } from '../machine-view';
import { readSshdSettings } from './sshd-settings';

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
  return valuesForLogin(settings, { user: account.name, groups }, DEFAULT_KEY_FILES).flat();
}
