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
}

export interface CatalogOptions {
  readonly ignoreChecks: boolean;
  isPassing(member: MemberMetadata, role: string): boolean;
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
      };
    });
}
