import type { AccessGap, GapCause } from '@/common/fleet/host-account';
import type { AccessSources } from './access-sources';
import { allOf, anyOf, certain, type Finding, isUnknown, not, unknown } from './finding';
import type { LocalUser } from './local-users';
import { hasLoginShell, runsCommands } from './login-shell';
import { nologinFile } from './pam-modules';
import { matchesPattern } from './sshd-patterns';
import type { SshdSettings } from './sshd-settings';

/** Whether one sshd gives an account a shell. */
export interface SshPolicy {
  /** For a key that it accepts. */
  readonly allowsKeys: Finding;
  readonly allowsPassword: Finding;
  /** Ways to log in that need neither a listed key nor the local password. */
  readonly otherSources: readonly GapCause[];
}

const UNSET = /^(?:none|no)?$/i;
const YES = /^yes$/;
/** systemd installs this command. It finds keys only in user records, which are a gap themselves. */
const USERDB_COMMAND = /^(?:none|\/usr\/bin\/userdbctl ssh-authorized-keys %u)?$/i;

export function sshPolicy(sources: AccessSources, user: LocalUser, sshd: SshdSettings): SshPolicy {
  const asRoot = (accepted: RegExp): Finding =>
    user.uid === 0 ? sshd.is('permitrootlogin', accepted) : 'yes';
  const admitted = allOf([
    opensShell(sources, user, sshd),
    listsAllow(user, sshd),
    withPam(sshd, {
      enabled: (service) =>
        allOf([
          sources.pam.admits(user, service, 'account'),
          sources.pam.admits(user, service, 'session'),
        ]),
      disabled: () => withoutPam(sources, user, sshd),
    }),
    sshd.is('refuseconnection', UNSET),
    not(sshd.is('maxsessions', /^0$/)),
    unless(sshd.is('maxauthtries', /^0$/), sshd.doubt('maxauthtries', 'no attempt is allowed')),
  ]);
  const forced = sshd.doubt('permitrootlogin', 'only forced commands are allowed');
  return {
    allowsKeys: allOf([
      admitted,
      sshd.is('pubkeyauthentication', YES),
      suffices('publickey', sshd),
      asRoot(/^(?:yes|\w+-password|forced-commands-only)$/),
      unless(not(asRoot(/^(?!forced)/)), forced),
    ]),
    allowsPassword: allOf([admitted, asRoot(YES), acceptsPassword(sources, user, sshd)]),
    otherSources: otherSources(sources, sshd),
  };
}

/** `yes`, or the result of an obstacle that is or may be present. */
function unless(obstacle: Finding, result: Finding): Finding {
  if (obstacle === 'no') return 'yes';
  return isUnknown(obstacle) ? obstacle : result;
}

function opensShell({ files, paths }: AccessSources, user: LocalUser, sshd: SshdSettings): Finding {
  const isPlain = sshd.is('chrootdirectory', UNSET);
  const command = sshd.doubt('forcecommand', 'the ForceCommand may start a shell');
  const shell = runsCommands(files, paths, user);
  // In a chroot, the same path is another file.
  const jailed = hasLoginShell(user)
    ? sshd.doubt('chrootdirectory', 'a ChrootDirectory is not evaluated')
    : shell;
  const hasChroot = isPlain !== 'yes' && sshd.writtenOf('chrootdirectory').length > 0;
  return allOf([
    hasChroot ? jailed : shell,
    not(sshd.is('forcecommand', /^internal-sftp(?: |$)/)),
    unless(not(sshd.is('forcecommand', /^none$/i)), command),
  ]);
}

interface PamBranches {
  enabled(service: string): Finding;
  disabled(): Finding;
}

function withPam(sshd: SshdSettings, { enabled, disabled }: PamBranches): Finding {
  const usesPam = sshd.is('usepam', YES);
  if (usesPam !== 'yes') return isUnknown(usesPam) ? usesPam : disabled();
  const service = sshd.valuesOf('pamservicename');
  return 'cause' in service ? service : enabled(service[0] ?? 'sshd');
}

function withoutPam({ files }: AccessSources, user: LocalUser, sshd: SshdSettings): Finding {
  const blocked = user.uid === 0 ? undefined : nologinFile(files, ['/etc/nologin']);
  // sshd then tries an empty password first, and demands a change even after a key login.
  const mustChange = allOf([sshd.is('permitemptypasswords', YES), not(user.isPasswordCurrent)]);
  return allOf([
    certain(!user.isMarkedLocked),
    user.isActive,
    blocked ?? 'yes',
    unless(mustChange, unknown(user.source, 'the password has expired')),
  ]);
}

function acceptsPassword({ pam }: AccessSources, user: LocalUser, sshd: SshdSettings): Finding {
  const byPassword = allOf([sshd.is('passwordauthentication', YES), suffices('password', sshd)]);
  const byPrompt = allOf([
    sshd.is('kbdinteractiveauthentication', YES),
    suffices('keyboard-interactive', sshd),
  ]);
  const aged = unknown(user.source, 'the password has expired');
  const local = withPam(sshd, {
    enabled: (service) => allOf([anyOf([byPassword, byPrompt]), pam.admits(user, service, 'auth')]),
    disabled: () =>
      allOf([byPassword, user.hasPassword, unless(not(user.isPasswordCurrent), aged)]),
  });
  const kerberos = sshd.doubt('kerberosauthentication', 'Kerberos verifies passwords');
  if (
    sshd.is('kerberosauthentication', UNSET) !== 'yes' &&
    sshd.writtenOf('kerberosauthentication').length > 0
  )
    return allOf([anyOf([byPassword, byPrompt]), kerberos]);
  // A stack that admits an account without a password does not prove that sshd does.
  return local === 'yes' && user.hasPassword !== 'yes'
    ? unknown(user.source, 'PAM needs no password')
    : local;
}

/** Whether AuthenticationMethods accepts this method alone. */
function suffices(method: string, sshd: SshdSettings): Finding {
  const values = sshd.valuesOf('authenticationmethods');
  if ('cause' in values) return values;
  const lists = values.join(' ').replaceAll(':pam', '').split(' ');
  if (lists.some((list) => [method, 'any', ''].includes(list))) return 'yes';
  if (!lists.some((list) => list.includes(method) || list.includes('none'))) return 'no';
  return sshd.doubt('authenticationmethods', 'further methods are required');
}

/** AllowUsers, DenyUsers, AllowGroups and DenyGroups. */
function listsAllow({ name, groups }: LocalUser, sshd: SshdSettings): Finding {
  const hasUser = (keyword: string, pattern: string): Finding => {
    const [, user = pattern, host = '*'] = /^(.*)@(.*)$/.exec(pattern) ?? [];
    if (!matchesPattern(name, user)) return 'no';
    return host === '*' ? 'yes' : sshd.doubt(keyword, `${pattern} depends on the client's address`);
  };
  const hasGroup = (_keyword: string, pattern: string): Finding =>
    certain(groups.some((group) => matchesPattern(group, pattern)));
  return allOf(
    ['allowusers', 'denyusers', 'allowgroups', 'denygroups'].map((keyword) => {
      const patterns = sshd.valuesOf(keyword);
      if ('cause' in patterns) return patterns;
      if (patterns.length === 0) return 'yes';
      const has = keyword.endsWith('users') ? hasUser : hasGroup;
      const isListed = anyOf(patterns.map((pattern) => has(keyword, pattern)));
      return keyword.startsWith('allow') ? isListed : not(isListed);
    }),
  );
}

function otherSources({ files }: AccessSources, sshd: SshdSettings): GapCause[] {
  const ifSet = (gap: AccessGap, name: string, unset = UNSET): GapCause[] => {
    const keyword = name.toLowerCase();
    const isUnset = sshd.is(keyword, unset);
    const isSet = isUnknown(isUnset)
      ? sshd.writtenOf(keyword).some((value) => !unset.test(value))
      : isUnset === 'no';
    return isSet ? [{ gap, text: sshd.doubt(keyword, `${name} is set`).cause }] : [];
  };
  // RHEL enables GSSAPI, which accepts nobody without the host's Kerberos key.
  const hasKeytab = files.permissions('/etc/krb5.keytab') !== undefined;
  return [
    ...ifSet('keys-command', 'AuthorizedKeysCommand', USERDB_COMMAND),
    ...ifSet('certificates', 'TrustedUserCAKeys'),
    ...[
      ...['HostbasedAuthentication', 'KerberosAuthentication'],
      ...(hasKeytab ? ['GSSAPIAuthentication', 'GSSAPIKeyExchange'] : []),
    ].flatMap((name) => ifSet('directory', name)),
  ];
}
