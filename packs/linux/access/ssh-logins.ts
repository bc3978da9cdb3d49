import { fingerprintOf } from '@/agent/collectors/service/authorized-key';
import { processesOf } from '@/agent/collectors/service/running-programs';
import { grouped } from '@/common/base/grouped';
import { clipped } from '@/common/base/text';
import type { AccountKey, GapCause } from '@/common/fleet/host-account';
import type { AccessSources } from './access-sources';
import { allOf, anyOf, type Finding, type Unknown, unknown } from './finding';
import { KeyAcceptance, limitingOption } from './key-acceptance';
import { isKeyFileRead } from './key-file-modes';
import { type KeyLine, readKeyFiles } from './key-files';
import type { LocalUser } from './local-users';
import { hasLoginShell } from './login-shell';
import { sshPolicy } from './ssh-policy';
import { askSshdServers } from './sshd-answers';
import { type SshdSettings, serverSettings } from './sshd-settings';

/** How an account can open a shell over SSH. */
export interface SshLogin {
  readonly keys: readonly AccountKey[];
  readonly keyLogin: Finding;
  readonly passwordLogin: Finding;
  readonly gaps: readonly GapCause[];
}

export interface SshLogins {
  of(user: LocalUser): Promise<SshLogin>;
  /** Those that concern no single account. */
  readonly gaps: readonly GapCause[];
  /** Whether sshd has yet to be asked about some accounts. */
  readonly isPartial: boolean;
}

/** Combines all listeners: an account can log in if any of them admits it. */
export async function readSshLogins(sources: AccessSources): Promise<SshLogins> {
  const { host, services, users } = sources;
  const { servers, isPartial } = await askSshdServers(sources);
  const read = servers.map(({ server, answerOf }) => ({
    answerOf,
    ...serverSettings(sources, server),
  }));
  const acceptance = new KeyAcceptance(sources);
  const failure = read
    .flatMap(({ answerOf }) => users.map(answerOf))
    .find(({ is }) => is === 'rejected' || is === 'unavailable');
  const others =
    processesOf(host, ['dropbear']).length > 0
      ? [unknown('dropbear', 'this SSH server is not evaluated')]
      : [];
  const doubts = [
    ...(failure !== undefined && failure.is !== 'settings' ? [{ cause: failure.reason }] : []),
    ...read.flatMap(({ doubt }) => doubt ?? []),
    ...others,
  ];
  return {
    isPartial,
    gaps: doubts.map(({ cause }) => ({ gap: 'unreadable', text: cause })),
    async of(user) {
      const logins: SshLogin[] = [];
      for (const { of, answerOf, doubt } of read) {
        const login = await loginOf({ sources, acceptance }, user, of(user, answerOf(user)));
        logins.push(doubted(login, user, doubt ?? services.accounts ?? user.doubt));
      }
      const possible = hasLoginShell(user) ? others : [];
      return {
        keys: distinct(logins.flatMap(({ keys }) => keys)),
        keyLogin: anyOf([...logins.map(({ keyLogin }) => keyLogin), ...possible]),
        passwordLogin: anyOf([...logins.map(({ passwordLogin }) => passwordLogin), ...possible]),
        gaps: logins.flatMap(({ gaps }) => gaps),
      };
    },
  };
}

async function loginOf(
  { sources, acceptance }: { readonly sources: AccessSources; readonly acceptance: KeyAcceptance },
  user: LocalUser,
  sshd: SshdSettings,
): Promise<SshLogin> {
  const { allowsKeys, allowsPassword, otherSources } = sshPolicy(sources, user, sshd);
  const { found, gaps: fileGaps } = await readKeyFiles(sources, user, sshd.keyFiles);
  const isSettled = sshd.is('authorizedkeysfile', /^/);
  const lines = found.flatMap((file) => {
    const isRead = allOf([isSettled, isKeyFileRead(sources, user, file, sshd)]);
    return file.keys.map((key) => ({
      key,
      works: allOf([allowsKeys, isRead, acceptance.of(key, sshd)]),
    }));
  });
  // The first line that accepts a key decides its options.
  const keys = [...grouped(lines, ({ key }) => fingerprintOf(key.blob)).values()].flatMap(
    (same) => same.find(({ works }) => works !== 'no') ?? same.slice(0, 1),
  );
  const gaps = [...otherSources, ...fileGaps];
  const unlisted = gaps
    .filter(({ gap }) => gap !== 'directory')
    .map(({ text }) => ({ cause: text }));
  // Without an answer, sshd may use other key files than those that were read.
  const elsewhere = sshd.failure ?? 'no';
  return {
    keys: keys.map(({ key, works }) => accountKey(key, works)),
    keyLogin: allOf([
      allowsKeys,
      anyOf([...keys.map(({ works }) => works), ...unlisted, elsewhere]),
    ]),
    passwordLogin: allowsPassword,
    gaps,
  };
}

/** Only a shell that refuses every login is independent of the rest of the configuration. */
function doubted(login: SshLogin, user: LocalUser, doubt: Unknown | undefined): SshLogin {
  if (doubt === undefined || !hasLoginShell(user)) return login;
  const keys = login.keys.map((key) => ({ ...key, isUsable: false }));
  return { ...login, keys, keyLogin: doubt, passwordLogin: doubt };
}

function distinct(keys: readonly AccountKey[]): AccountKey[] {
  return [...grouped(keys, ({ fingerprint }) => fingerprint).values()].flatMap(
    (same) => same.find(({ isUsable }) => isUsable) ?? same.slice(0, 1),
  );
}

function accountKey(key: KeyLine, works: Finding): AccountKey {
  return {
    fingerprint: fingerprintOf(key.blob),
    type: clipped(key.type, 64),
    comment: clipped(key.comment.replace(/\p{Cc}/gu, ' '), 80),
    isRestricted: limitingOption(key) !== undefined,
    isUsable: works === 'yes',
  };
}
