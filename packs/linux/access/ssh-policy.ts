import { posix } from 'node:path';
import { DEFAULT_KEY_FILES, expandKeyPath } from '@/agent/collectors/service/authorized-key';
import { readSshdConfig, type SshdSetting } from '@/agent/collectors/service/sshd-config';
import { matchesList, valuesForLogin } from '@/agent/collectors/service/sshd-match';
import type { AccessGap, Verdict } from '@/common/fleet/host-account';
import type { TrackedFiles } from '../privileges/tracked-files';
import type { LocalUser } from './local-users';

/** What sshd_config(5) allows one account. `unknown`: it depends on the connection or on PAM. */
export interface SshPolicy {
  readonly keyFiles: readonly string[];
  readonly allowsKeys: Verdict;
  readonly allowsPassword: Verdict;
  readonly gaps: readonly AccessGap[];
}

export interface SshdRules {
  policyOf(user: LocalUser): SshPolicy;
  readonly isComplete: boolean;
}

export async function readSshdRules(files: TrackedFiles): Promise<SshdRules> {
  const { settings, isComplete } = await readSshdConfig({
    read: async (path) => ({ path, text: files.text(path) }),
    names: async (directory) => files.paths(directory).map((path) => posix.basename(path)),
  });
  return { isComplete, policyOf: (user) => policyOf(settings, user) };
}

/** `yes` only if all are. */
export function allOf(...verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes('no')) return 'no';
  return verdicts.includes('unknown') ? 'unknown' : 'yes';
}

function policyOf(settings: readonly SshdSetting[], user: LocalUser): SshPolicy {
  const login = { user: user.name, groups: user.groups };
  const valuesOf = (wanted: string, standard: readonly string[]): string[] => {
    const lines = settings.filter(({ keyword }) => keyword === wanted);
    return valuesForLogin(lines, login, standard).flat();
  };
  const is = (keyword: string, standard: string, accepted: RegExp): Verdict => {
    const results = new Set(valuesOf(keyword, [standard]).map((value) => accepted.test(value)));
    if (results.size > 1) return 'unknown';
    return results.has(true) ? 'yes' : 'no';
  };
  const ifRoot = (accepted: RegExp): Verdict =>
    user.uid === 0 ? is('permitrootlogin', 'prohibit-password', accepted) : 'yes';
  const common = allOf(
    // The host may run another SSH server, or none.
    settings.length === 0 ? 'unknown' : 'yes',
    listVerdict(settings, user),
    user.isMarkedLocked ? is('usepam', 'no', /^yes$/i) : 'yes',
    orUnknown(is('authenticationmethods', 'any', /^any$/i)),
    is('forcecommand', 'none', /^none$/i),
  );
  const isInteractive = allOf(
    is('kbdinteractiveauthentication', 'yes', /^yes$/i),
    is('usepam', 'no', /^yes$/i),
  );
  const byPassword = is('passwordauthentication', 'yes', /^yes$/i);
  const patterns = valuesOf('authorizedkeysfile', DEFAULT_KEY_FILES).filter(
    (each) => each !== 'none',
  );
  const isSet = (keyword: string): boolean => is(keyword, 'none', /^none$/i) !== 'yes';
  return {
    keyFiles: [...new Set(patterns.map((pattern) => expandKeyPath(pattern, user)))],
    allowsKeys: allOf(
      common,
      is('pubkeyauthentication', 'yes', /^yes$/i),
      ifRoot(/^(?:yes|\w+-password)$/i),
    ),
    allowsPassword: allOf(
      common,
      isInteractive === 'no' ? byPassword : orUnknown(byPassword),
      ifRoot(/^yes$/i),
    ),
    gaps: [
      ...(isSet('authorizedkeyscommand') ? (['keys-command'] as const) : []),
      ...(isSet('trustedusercakeys') ? (['certificates'] as const) : []),
    ],
  };
}

function orUnknown(verdict: Verdict): Verdict {
  return verdict === 'yes' ? verdict : 'unknown';
}

/** AllowUsers, DenyUsers, AllowGroups and DenyGroups. */
function listVerdict(settings: readonly SshdSetting[], { name, groups }: LocalUser): Verdict {
  const verdicts = ['allowusers', 'denyusers', 'allowgroups', 'denygroups'].map((list): Verdict => {
    const lines = settings.filter(({ keyword }) => keyword === list);
    if (lines.length === 0) return 'yes';
    if (lines.some(({ scope }) => scope !== 'global')) return 'unknown';
    const patterns = lines.flatMap(({ values }) => values);
    const names = list.endsWith('users') ? [name] : groups;
    const isListed = matchesList(names, patterns.filter((each) => !each.includes('@')).join());
    if (!isListed && matchesList(names, patterns.map((each) => each.split('@', 1)).join()))
      return 'unknown';
    return isListed === list.startsWith('allow') ? 'yes' : 'no';
  });
  return allOf(...verdicts);
}
