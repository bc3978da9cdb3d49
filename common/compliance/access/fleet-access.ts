import type { AccessGap, GapCause, HostAccount } from '@/common/fleet/host-account';

export interface AccessNode {
  readonly id: string;
  readonly name: string;
  /** Whether it reported in the last 15 minutes. If not, its accounts are the last known ones. */
  readonly isReporting: boolean;
  /** `not-reported`: its agent is too old, is not root, or does not run on Linux. */
  readonly gaps: readonly (AccessGap | 'not-reported')[];
  /** The files and lines behind the gaps; the first three of each. */
  readonly causes: readonly GapCause[];
}

/** An account, and the nodes on which it is exactly like this. */
export interface SharedAccount {
  readonly account: HostAccount;
  readonly nodeIds: readonly string[];
}

/** Who can log in where. */
export interface FleetAccess {
  readonly nodes: readonly AccessNode[];
  readonly accounts: readonly SharedAccount[];
}

const GAP_TEXTS: Readonly<Record<AccessNode['gaps'][number], string>> = {
  'not-reported':
    'Accounts are not reported. This needs a current agent that runs as root on Linux.',
  directory: 'Users, groups or logins can also come from a directory such as LDAP or Kerberos.',
  'sudo-directory': 'Sudo rules can come from a directory such as LDAP, or could not be evaluated.',
  'keys-command': 'sshd also accepts keys from an AuthorizedKeysCommand.',
  certificates: 'sshd also accepts certificates.',
  'network-home': 'Key files on network file systems are not read.',
  unreadable: 'The account, sshd or key files could not be fully evaluated.',
  'too-many':
    'A limit was reached: 1,000 accounts, or 200 keys, 100 groups or 50 sudo commands for one.',
};

/** What is not known about a node, with its causes. */
export function gapTexts({ gaps, causes }: Pick<AccessNode, 'gaps' | 'causes'>): string[] {
  return gaps.flatMap((gap) => {
    const own = causes.filter((cause) => cause.gap === gap);
    if (own.length === 0) return GAP_TEXTS[gap];
    return own.map(({ text }) => `${GAP_TEXTS[gap].slice(0, -1)} (${text}).`);
  });
}
