import type { Cell } from '@/common/base/csv';
import { grouped } from '@/common/base/grouped';
import {
  type AccessNode,
  type FleetAccess,
  gapTexts,
} from '@/common/compliance/access/fleet-access';
import type { AccountKey, HostAccount } from '@/common/fleet/host-account';

/** One account on one node. */
export interface Login {
  readonly node: AccessNode;
  readonly account: HostAccount;
}

export function loginsOf({ nodes, accounts }: FleetAccess): Login[] {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  return accounts.flatMap(({ account, nodeIds }) =>
    nodeIds.flatMap((id) => {
      const node = byId.get(id);
      return node === undefined ? [] : [{ node, account }];
    }),
  );
}

/** Matches account, group and node names, and the comments and fingerprints of keys. */
export function filterLogins(logins: readonly Login[], query: string): Login[] {
  const words = query.toLowerCase().split(/\s+/);
  return logins.filter(({ node, account: { name, groups, keys } }) => {
    const keyTexts = keys.flatMap(({ comment, fingerprint }) => [comment, fingerprint]);
    const text = [node.name, name, ...groups, ...keyTexts].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  });
}

/** The nodes on which an account has the same access. */
export interface AccountVariant {
  readonly account: HostAccount;
  readonly nodes: readonly string[];
}

export function accountRows(
  logins: readonly Login[],
): { name: string; variants: AccountVariant[] }[] {
  const accessOf = ({ account }: Login): string =>
    [
      loginText(account),
      sudoText(account),
      ...causeTexts(account),
      ...account.keys.map((key) => key.fingerprint).sort(),
    ].join('\n');
  return [...grouped(logins, ({ account }) => account.name)].map(([name, own]) => ({
    name,
    variants: [...grouped(own, accessOf).values()].flatMap((same) =>
      same.slice(0, 1).map(({ account }) => ({ account, nodes: nodeNames(same) })),
    ),
  }));
}

export interface KeyRow extends Pick<AccountKey, 'fingerprint' | 'type'> {
  readonly comments: readonly string[];
  readonly uses: readonly { readonly account: string; readonly nodes: readonly string[] }[];
}

export function keyRows(logins: readonly Login[]): KeyRow[] {
  const all = logins.flatMap((login) => login.account.keys.map((key) => ({ ...login, key })));
  return [...grouped(all, ({ key }) => key.fingerprint)]
    .map(([fingerprint, own]) => ({
      fingerprint,
      type: own[0]?.key.type ?? '',
      comments: [...new Set(own.map(({ key }) => key.comment))].filter(Boolean),
      uses: Array.from(
        grouped(own, ({ account }) => account.name),
        ([account, same]) => ({ account, nodes: nodeNames(same) }),
      ),
    }))
    .sort((one, other) => one.comments.join().localeCompare(other.comments.join()));
}

function nodeNames(logins: readonly Login[]): string[] {
  return [...new Set(logins.map(({ node }) => node))].map(({ name }) => name).sort();
}

/** How it can open a shell over SSH. */
export function loginText({ isExpired, keyLogin, passwordLogin }: HostAccount): string {
  const ways = Object.entries({ Key: keyLogin, Password: passwordLogin })
    .filter(([, verdict]) => verdict !== 'no')
    .map(([way, verdict]) => (verdict === 'yes' ? way : `${way}: unknown`));
  return ways.join(', ') || (isExpired ? 'No: account expired' : 'No');
}

/** Why its logins are unknown. */
export function loginCauses({ causes }: HostAccount): string[] {
  return [...new Set([causes?.keyLogin ?? [], causes?.passwordLogin ?? []].flat())];
}

function causeTexts(account: HostAccount): string[] {
  return [...new Set([...loginCauses(account), account.causes?.admin ?? []].flat())];
}

export function sudoText({ uid, sudo, admin }: HostAccount): string {
  if (uid === 0) return 'Root (UID 0)';
  const rights = sudo.map(({ command, runAs, needsPassword }) => {
    const what = command.replace(/^(!?)ALL$/, '$1any command');
    if (what.startsWith('!')) return `not ${what.slice(1)} as ${runAs}`;
    return `${what} as ${runAs === 'ALL' ? 'any user' : runAs}${needsPassword ? '' : ', no password'}`;
  });
  const listed = rights.filter((text, at) => rights.lastIndexOf(text) === at).join('; ');
  if (admin !== 'unknown') return listed || 'None';
  return listed === '' ? 'Unknown' : `${listed}; root access: unknown`;
}

/** What is not known about a node. */
export function unknownTexts(node: AccessNode): string[] {
  const stale = 'No report for 15 minutes. The last known accounts are shown.';
  return [...(node.isReporting ? [] : [stale]), ...gapTexts(node)];
}

/** A row for each account on each node, and one for each node without known accounts. */
export function accessCsvRows(access: FleetAccess): Cell[][] {
  const byNode = grouped(loginsOf(access), ({ node }) => node);
  const rows = access.nodes.flatMap((node): Cell[][] => {
    const start = [node.name, unknownTexts(node).join(' ')];
    const own = byNode
      .get(node)
      ?.map(({ account }) => [
        ...[...start, account.name, account.uid, account.shell, account.groups.join(' ')],
        ...[account.password, loginText(account), sudoText(account)],
        account.keys
          .map(({ fingerprint, comment }) => `${fingerprint} ${comment}`.trim())
          .join('\n'),
        causeTexts(account).join('\n'),
      ]);
    return own ?? [[...start, ...Array<string>(9).fill('')]];
  });
  return [
    [
      'node',
      'unknown',
      'account',
      'uid',
      'shell',
      'groups',
      'password',
      'ssh_login',
      'sudo',
      'keys',
      'account_unknown',
    ],
    ...rows,
  ];
}
