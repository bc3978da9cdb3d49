import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { nodeModules } from '@/common/fleet/exec-view';
import type { RaftStatus } from '@/common/fleet/raft-status';
import type { MovePreview, RaftMoveEffect } from '@/common/fleet/zone-move';
import type { Database } from '@/server/db/database';
import type { RequestNode } from '@/server/platform/requests/request-service';
import { findNodeZone, listServiceEffects } from './move-queries';
import { isRunning } from './switch-status';
import { listZoneAgents, type ZoneAgent } from './zone-agent-queries';
import { listZones } from './zone-store';

export interface MovePreviewDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly ask: RequestNode;
}

const ASKED_MAX = 3;
const ASK_MS_MAX = 6_000;

/** @throws {AppError} NOT_FOUND for an unknown node or zone */
export async function previewMove(
  { database, clock, ask }: MovePreviewDeps,
  nodeId: string,
  to: string,
): Promise<MovePreview> {
  const nowMs = clock.wallMs();
  const [from, zones, agents] = await Promise.all([
    findNodeZone(database, nodeId),
    listZones(database),
    listZoneAgents(database, nowMs),
  ]);
  const target = zones.find(({ name }) => name === to);
  if (target === undefined) throw new AppError('NOT_FOUND', `Zone ${to} not found.`);
  if (from === undefined) throw new AppError('NOT_FOUND', `Node ${nodeId} not found.`);
  const node = agents.find(({ id }) => id === nodeId);
  const preview = { from, to, targetHasGossip: target.hasGossip, isLive: node?.isLive ?? false };
  if (node === undefined || from === to) return { ...preview, raft: null, services: [] };
  const warning = fixedZoneWarning(node, to);
  if (warning !== undefined) return { ...preview, raft: null, services: [], warning };
  const others = agents.filter(({ id, zone }) => zone === from && id !== nodeId);
  const isManaged = zones.some(({ name, hasRaft }) => name === from && hasRaft);
  const [status, services] = await Promise.all([
    readRaft(ask, node, others),
    listServiceEffects(database, { nodeId, zone: from, nowMs }),
  ]);
  const isKnown = status !== null && status !== 'unknown';
  const raft = isKnown ? raftMoveEffect(status, node, isManaged ? others : []) : status;
  return { ...preview, raft, services };
}

/** The server's records follow the move, and the agent does not. */
export function fixedZoneWarning(
  { name, applied }: Pick<ZoneAgent, 'name' | 'applied'>,
  to: string,
): string | undefined {
  if (applied?.isZoneFixed !== true || applied.zone === to) return undefined;
  return `The agent of ${name} stays in zone ${applied.zone}, which its local configuration sets. To move it, remove the setting zone on the host and restart the agent.`;
}

/**
 * The effect on Raft of revoking a node.
 * @param voter the same node, which is not live if it will not resign first
 */
export async function previewRevokedVoter(
  { database, ask }: MovePreviewDeps,
  node: ZoneAgent,
  voter: ZoneAgent,
  agents: readonly ZoneAgent[],
): Promise<MovePreview['raft']> {
  const { zone } = node;
  const others = agents.filter((each) => each.zone === zone && each.id !== node.id);
  const status = await readRaft(ask, node, others);
  if (status === null || status === 'unknown') return status;
  const isManaged = (await listZones(database)).some((one) => one.name === zone && one.hasRaft);
  return raftMoveEffect(status, voter, isManaged ? others : [], true);
}

/** The zone's Raft cluster, preferably as its leader sees it. */
export async function readZoneRaft(
  { database, clock, ask }: MovePreviewDeps,
  zone: string,
): Promise<RaftStatus | undefined> {
  const members = (await listZoneAgents(database, clock.wallMs())).filter(
    ({ isLive, applied }) => isLive && applied?.zone === zone && applied.raftZones.includes(zone),
  );
  return bestOf(await askRaft(ask, members.slice(0, ASKED_MAX)));
}

function askRaft(
  ask: RequestNode,
  agents: readonly ZoneAgent[],
): Promise<(RaftStatus | null | undefined)[]> {
  return Promise.all(
    agents.map(async ({ id }) => {
      const response = await ask(id, { ask: 'modules' }, { timeoutMs: ASK_MS_MAX }).catch(
        () => null,
      );
      return nodeModules.safeParse(response).data?.raft;
    }),
  );
}

function bestOf(statuses: readonly (RaftStatus | null | undefined)[]): RaftStatus | undefined {
  return (
    statuses.find((each) => each?.leader) ?? statuses.find((each) => each?.cluster) ?? undefined
  );
}

/** @returns null if the node cannot be a voter */
async function readRaft(
  ask: RequestNode,
  node: ZoneAgent,
  others: readonly ZoneAgent[],
): Promise<RaftStatus | 'unknown' | null> {
  const hasLog = ({ applied, zone }: ZoneAgent): boolean | undefined =>
    applied?.raftZones.includes(zone);
  if (hasLog(node) === false) return null;
  const asked = [node, ...others.filter(hasLog)].filter(({ isLive }) => isLive).slice(0, ASKED_MAX);
  const statuses = await askRaft(ask, asked);
  const found = bestOf(statuses);
  if (found) return found;
  // An older agent reports no logs, but it responds that it has no cluster.
  const hasResponded = asked[0] === node && statuses[0] !== undefined;
  return hasResponded && hasLog(node) === undefined ? null : 'unknown';
}

/**
 * Predicts what the node and the leader do on a move.
 * @param candidates the nodes that may replace it; none unless the zone's Raft switch is on
 * @param isRevoked the leader then removes it even without a replacement
 * @returns null if the node is no voter
 */
export function raftMoveEffect(
  { voters, leader }: Pick<RaftStatus, 'voters' | 'leader'>,
  node: ZoneAgent,
  candidates: readonly ZoneAgent[],
  isRevoked = false,
): RaftMoveEffect | null {
  const isVoter = ({ id }: ZoneAgent): boolean => voters.some((voter) => voter.id === id);
  if (!isVoter(node)) return null;
  const remaining = voters.filter(({ id, isResponsive }) => isResponsive && id !== node.id).length;
  const effect = (
    outcome: RaftMoveEffect['outcome'],
    votersAfter: number,
    responsive: number,
  ): RaftMoveEffect => ({
    outcome,
    votersAfter,
    failureToleranceAfter: responsive - Math.floor(votersAfter / 2) - 1,
  });
  // Otherwise the leader replaces it later, if the others still have a quorum.
  const resigns = leader !== null && isRunning(node, 'raft');
  const mayReplace = resigns || (leader !== null && remaining > voters.length / 2);
  const hasSpare = candidates.some(
    (each) => !isVoter(each) && isRunning(each, 'raft') && isRunning(each, 'gossip'),
  );
  if (hasSpare && mayReplace && remaining + 1 > voters.length / 2) {
    return effect('replaced', voters.length, remaining + 1);
  }
  const mayShrink = (isRevoked ? mayReplace : resigns) && remaining > (voters.length - 1) / 2;
  return mayShrink
    ? effect('removed', voters.length - 1, remaining)
    : effect('stays', voters.length, remaining);
}
