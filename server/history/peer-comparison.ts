import { DAY_MS } from '@/common/base/duration';
import {
  comparable,
  HOST_PARTS,
  oddValues,
  type PeerComparison,
  type PeerDifference,
} from '@/common/fleet/host-difference';
import type { Sql } from '@/server/db/database';
import {
  changesOfHost,
  DIFFERENCES_MAX,
  dependsOnAgent,
  type HostParts,
  presentHosts,
} from './host-changes';
import { findPeers, type Problem } from './peer-queries';

const RECENT_MS = 7 * DAY_MS;
/** Hosts with more old differences than this were never alike. */
const ALIKE_MAX = 10;

/** What only this node has, among similar nodes without its problem. Null with fewer than two. */
export async function compareWithPeers(
  sql: Sql,
  problem: Problem,
  nowMs: number,
): Promise<PeerComparison | null> {
  const found = await findPeers(sql, problem, nowMs);
  if (found === undefined) return null;
  const ids = [problem.nodeId, ...found.peers.map(({ id }) => id)];
  const hosts = await presentHosts(sql, ids);
  const [own = new Map(), ...peers] = ids.map((id): HostParts => hosts.get(id) ?? new Map());
  const odd = differencesOf(own, peers);
  const changesOf = async (id = ''): Promise<ReadonlyMap<string, number>> => {
    const period = { fromMs: nowMs - RECENT_MS, toMs: nowMs, present: hosts.get(id) };
    const changes = odd.length === 0 ? [] : await changesOfHost(sql, id, period);
    return new Map(changes.map(({ part, key, atMs }) => [`${part} ${key}`, atMs]));
  };
  const [ownMs, peerMs] = [await changesOf(ids[0]), await changesOf(ids[1])];
  const all = odd.map((one): PeerDifference => {
    const id = `${one.part} ${one.key}`;
    const nearest = comparable(one.part, peers[0]?.get(one.part) ?? new Map());
    const agrees = (nearest.get(one.key) ?? null) === one.peerValue;
    const peerChangedMs = agrees ? (peerMs.get(id) ?? null) : null;
    return { ...one, changedMs: ownMs.get(id) ?? null, peerChangedMs };
  });
  const differences = withoutNoise(all, nowMs).sort(byRelevance(problem.check));
  const total = differences.length;
  return { ...found, differences: differences.slice(0, DIFFERENCES_MAX), total };
}

function differencesOf(own: HostParts, peers: readonly HostParts[]) {
  const versions = new Set([own, ...peers].map((host) => host.get('node')?.get('agentVersion')));
  return HOST_PARTS.flatMap((part) => {
    const entriesOf = (host: HostParts) => comparable(part, host.get(part) ?? new Map());
    return oddValues(entriesOf(own), peers.map(entriesOf))
      .filter(
        ({ value, peerValue }) => versions.size === 1 || !dependsOnAgent(part, value, peerValue),
      )
      .map((one) => ({ part, ...one }));
  });
}

/** Among hosts with different purposes, only the node's changes of the last day mean anything. */
function withoutNoise(all: readonly PeerDifference[], nowMs: number): PeerDifference[] {
  const old = all.filter(({ changedMs, peerChangedMs }) => (changedMs ?? peerChangedMs) === null);
  if (old.length <= ALIKE_MAX) return [...all];
  return all.filter(({ changedMs }) => (changedMs ?? 0) >= nowMs - DAY_MS);
}

/** The node's changes, then those of its peers, newest first. Among equals, the check's own pack. */
function byRelevance(check = ''): (one: PeerDifference, other: PeerDifference) => number {
  const [pack = ''] = check.split('.');
  const isOwn = ({ key }: PeerDifference): number => Number(pack !== '' && key.includes(pack));
  return (one, other) =>
    (other.changedMs ?? 0) - (one.changedMs ?? 0) ||
    (other.peerChangedMs ?? 0) - (one.peerChangedMs ?? 0) ||
    isOwn(other) - isOwn(one);
}
