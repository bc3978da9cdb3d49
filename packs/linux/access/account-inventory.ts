import { type Host, HostFileError } from '@/agent/collectors/host';
import { grouped } from '@/common/base/grouped';
import { clipped } from '@/common/base/text';
import {
  ACCOUNT_LIMITS,
  type AccountInventory,
  type GapCause,
  type HostAccount,
} from '@/common/fleet/host-account';
import { LocalPaths } from '../mounts/local-paths';
import { perHost } from '../per-host';
import { TrackedFiles } from '../privileges/tracked-files';
import { isUnknown, verdictOf } from './finding';
import { type LocalUser, localUsers } from './local-users';
import { hasLoginShell } from './login-shell';
import { readNameServices } from './name-services';
import { Pam } from './pam';
import { readSshLogins, type SshLogin } from './ssh-logins';
import { readSudoRights, type UserSudo } from './sudo-rights';

/**
 * Finds expired accounts and the first key file of an account without a login shell, and asks again
 * if sshd or sudo gave no answer.
 */
const RESCAN_MS = 600_000;
/** So that one kind of gap does not displace the others. */
const CAUSES_PER_GAP = 3;

interface Scan {
  readonly found: AccountInventory;
  /** The next call continues it. */
  readonly isPartial: boolean;
}

const cache = perHost<{ last?: Scan & { files: TrackedFiles; readMs: number } }>(() => ({}));

/** Returns the same object until a source file changes or a rescan is due. */
export async function accountInventory(host: Host, signal: AbortSignal): Promise<AccountInventory> {
  const state = cache(host);
  const { last } = state;
  const isFresh = last !== undefined && !last.isPartial && host.nowMs() - last.readMs < RESCAN_MS;
  if (isFresh && (host.changedMs === undefined || last.files.isCurrent)) return last.found;
  const files = new TrackedFiles(host);
  const { found, isPartial } = await scan(host, files, signal).catch((error: unknown): Scan => {
    if (!(error instanceof HostFileError)) throw error;
    return {
      found: inventoryOf([], [{ gap: 'unreadable', text: error.message }]),
      isPartial: false,
    };
  });
  state.last = { files, readMs: host.nowMs(), found, isPartial: isPartial || signal.aborted };
  return found;
}

async function scan(host: Host, files: TrackedFiles, signal: AbortSignal): Promise<Scan> {
  const users = localUsers(files, host.wallMs());
  const services = readNameServices(files);
  const pam = new Pam(files, services.hasSssd);
  const sources = { host, files, paths: new LocalPaths(host), users, services, pam, signal };
  const [ssh, sudo] = [await readSshLogins(sources), await readSudoRights(sources)];
  const gaps = [...ssh.gaps, ...sudo.gaps];
  if (services.accounts) gaps.unshift({ gap: 'directory', text: services.accounts.cause });
  const accounts: HostAccount[] = [];
  for (const user of users) {
    const login = await ssh.of(user);
    const account = accountOf(user, login, sudo.of(user));
    gaps.push(...login.gaps);
    if (!hasAccess(account)) continue;
    const isListed = accounts.length < ACCOUNT_LIMITS.accounts && isReportable(user.name);
    if (isListed) accounts.push(account);
    if (!isListed || account.gaps.includes('too-many'))
      gaps.push({ gap: 'too-many', text: `${user.source}: the account is not fully listed` });
  }
  return { found: inventoryOf(accounts, gaps), isPartial: ssh.isPartial || sudo.isPartial };
}

function inventoryOf(accounts: readonly HostAccount[], all: readonly GapCause[]): AccountInventory {
  const byGap = grouped(all, ({ gap }) => gap);
  const causes = [...byGap].flatMap(([gap, own]) =>
    [...new Set(own.map(({ text }) => text))]
      .slice(0, gap === 'too-many' ? 1 : CAUSES_PER_GAP)
      .map((text) => ({ gap, text: causeText(text) })),
  );
  return { accounts, gaps: [...byGap.keys()], causes };
}

function isReportable(name: string): boolean {
  return name.length <= ACCOUNT_LIMITS.name && /^[^\s*\p{Cc}]+$/u.test(name);
}

function hasAccess(account: HostAccount): boolean {
  const { uid, password, keys, sudo, keyLogin, passwordLogin } = account;
  const hasPassword = password === 'set' || password === 'empty';
  const mayLogIn = hasLoginShell(account) || keyLogin !== 'no' || passwordLogin !== 'no';
  return uid === 0 || mayLogIn || hasPassword || keys.length + sudo.length > 0;
}

function accountOf(user: LocalUser, login: SshLogin, { sudo, admin }: UserSudo): HostAccount {
  const { name, uid, shell, groups, password, isExpired } = user;
  const { keys, keyLogin, passwordLogin } = login;
  const gaps = new Set(login.gaps.map(({ gap }) => gap));
  const limits = ACCOUNT_LIMITS;
  if (keys.length > limits.keys || sudo.length > limits.sudo || groups.length > limits.groups)
    gaps.add('too-many');
  const causes = Object.entries({ keyLogin, passwordLogin, admin }).flatMap(([field, finding]) =>
    isUnknown(finding) ? [[field, causeText(finding.cause)]] : [],
  );
  return {
    ...{ name, uid, shell: clipped(shell, 120), password, isExpired },
    groups: groups.slice(0, limits.groups).map((group) => clipped(group, 60)),
    keys: keys.slice(0, limits.keys),
    sudo: sudo.slice(0, limits.sudo),
    keyLogin: verdictOf(keyLogin),
    passwordLogin: verdictOf(passwordLogin),
    admin: verdictOf(admin),
    gaps: [...gaps],
    ...(causes.length > 0 && { causes: Object.fromEntries(causes) }),
  };
}

function causeText(text: string): string {
  return clipped(text.replace(/\p{Cc}/gu, ' '), ACCOUNT_LIMITS.cause);
}
