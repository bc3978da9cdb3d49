import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { nodeModules } from '@/common/fleet/exec-view';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import type { ClusterNode } from '@/common/fleet/membership-view';
import { nodeStatus } from '@/common/fleet/node';
import type { RaftStatus } from '@/common/fleet/raft-status';
import type { ZoneLocks } from '@/common/fleet/zone-locks';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';
import { listLeases } from './lock-listing';
import type { MembershipStore } from './membership-store';

interface ZoneLockDeps {
  readonly clock: Clock;
  readonly ask: RequestNode;
}

interface RaftResponse extends Pick<ZoneLocks, 'raft' | 'problem'> {
  readonly nodeId: string;
  readonly leases: RaftStatus['locks'];
}

/** Most informative first. */
const STATES: readonly ZoneLocks['raft'][] = [
  'available',
  'no-leader',
  'no-cluster',
  'error',
  'off',
  'unknown',
];
const BATCH_SIZE = 50;
const QUERIED_MAX = 500;
const REQUEST_TIMEOUT_MS = 8_000;

/** Reads a zone's locks. Raft may run on only a few of its nodes, so they are searched in batches. */
export function zoneLockReader(
  { clock, ask }: ZoneLockDeps,
  store: MembershipStore,
): (zone: string) => Promise<ZoneLocks> {
  /** By zone, the last node that reached a leader. It is queried first and alone. */
  const sources = new Map<string, string>();

  async function search(zone: string, nodes: readonly ClusterNode[]): Promise<RaftResponse[]> {
    const source = nodes.find(({ id }) => id === sources.get(zone));
    const responses = source === undefined ? [] : [await queryRaft(ask, source)];
    const others = nodes.filter((node) => node !== source).slice(0, QUERIED_MAX);
    while (others.length > 0 && !responses.some(({ raft }) => raft === 'available')) {
      const batch = others.splice(0, BATCH_SIZE);
      responses.push(...(await Promise.all(batch.map((node) => queryRaft(ask, node)))));
    }
    return responses.sort((one, other) => STATES.indexOf(one.raft) - STATES.indexOf(other.raft));
  }

  return async (zone) => {
    const nowMs = clock.wallMs();
    const nodes = (await store.nodes()).filter(
      (node) => node.admission === 'active' && (node.zone || DEFAULT_ZONE) === zone,
    );
    const live = nodes.filter((node) => nodeStatus(node, nowMs) === 'live');
    const responses = await search(zone, live);
    const [best] = responses;
    if (best?.raft === 'available') sources.set(zone, best.nodeId);
    return {
      zone,
      raft: best?.raft ?? 'unknown',
      problem: best?.problem ?? `No node of zone ${zone} is reporting.`,
      nodeCount: nodes.length,
      offCount: responses.filter(({ raft }) => raft === 'off').length,
      ...listLeases(best?.leases ?? [], await store.hostnames(nodes.map(({ id }) => id))),
    };
  };
}

async function queryRaft(ask: RequestNode, { id, name }: ClusterNode): Promise<RaftResponse> {
  const empty = { nodeId: id, problem: '', leases: [] };
  try {
    const response = await ask(id, { ask: 'modules' }, { timeoutMs: REQUEST_TIMEOUT_MS });
    const { modules, raft } = parseResponse(response, bySchema(nodeModules));
    if (raft?.leader) return { ...empty, raft: 'available', leases: raft.locks };
    const failed = modules.find((one) => one.name === 'raft' && one.state === 'error');
    if (failed) return { ...empty, raft: 'error', problem: `${name}: ${failed.detail}` };
    if (raft === null) return { ...empty, raft: 'off' };
    // Without a leader, a voter's copy of the leases may be outdated.
    return { ...empty, raft: raft.cluster === '' ? 'no-cluster' : 'no-leader' };
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return { ...empty, raft: 'unknown', problem: error.message };
  }
}
