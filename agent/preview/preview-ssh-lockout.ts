import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Collector } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { type Change, objectOf } from '@/agent/compliance/planning/change';
import type { Step } from '@/agent/compliance/planning/step';
import type { Pack } from '@/agent/packs/pack-tree';
import { mayLogIn, type Removed, staysAdmin } from '@/common/compliance/access/access-removal';
import type { HostAccount } from '@/common/fleet/host-account';
import type { SshLockout } from '@/common/packs/ssh-lockout';
import { plannedFiles, plannedHost } from './planned-host';

export interface SshLockoutDeps {
  readonly host: Host;
  /** The loaded packs, one of which can read the accounts. */
  readonly packs: readonly Pack[];
  readonly scratchDirectory: string;
}

const LOGIN_FILES = /^\/etc\/(?:ssh|pam\.d|security)\/|^\/etc\/nologin$|\/\.ssh(?:\/|$)/;
/** sudo can load plugins and run programs that its files name, so it never reads a draft. */
const SUDO_FILES = /^\/etc\/sudo/;
const SSH_SERVICE = /^service sshd?(?:\.service)?$/;
const TIMEOUT_MS = 20_000;
const NAMES_MAX = 5;
const NOTHING: Removed = { accounts: [], fingerprints: [] };

/**
 * Whether the planned changes of these steps take the SSH login from every administrator. The real
 * sshd evaluates the planned files.
 */
export async function previewSshLockout(
  steps: readonly Step[],
  deps: SshLockoutDeps,
): Promise<SshLockout | undefined> {
  if (deps.host.user.uid !== 0 || !mayLockOut(steps)) return undefined;
  const due = steps.filter(isDue);
  const read = await accountReader(deps.packs);
  if (read === undefined) return undefined;
  const before = await read(deps.host);
  const changes = due.flatMap(({ planned }) => planned);
  const removed: Removed = { ...NOTHING, accounts: due.flatMap(removedAccounts) };
  const after = changes.some(stopsSshd) ? [] : await readPlanned(changes, read, deps);
  const names = (accounts: readonly HostAccount[], test: (one: HostAccount) => boolean) =>
    accounts.filter(test).map(({ name }) => name);
  const isPossible = (one: HostAccount): boolean => one.admin !== 'no' && mayLogIn(one);
  const possible = names(after, (one) => isPossible(one) && !removed.accounts.includes(one.name));
  const certain = names(before, (one) => staysAdmin(one, NOTHING));
  if (after.some((one) => staysAdmin(one, removed))) return undefined;
  if (certain.length === 0 && possible.length > 0) return undefined;
  const lost = certain.length > 0 ? certain : names(before, isPossible);
  if (lost.length === 0) return undefined;
  const isCertain = possible.length === 0 && (after.length === 0 || !due.some(mayAddAdmin));
  return { administrators: lost.slice(0, NAMES_MAX), isCertain };
}

export function mayLockOut(steps: readonly Step[]): boolean {
  return steps.filter(isDue).some(affectsLogins);
}

function isDue({ isEnforced, planned }: Step): boolean {
  return isEnforced && planned.length > 0;
}

function affectsLogins(step: Step): boolean {
  return (
    step.removals.length > 0 ||
    step.rule.type.name === 'authorized-keys' ||
    step.planned.some((change) => stopsSshd(change) || LOGIN_FILES.test(objectOf(change)))
  );
}

function stopsSshd(change: Change): boolean {
  return change.is === 'command' && change.interrupts === true && SSH_SERVICE.test(change.object);
}

function removedAccounts({ removals }: Step): string[] {
  return removals.flatMap((removal) => (removal.is === 'revoked' ? [] : [removal.account]));
}

/** A preview cannot create an account or give it sudo rights to try them. */
function mayAddAdmin({ rule, planned, removals }: Step): boolean {
  const isAccount = rule.type.name === 'user' && removals.length === 0;
  return isAccount || planned.some((change) => SUDO_FILES.test(objectOf(change)));
}

type ReadAccounts = (host: Host) => Promise<readonly HostAccount[]>;

async function accountReader(packs: readonly Pack[]): Promise<ReadAccounts | undefined> {
  for (const file of packs.find(({ name }) => name === 'linux')?.collectors ?? []) {
    if (file.name !== 'privileges') continue;
    const { readAccounts } = (await file.load()).default as Collector;
    if (readAccounts !== undefined)
      return async (host) => (await readAccounts(host, AbortSignal.timeout(TIMEOUT_MS))).accounts;
  }
  return undefined;
}

async function readPlanned(
  changes: readonly Change[],
  read: ReadAccounts,
  { host, scratchDirectory }: SshLockoutDeps,
): Promise<readonly HostAccount[]> {
  const files = plannedFiles(changes.filter((change) => !SUDO_FILES.test(objectOf(change))));
  const stage = mkdtempSync(join(scratchDirectory, 'preview-'));
  try {
    return await read(plannedHost(host, files, stage));
  } finally {
    rmSync(stage, { recursive: true, force: true });
  }
}
