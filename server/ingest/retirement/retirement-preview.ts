import { AppError } from '@/common/base/errors';
import { grouped } from '@/common/base/grouped';
import { type HeldSecret, heldSecretText, type RetirementPreview } from '@/common/fleet/retirement';
import { decideMembers } from '@/common/fleet/service-members';
import type { ServiceMoveEffect } from '@/common/fleet/zone-move';
import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import { lacks } from '@/common/protocol/capabilities';
import { listChannels } from '@/server/alerting/channels/channel-store';
import { findNotifiers } from '@/server/alerting/fallback/notifier-store';
import type { Database, Sql } from '@/server/db/database';
import { listReceivedSecrets } from '@/server/fleet/nodes/received-secret-store';
import { type MovePreviewDeps, previewRevokedVoter } from '@/server/fleet/zones/move-preview';
import { listZoneAgents } from '@/server/fleet/zones/zone-agent-queries';
import { findCandidates } from '@/server/monitoring/roles/service-queries';
import { findPackNodes } from '@/server/packs/parameter-queries';
import { listFileSecrets } from '@/server/packs/secrets/file-secrets';
import { assignSecrets, withNeed } from '@/server/packs/secrets/secret-assignment';
import { nodeOfId } from '../node-identity-queries';

/**
 * @param isImmediate for a revocation or removal, which gives a voter no time to resign
 * @throws {AppError} NOT_FOUND; CONFLICT unless it is an active node with an agent
 */
export async function previewRetirement(
  deps: MovePreviewDeps,
  nodeId: string,
  isImmediate = false,
): Promise<RetirementPreview> {
  const { database, clock } = deps;
  // A host's local configuration may put it in another zone's Raft cluster.
  const assigned = await listZoneAgents(database, clock.wallMs());
  const agents = assigned.map((each) => ({ ...each, zone: each.applied?.zone ?? each.zone }));
  const node = agents.find(({ id }) => id === nodeId);
  if (node === undefined) throw await refusalFor(database, nodeId);
  const { name, zone, isLive } = node;
  const resigns = !isImmediate && !lacks(node.capabilities, 'enrolled-members');
  const voter = resigns ? node : { ...node, isLive: false };
  const [raft, services, secrets] = await Promise.all([
    previewRevokedVoter(deps, node, voter, agents),
    findServedServices(database, nodeId, clock.wallMs()),
    findHeldSecrets(database, nodeId),
  ]);
  return { name, zone, isLive, raft, services, secrets };
}

async function refusalFor(sql: Sql, nodeId: string): Promise<AppError> {
  const found = await nodeOfId(sql, nodeId);
  if (found === undefined) return new AppError('NOT_FOUND', `Node ${nodeId} not found.`);
  const is = found.isDevice ? 'an SNMP device' : found.admission;
  return new AppError('CONFLICT', `${found.name} is ${is}. Only an active node can be retired.`);
}

/** A member that is drained, as by another retirement, does not replace this one. */
export async function findServedServices(
  sql: Sql,
  nodeId: string,
  nowMs: number,
): Promise<ServiceMoveEffect[]> {
  const all = await findCandidates(sql, nowMs);
  const zone = all.find((each) => each.nodeId === nodeId)?.zone;
  const candidates = all.filter((each) => each.zone === zone);
  return [...grouped(candidates, ({ service }) => service)].flatMap(([id, own]) => {
    const working = decideMembers(own).filter(
      ({ excludedBy }) => excludedBy === null || excludedBy === 'draining',
    );
    if (!working.some((member) => member.nodeId === nodeId)) return [];
    const others = working.filter((member) => member.nodeId !== nodeId && !member.isDraining);
    return [{ id, isPassing: true, otherPassing: new Set(others.map((one) => one.nodeId)).size }];
  });
}

/**
 * What the node was sent, and what applies to it now, because servers before 0.5.0 kept no record.
 * This includes a secret whose need it has not reported, and those written in its pack files.
 */
async function findHeldSecrets(database: Database, nodeId: string): Promise<HeldSecret[]> {
  const [node] = await findPackNodes(database, nodeId);
  const assigned = node ? await withNeed(database, await assignSecrets(database, node)) : [];
  const scopes = [GLOBAL_SCOPE, scopeOfZone(node?.zone ?? '')];
  const inPacks = [
    ...assigned.filter(({ isNeeded }) => isNeeded !== false).map(({ secret }) => secret),
    ...(await listFileSecrets(database)).filter(({ scope }) => scopes.includes(scope)),
  ];
  const isNotifier = (await findNotifiers(database)).has(nodeId);
  const channels = isNotifier ? await listChannels(database) : [];
  const all: HeldSecret[] = [
    ...inPacks.map(({ pack, name, scope }): HeldSecret => ({ kind: 'pack', pack, name, scope })),
    ...channels
      .filter(({ isOn }) => isOn)
      .map(({ name }): HeldSecret => ({ kind: 'channel', name })),
    ...(await listReceivedSecrets(database, nodeId)),
  ];
  return [...new Map(all.map((secret) => [heldSecretText(secret), secret])).values()];
}
