import { z } from 'zod';
import { grouped } from '@/common/base/grouped';
import { type HostAccount, keyFingerprint } from '@/common/fleet/host-account';
import type { RuleStatusName } from '../compliance-view';
import { type AccessNode, type FleetAccess, gapTexts } from './fleet-access';

/** The pack that holds one rule file for each removed account and key. */
export const REMOVAL_PACK = 'offboarding';

/** The default of UID_MIN in login.defs(5). */
const FIRST_USER_UID = 1_000;

const KEY_GAPS = ['keys-command', 'certificates', 'network-home'];

const accountName = z
  .string()
  .regex(/^[A-Za-z0-9_][A-Za-z0-9_.-]{0,31}\$?$/, 'expected an account name such as ada')
  .refine((name) => name !== 'root', 'root cannot be locked or deleted; revoke its keys instead');

/** Ends the access of an account, of keys, or both, on all Linux nodes. */
export const accessRemoval = z.strictObject({
  /** `lock` also expires the account, which stops key logins. */
  account: z.strictObject({ name: accountName, action: z.enum(['lock', 'delete']) }).optional(),
  /** Removed from every account. */
  fingerprints: z.array(keyFingerprint).max(200).default([]),
});

export type AccessRemoval = z.infer<typeof accessRemoval>;

export interface NamedNode {
  readonly id: string;
  readonly name: string;
}

export interface RemovalImpact {
  /** Nodes that have the account or one of the keys. */
  readonly affected: readonly NamedNode[];
  /** Affected nodes that lose an administrator, and have no other who can certainly log in. */
  readonly lockedOut: readonly NamedNode[];
  /** Nodes on which the account has a system UID, so that a service may depend on it. */
  readonly asService: readonly NamedNode[];
  /** Nodes that get the rules too, but whose accounts are not fully known. */
  readonly unknown: readonly NamedNode[];
}

/** A deployed removal and each node's result. */
export interface RemovalStatus {
  /** The rule file, such as `offboarding.lock-ada`. */
  readonly rules: string;
  readonly summary: string;
  readonly nodes: readonly RemovalNode[];
}

export interface RemovalNode extends NamedNode {
  /** `pending` until the node has run the rule. */
  readonly status: RuleStatusName;
  /** The differences and the reason, as the node reported them. */
  readonly evidence: string;
  /** Whether the node may have other sources of access than the local files that the rule changes. */
  readonly hasOtherSources: boolean;
  /** Those sources, with the files and lines that were not understood. */
  readonly otherSources: readonly string[];
}

export function isConfirmed({ status }: Pick<RemovalNode, 'status'>): boolean {
  return status === 'compliant' || status === 'fixed';
}

/** What is removed, by name. */
export interface Removed {
  readonly accounts: readonly string[];
  readonly fingerprints: readonly string[];
}

/** @param earlier the deployed removals, which a node may not have applied yet */
export function removalImpact(
  { nodes, accounts }: FleetAccess,
  removed: Removed,
  earlier: Removed,
): RemovalImpact {
  const all: Removed = {
    accounts: [...removed.accounts, ...earlier.accounts],
    fingerprints: [...removed.fingerprints, ...earlier.fingerprints],
  };
  const byNode = grouped(
    accounts.flatMap(({ account, nodeIds }) => nodeIds.map((nodeId) => ({ nodeId, account }))),
    ({ nodeId }) => nodeId,
  );
  const has = ({ id }: AccessNode, test: (account: HostAccount) => boolean): boolean =>
    byNode.get(id)?.some(({ account }) => test(account)) === true;
  const named = (found: readonly AccessNode[]) => found.map(({ id, name }) => ({ id, name }));
  const losesAdmin = (account: HostAccount): boolean =>
    account.admin !== 'no' &&
    !(account.isExpired && !mayLogIn(account)) &&
    isTouched(account, removed);
  return {
    affected: named(nodes.filter((node) => has(node, (each) => isTouched(each, removed)))),
    lockedOut: named(
      nodes.filter((node) => has(node, losesAdmin) && !has(node, (each) => staysAdmin(each, all))),
    ),
    asService: named(
      nodes.filter((node) =>
        has(node, ({ name, uid }) => uid < FIRST_USER_UID && removed.accounts.includes(name)),
      ),
    ),
    unknown: named(nodes.filter(({ gaps, isReporting }) => gaps.length > 0 || !isReporting)),
  };
}

/**
 * Why a node may still grant access after its rule has confirmed a removal.
 * @param accounts the node's accounts; those that the removal does not concern may be omitted
 */
export function otherSourcesOf(
  { gaps, causes }: AccessNode,
  accounts: readonly HostAccount[],
  removed: Removed,
): string[] {
  const isOfKeys = removed.fingerprints.length > 0;
  // The rule reads the keys of unlisted accounts too, and a locked account is denied any key.
  const irrelevant = ['sudo-directory', ...(isOfKeys ? ['too-many'] : KEY_GAPS)];
  const remaining = accounts.flatMap((account) => {
    const { name, keys, causes: why } = account;
    if (keys.some(({ fingerprint }) => removed.fingerprints.includes(fingerprint)))
      return `The last inventory still lists the key for ${name}.`;
    if (!removed.accounts.includes(name) || !mayLogIn(account)) return [];
    const cause = why?.keyLogin ?? why?.passwordLogin;
    return `In the last inventory, ${name} may still log in${cause ? ` (${cause})` : ''}.`;
  });
  return [
    ...gapTexts({ gaps: gaps.filter((gap) => !irrelevant.includes(gap)), causes }),
    ...remaining,
  ];
}

export function mayLogIn({ keyLogin, passwordLogin }: HostAccount): boolean {
  return keyLogin !== 'no' || passwordLogin !== 'no';
}

function isTouched({ name, keys }: HostAccount, { accounts, fingerprints }: Removed): boolean {
  return accounts.includes(name) || keys.some((key) => fingerprints.includes(key.fingerprint));
}

/** Whether it is an administrator who can certainly log in after a removal. */
export function staysAdmin(account: HostAccount, { accounts, fingerprints }: Removed): boolean {
  if (account.admin !== 'yes' || accounts.includes(account.name)) return false;
  const keepsKey = account.keys.some(
    ({ fingerprint, isRestricted, isUsable = !isRestricted }) =>
      isUsable && !fingerprints.includes(fingerprint),
  );
  return account.passwordLogin === 'yes' || (account.keyLogin === 'yes' && keepsKey);
}
