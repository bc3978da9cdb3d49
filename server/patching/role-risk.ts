import { type HostClient, inBatches } from './host-client';
import { drains, type TurnContext } from './turn-context';

type Presence = Pick<HostClient, 'isReachable'>;

/** Why the host's roles cannot spare it now. */
export async function findRoleRisk(
  context: TurnContext,
  hosts: Presence,
): Promise<string | undefined> {
  const { run, host, roles } = context;
  if (!drains(context)) return undefined;
  const single = roles
    .singleRolesOf(host.nodeId)
    .filter((role) => !run.plan.downtimeRoles.includes(role));
  if (single.length > 0)
    return `Role ${single.join(', ')} has no other member, and the run does not allow its downtime.`;
  return roles.risk(host.nodeId, await findAbsent(context, hosts));
}

/** Whether the host passes in all its roles, and one of them has no other member in service. */
export async function isNeeded(context: TurnContext, hosts: Presence): Promise<boolean> {
  const { run, host, roles, out, isReconnecting } = context;
  if (!roles.isPassing(host.nodeId)) return false;
  const absent = isReconnecting ? out : await findAbsent(context, hosts);
  return roles.hasUnservedRole(
    host.nodeId,
    run.plan.downtimeRoles,
    ({ nodeId, isLive }) => !absent.has(nodeId) && (isLive || isReconnecting),
  );
}

/** A peer that has just died still counts as live, so each is asked. */
async function findAbsent(
  { host, roles, out }: TurnContext,
  hosts: Presence,
): Promise<Set<string>> {
  const absent = new Set(out);
  const peers = new Set(roles.peersOf(host.nodeId).map(({ nodeId }) => nodeId));
  await inBatches([...peers], async (id) => {
    if (!(await hosts.isReachable(id))) absent.add(id);
  });
  return absent;
}
