import { posix } from 'node:path';
import { type AuthorizedKey, rsaBitsOf } from '@/agent/collectors/service/authorized-key';
import type { Difference } from '@/common/compliance/compliance';
import {
  COMPLIANT,
  type Finding,
  joinFindings,
  manualFinding,
} from '../../definitions/define-rule-type';
import { resolveLinks } from '../../files/read-linked';
import type { UserAccount } from '../accounts';
import type { MachineView } from '../machine-view';
import type { KeyPolicy } from './key-sources';
import { lockedPasswordFinding, refusedLoginFinding } from './refused-login';

/** See AUTHORIZED_KEYS FILE FORMAT in sshd(8). */
const OPTION =
  /^(?:(?:no-)?(?:(?:agent|port|x11)-forwarding|pty|user-rc|(?:touch|verify)-required)|restrict|cert-authority|(?:command|environment|expiry-time|from|permitlisten|permitopen|principals|tunnel)=".*")$/s;
/** Exits with 1 and prints REVOKED for a listed key. */
const QUERY_KRL = 'printf "%s\\n" "$1" | ssh-keygen -Q -f "$0" /dev/stdin';

/** Why sshd would not accept these keys from the account's own key file. */
export async function ignoredKeysFinding(
  { account, keys }: { readonly account: UserAccount; readonly keys: readonly AuthorizedKey[] },
  policy: KeyPolicy,
  machine: MachineView,
): Promise<Finding> {
  if (keys.length === 0) return COMPLIANT;
  const differences = await homeDifferences(account, policy, machine);
  for (const [index, key] of keys.entries()) {
    const found = refusalOf(key, policy) ?? (await revocationOf(key, policy, machine));
    if (found !== undefined)
      differences.push({
        what: `key ${index + 1} of the rule`,
        expected: 'accepted by sshd',
        found,
      });
  }
  return joinFindings([
    manualFinding(differences, `sshd would ignore keys of ${account.name}; correct this manually`),
    refusedLoginFinding(account, policy),
    await lockedPasswordFinding(account, policy, machine.files),
  ]);
}

async function homeDifferences(
  account: UserAccount,
  policy: KeyPolicy,
  machine: MachineView,
): Promise<Difference[]> {
  const what = posix.resolve('/', account.home);
  const facts = what === '/' ? undefined : await machine.files.facts(what);
  if (facts?.kind !== 'directory') return [];
  const found = `mode ${facts.mode.toString(8)}, UID ${facts.uid}`;
  const { users, groups } = await machine.accounts();
  const members = groups.filter(({ gid }) => gid === facts.gid).flatMap((each) => each.members);
  const names = [
    ...members,
    ...users.filter(({ gid }) => gid === facts.gid).map(({ name }) => name),
  ];
  // Debian's sshd accepts a group whose only member is the owner.
  const isOwnGroup =
    names.length > 0 &&
    names.every((name) => name === account.name) &&
    facts.uid === account.uid &&
    (await machine.files.facts('/etc/debian_version')) !== undefined;
  const isSafe =
    [0, account.uid].includes(facts.uid) && (facts.mode & (isOwnGroup ? 0o002 : 0o022)) === 0;
  if (isSafe || policy.setting('strictmodes')?.toLowerCase() === 'no') return [];
  return [{ what, expected: `writable only by ${account.name} or root (StrictModes)`, found }];
}

function refusalOf(key: AuthorizedKey, policy: KeyPolicy): string | undefined {
  if (!key.options.every((option) => OPTION.test(option))) return 'an unknown option';
  if (key.options.includes('cert-authority')) return undefined;
  if ((rsaBitsOf(key.blob) ?? Number.POSITIVE_INFINITY) < Number(policy.setting('requiredrsasize')))
    return 'shorter than RequiredRSASize';
  const accepted = policy.setting('pubkeyacceptedalgorithms');
  // Only sshd expands the modifiers and wildcards of a written list.
  if (accepted === undefined || /^[-+^]|[*?]/.test(accepted)) return undefined;
  const typeOf = (name: string): string => name.replace(/^rsa-sha2-\d+$/, 'ssh-rsa');
  const isAccepted = accepted.split(',').map(typeOf).includes(typeOf(key.type));
  return isAccepted ? undefined : 'a type outside PubkeyAcceptedAlgorithms';
}

async function revocationOf(
  key: AuthorizedKey,
  policy: KeyPolicy,
  machine: MachineView,
): Promise<string | undefined> {
  const { files } = machine;
  const written = policy.setting('revokedkeys') ?? 'none';
  if (written.toLowerCase() === 'none') return undefined;
  const { path, kind } = await resolveLinks(posix.resolve('/', written), files);
  if (kind === undefined) return `RevokedKeys ${written} is missing, so every key is refused`;
  if (kind !== 'file') return undefined;
  const text = (await files.text(path).catch(() => 'SSHKRL')) ?? '';
  if (text.startsWith('SSHKRL')) return krlRevocationOf(key, path, machine);
  return listedKeys(text).has(key.blob) ? 'listed in RevokedKeys' : undefined;
}

async function krlRevocationOf(
  key: AuthorizedKey,
  path: string,
  { files, ask }: MachineView,
): Promise<string | undefined> {
  const inputs = (await files.hash(path, 'sha256')) ?? '';
  const exit = await ask(['sh', '-c', QUERY_KRL, path, `${key.type} ${key.blob}`], { inputs });
  if (exit.is === 'ended' && exit.code === 0) return undefined;
  const isListed = exit.is === 'ended' && exit.stdout.includes('REVOKED');
  return isListed ? 'listed in RevokedKeys' : `ssh-keygen cannot read RevokedKeys ${path}`;
}

/** The Base64 keys of a RevokedKeys file in text format. */
export function listedKeys(text: string): Set<string> {
  return new Set(
    [...text.matchAll(/^[ \t]*[a-z]\S+[ \t]+(AAAA\S+)/gm)].map(([, blob = '']) => blob),
  );
}
