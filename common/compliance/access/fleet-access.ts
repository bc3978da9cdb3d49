import type { AccessGap, HostAccount } from '@/common/fleet/host-account';

export interface AccessNode {
  readonly id: string;
  readonly name: string;
  /** Whether it reported in the last 15 minutes. If not, its accounts are the last known ones. */
  readonly isReporting: boolean;
  /** `not-reported`: its agent is too old, is not root, or does not run on Linux. */
  readonly gaps: readonly (AccessGap | 'not-reported')[];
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

export const GAP_TEXTS: Readonly<Record<AccessNode['gaps'][number], string>> = {
  'not-reported':
    'Accounts are not reported. This needs a current agent that runs as root on Linux.',
  directory: 'Users and groups can also come from a directory such as LDAP.',
  'sudo-directory': 'Sudo rules can also come from a directory such as LDAP.',
  'keys-command': 'sshd also accepts keys from an AuthorizedKeysCommand.',
  certificates: 'sshd also accepts certificates (TrustedUserCAKeys).',
  'network-home': 'Key files on network file systems are not read.',
  unreadable: 'An account, sudoers, sshd or key file could not be read.',
  'too-many':
    'A limit was reached: 1,000 accounts, or 200 keys, 100 groups or 50 sudo commands for one.',
};
