import { matchesAny } from '@/agent/collectors/service/sshd-match';
import { COMPLIANT, doubtfulFinding, type Finding } from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import type { UserAccount } from '../accounts';
import { shadowEntryOf } from './account-lock';
import type { KeyPolicy } from './key-sources';

/**
 * Whether sshd refuses the account's keys from every address. This is no drift, because that would
 * block a later rule that allows the account.
 */
export function refusedLoginFinding({ name, uid }: UserAccount, policy: KeyPolicy): Finding {
  const isOff = (value: string): boolean => value.toLowerCase() === 'no';
  // A pattern such as ada@10.* applies only to some connections.
  const isUser = (pattern: string): boolean => matchesAny([name], pattern.replace(/@\*$/, ''));
  const mayBeUser = (pattern: string): boolean => isUser(pattern.replace(/@[^@]*$/, ''));
  const isGroup = (pattern: string): boolean => matchesAny(policy.groups, pattern);
  const refusals: Record<string, (values: readonly string[]) => boolean> = {
    PubkeyAuthentication: (values) => values.some(isOff),
    PermitRootLogin: (values) => uid === 0 && values.some(isOff),
    DenyUsers: (values) => values.some(isUser),
    AllowUsers: (values) => values.length > 0 && !values.some(mayBeUser),
    DenyGroups: (values) => values.some(isGroup),
    AllowGroups: (values) => values.length > 0 && !values.some(isGroup),
  };
  const [setting] =
    Object.entries(refusals).find(([each, refuses]) => {
      const keyword = each.toLowerCase();
      const byConnection = policy.possible(keyword).slice(0, -1);
      return [policy.members(keyword), ...byConnection].every(refuses);
    }) ?? [];
  if (setting === undefined) return COMPLIANT;
  return doubtfulFinding(`the keys are deployed, but ${setting} of sshd refuses ${name}`);
}

/** Without PAM, sshd refuses an account whose password is locked. An expired one is meant to be. */
export async function lockedPasswordFinding(
  { name }: UserAccount,
  policy: KeyPolicy,
  files: FileReader,
): Promise<Finding> {
  // An sshd that was built without PAM does not print the setting.
  const hasAnswered = policy.members('port').length > 0;
  if (!hasAnswered || policy.members('usepam').includes('yes')) return COMPLIANT;
  const { password, isExpired } = await shadowEntryOf(name, files);
  if (isExpired || !password.startsWith('!')) return COMPLIANT;
  return doubtfulFinding(
    `the keys are deployed, but sshd without PAM refuses ${name}, whose password is locked; run "usermod --password '*' ${name}"`,
  );
}
