import type { RoleMap } from '@/common/patching/patch-order';
import type { PatchHost, PatchRun } from '@/common/patching/patch-run';
import { type HostClient, inBatches } from './host-client';

interface RoleQuestion {
  readonly run: PatchRun;
  readonly host: PatchHost;
  readonly roles: RoleMap;
  /** The IDs of the nodes that are out of service in any run. */
  readonly out: ReadonlySet<string>;
}

/** Why the host's roles cannot spare it now. An agent upgrade interrupts no service. */
export async function findRoleRisk(
  { run: { plan }, host: { nodeId }, roles, out }: RoleQuestion,
  hosts: Pick<HostClient, 'isReachable'>,
): Promise<string | undefined> {
  if (plan.updates.kind === 'agent') return undefined;
  const single = roles.singleRolesOf(nodeId).filter((role) => !plan.downtimeRoles.includes(role));
  if (single.length > 0)
    return `Role ${single.join(', ')} has no other member, and the run does not allow its downtime.`;
  const absent = new Set(out);
  // A peer that has just died still counts as live.
  await inBatches([...new Set(roles.peersOf(nodeId).map((peer) => peer.nodeId))], async (id) => {
    if (!(await hosts.isReachable(id))) absent.add(id);
  });
  return roles.risk(nodeId, absent);
}
