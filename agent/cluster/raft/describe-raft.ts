import { HOUR_MS } from '@/common/base/duration';
import type { RaftStatus } from '@/common/fleet/raft-status';
import type { ZonePeers } from '../zone-peers';
import type { RaftReplica } from './raft-replica';

const SLOW_MS = 200;
const FREQUENT_ELECTIONS = 4;

export const NO_CLUSTER: RaftStatus = {
  state: 'client',
  cluster: '',
  term: 0,
  commitIndex: 0,
  leader: null,
  voters: [],
  locks: [],
  failureTolerance: -1,
  leaderForMs: null,
  recentElections: 0,
  diskSyncMs: 0,
  warnings: [
    'No cluster was found in this zone. Enable Raft for the zone on the server, or create one with "opsbro raft bootstrap".',
  ],
};

/** This node's own view. Only a leader with a quorum names a leader. */
export function describeRaft(replica: RaftReplica, peers: ZonePeers, nowMs: number): RaftStatus {
  const { node, log, cluster, electionsMs } = replica;
  const { selfId } = peers;
  const isLeader = node.hasLeaderLease;
  const alive = new Set(peers.alive().map(({ id }) => id));
  const voters = node.voters.map((id) => {
    const { matchIndex = log.lastIndex, roundTripMs = null } = node.progress.get(id) ?? {};
    const isResponsive = isLeader ? replica.isResponsive(id) : alive.has(id);
    const lag = isLeader ? log.lastIndex - matchIndex : null;
    return { id, name: peers.nameOf(id), isResponsive, lag, roundTripMs };
  });
  const responsive = voters.filter(({ isResponsive }) => isResponsive).length;
  const status = {
    state: node.voters.includes(selfId) ? node.role : ('client' as const),
    cluster,
    term: node.term,
    commitIndex: node.commitIndex,
    voters,
    leader: isLeader ? { id: selfId, name: peers.nameOf(selfId) } : null,
    failureTolerance: responsive - Math.floor(voters.length / 2) - 1,
    leaderForMs: isLeader ? nowMs - (electionsMs.at(-1) ?? nowMs) : null,
    recentElections: electionsMs.filter((atMs) => nowMs - atMs < HOUR_MS).length,
    diskSyncMs: replica.file.syncMs,
    locks: node.locks.leases.map(({ name, owner, token, limit }) => {
      const heldForMs = replica.expiry.heldForMs(token);
      return { name, owner, token, limit, ...(heldForMs !== undefined && { heldForMs }) };
    }),
  };
  return { ...status, warnings: warningsOf(status) };
}

function warningsOf(status: Omit<RaftStatus, 'warnings'>): string[] {
  const { leader, voters, failureTolerance, recentElections, diskSyncMs } = status;
  return [
    leader === null && 'No leader is reachable. Locks need a majority of the voters.',
    ![3, 5].includes(voters.length) && `Use 3 or 5 voters instead of ${voters.length}.`,
    leader !== null && failureTolerance === 0 && 'One more voter failure would lose the quorum.',
    ...voters.map(({ name, isResponsive, roundTripMs }) => {
      if (!isResponsive) return `${name} is not responding.`;
      return (roundTripMs ?? 0) > SLOW_MS && `${name} responds slowly. Check its network and disk.`;
    }),
    diskSyncMs > SLOW_MS && `A log write took ${Math.round(diskSyncMs)} ms. Use a faster disk.`,
    recentElections >= FREQUENT_ELECTIONS && `${recentElections} elections in the last hour.`,
  ].filter((warning) => warning !== false);
}
