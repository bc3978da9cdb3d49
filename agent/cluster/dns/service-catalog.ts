import { parseSocketAddress } from '@/agent/config/socket-address';
import type { MemberMetadata, MemberView } from '@/common/fleet/member';

export interface CatalogNode {
  readonly member: MemberMetadata;
  /** IP addresses without ports. */
  readonly addresses: readonly string[];
  readonly gossipPort: number;
  /** Alive or only suspected. */
  readonly isUp: boolean;
  /** Up, and without critical checks unless checks are ignored. */
  readonly isHealthy: boolean;
  readonly passingRoles: readonly string[];
  /** Up, but the health of its roles is not known yet. */
  readonly isPending: boolean;
}

export interface CatalogOptions {
  readonly ignoreChecks: boolean;
  /** @returns undefined until the member's health has been fetched */
  isPassing(member: MemberMetadata, role: string): boolean | undefined;
}

/** The members that have not left, with their health: the data behind DNS and HTTP discovery. */
export function buildCatalog(
  members: readonly MemberView[],
  { ignoreChecks, isPassing }: CatalogOptions,
): CatalogNode[] {
  return members
    .filter(({ state }) => state !== 'left')
    .map(({ metadata: member, state }) => {
      const sockets = member.addresses.flatMap((address) => parseSocketAddress(address) ?? []);
      const isUp = state !== 'dead';
      return {
        member,
        addresses: [...new Set(sockets.map(({ host }) => host))],
        gossipPort: sockets[0]?.port ?? 0,
        isUp,
        isHealthy: isUp && (ignoreChecks || member.checks.critical === 0),
        passingRoles: isUp ? member.roles.filter((role) => isPassing(member, role)) : [],
        isPending: isUp && member.roles.some((role) => isPassing(member, role) === undefined),
      };
    });
}
