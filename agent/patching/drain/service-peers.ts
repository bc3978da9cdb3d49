import { buildCatalog, findMembers } from '@/agent/cluster/dns/service-catalog';
import type { MemberView } from '@/common/fleet/member';
import type { RoleDescriptor } from '@/common/monitoring/role';

/** The other members of one of this host's services. */
export interface ServicePeers {
  readonly ids: readonly string[];
  /** One of them can take over this host's clients. */
  readonly canTakeOver: boolean;
  /** One of them is drained, and is expected back. */
  readonly isAnyDrained: boolean;
  /** How many members may be drained at once: a tenth, as with remediation slots. */
  readonly drainedMax: number;
}

export function serviceName({ id, name }: Pick<RoleDescriptor, 'id' | 'name'>): string {
  return name ?? id;
}

export function servicePeers(
  name: string,
  others: readonly MemberView[],
  wallMs: number,
): ServicePeers {
  const catalog = buildCatalog(others, {
    ignoreChecks: false,
    wallMs,
    isPassing: ({ checks }) => checks.critical === 0,
  });
  const members = findMembers(catalog, (service) => service.name === name);
  const serving = members.filter(({ excludedBy, isDraining }) => !excludedBy && !isDraining);
  const drained = members.filter(({ isDraining }) => isDraining);
  return {
    ids: members.map(({ node }) => node.member.id),
    canTakeOver: serving.length > 0,
    isAnyDrained: drained.length > 0,
    drainedMax: Math.max(1, Math.floor((serving.length + drained.length + 1) / 10)),
  };
}
