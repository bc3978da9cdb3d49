import { type Host, HostFileError } from '@/agent/collectors/host';
import { clipped } from '@/common/base/text';
import {
  ACCOUNT_LIMITS,
  type AccessGap,
  type AccountInventory,
  type HostAccount,
  type Verdict,
} from '@/common/fleet/host-account';
import { perHost } from '../per-host';
import { TrackedFiles } from '../privileges/tracked-files';
import { type KeyFile, KeyFiles } from './key-files';
import { hasLoginShell, type LocalUser, localUsers } from './local-users';
import { allOf, readSshdRules, type SshPolicy } from './ssh-policy';
import { readSudoRights, type UserSudo } from './sudo-rights';

/** Finds expired accounts, and the first key file of an account without a login shell. */
const RESCAN_MS = 600_000;

const cache = perHost<{ last?: { files: TrackedFiles; readMs: number; found: AccountInventory } }>(
  () => ({}),
);

/** Returns the same object until a source file changes or a rescan is due. */
export async function accountInventory(host: Host): Promise<AccountInventory> {
  const state = cache(host);
  const { last } = state;
  const isFresh = last !== undefined && host.nowMs() - last.readMs < RESCAN_MS;
  if (isFresh && (host.changedMs === undefined || last.files.isCurrent)) return last.found;
  const files = new TrackedFiles(host);
  const found = await readAccounts(host, files).catch((error: unknown): AccountInventory => {
    if (error instanceof HostFileError) return { accounts: [], gaps: ['unreadable'] };
    throw error;
  });
  state.last = { files, readMs: host.nowMs(), found };
  return found;
}

async function readAccounts(host: Host, files: TrackedFiles): Promise<AccountInventory> {
  const sshd = await readSshdRules(files);
  const sudoOf = readSudoRights(files, host.hostname);
  const keyFiles = new KeyFiles(host);
  const all = localUsers(files, host.wallMs()).map((user) => {
    const policy = sshd.policyOf(user);
    const read = policy.keyFiles.map((path) => keyFiles.read(path));
    for (const { path, keys } of read)
      if (path !== undefined && (hasLoginShell(user) || keys.length > 0)) files.track(path);
    return accountOf(user, policy, read, sudoOf(user));
  });
  const relevant = all.filter(hasAccess);
  const accounts = relevant
    .filter(({ name }) => name.length <= ACCOUNT_LIMITS.name && /^[^\s*\p{Cc}]+$/u.test(name))
    .slice(0, ACCOUNT_LIMITS.accounts);
  const gaps = new Set([...directoryGaps(files), ...all.flatMap((account) => account.gaps)]);
  if (accounts.length < relevant.length) gaps.add('too-many');
  if (!sshd.isComplete) gaps.add('unreadable');
  return { accounts, gaps: [...gaps] };
}

function hasAccess(account: HostAccount): boolean {
  const { uid, password, keys, sudo } = account;
  const hasPassword = password === 'set' || password === 'empty';
  return uid === 0 || hasLoginShell(account) || hasPassword || keys.length + sudo.length > 0;
}

const PASSWORD_WORKS: Readonly<Record<HostAccount['password'], Verdict>> = {
  set: 'yes',
  locked: 'no',
  empty: 'unknown',
  unknown: 'unknown',
};

function accountOf(
  user: LocalUser,
  policy: SshPolicy,
  files: readonly KeyFile[],
  { sudo, admin }: UserSudo,
): HostAccount {
  const { name, uid, shell, groups, password, isExpired } = user;
  const keys = files.flatMap((file) => file.keys);
  const gaps = new Set([...policy.gaps, ...files.flatMap(({ gap }) => gap ?? [])]);
  const limits = ACCOUNT_LIMITS;
  if (keys.length > limits.keys || sudo.length > limits.sudo || groups.length > limits.groups)
    gaps.add('too-many');
  const isOpen = hasLoginShell(user) && !isExpired ? 'yes' : 'no';
  const otherwise = keys.length + gaps.size > 0 ? 'unknown' : 'no';
  const hasKey = keys.some(({ isRestricted }) => !isRestricted) ? 'yes' : otherwise;
  return {
    ...{ name, uid, shell: clipped(shell, 120), password, isExpired, admin },
    groups: groups.slice(0, limits.groups).map((group) => clipped(group, 60)),
    keys: keys.slice(0, limits.keys),
    sudo: sudo.slice(0, limits.sudo),
    keyLogin: allOf(isOpen, policy.allowsKeys, hasKey),
    passwordLogin: allOf(isOpen, policy.allowsPassword, PASSWORD_WORKS[password]),
    gaps: [...gaps],
  };
}

/** Sources of users and sudo rules other than files; see nsswitch.conf(5). */
function directoryGaps(files: TrackedFiles): AccessGap[] {
  const text = files.text('/etc/nsswitch.conf').replace(/#.*|\[.*?\]/g, '');
  const isRemote = (databases: string): boolean =>
    [...text.matchAll(new RegExp(`^\\s*(?:${databases})\\s*:(.*)`, 'gm'))]
      .flatMap(([, sources = '']) => sources.match(/\S+/g) ?? [])
      .some((source) => !['files', 'compat', 'systemd'].includes(source));
  const hasDirectory = isRemote('passwd|group') || /^\+/m.test(files.text('/etc/passwd'));
  return [
    ...(hasDirectory ? (['directory'] as const) : []),
    ...(isRemote('sudoers') ? (['sudo-directory'] as const) : []),
  ];
}
