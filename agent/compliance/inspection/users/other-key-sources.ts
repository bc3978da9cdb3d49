import { isKeyLine } from '@/agent/collectors/service/authorized-key';
import type { SshdHost } from '@/agent/collectors/service/sshd-effective';
import { hasUserRecords } from './directory-accounts';
import type { KeyPolicy } from './key-sources';

/** systemd configures this command by default. It prints keys only from user records. */
const USERDB_COMMAND = /^\/usr\/bin\/userdbctl ssh-authorized-keys %u$/;

/** How sshd could accept a key that is in no key file; `undefined` if it cannot. */
export async function otherKeySourceOf(
  policies: readonly KeyPolicy[],
  host: SshdHost,
): Promise<string | undefined> {
  const valuesOf = (keyword: string): string[] =>
    policies
      .flatMap((each) => [each.setting(keyword) ?? '', ...each.possible(keyword).flat()])
      .filter((value) => !/^(?:none)?$/i.test(value));
  for (const command of valuesOf('authorizedkeyscommand')) {
    if (USERDB_COMMAND.test(command) && !(await hasUserRecords(host))) continue;
    // Its arguments may hold a credential.
    return `sshd also accepts the keys that AuthorizedKeysCommand ${command.split(' ')[0]} prints`;
  }
  for (const path of valuesOf('trustedusercakeys')) {
    const { text } = await host.read(path).catch(() => ({ text: undefined }));
    if (text?.split('\n').some(isKeyLine) ?? true)
      return `sshd also accepts keys with a certificate from TrustedUserCAKeys ${path}`;
  }
  return undefined;
}
