import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type {
  ClusterNode,
  MemberEventView,
  MemberList,
  MembershipEvidence,
  Topology,
  ZonePartition,
} from '@/common/fleet/membership-view';
import { nodeStatus, STALE_AFTER_MS } from '@/common/fleet/node';
import { type MembersSeen, membersSeen } from '@/common/fleet/reported-membership';
import type { Database } from '@/server/db/database';
import type { Bus } from '@/server/platform/live/bus';
import { changedNodes } from '@/server/platform/live/changed-nodes';
import type { RequestService } from '@/server/platform/requests/request-service';
import type { NodeService } from '../nodes/node-service';
import {
  compareViews,
  type DigestGroup,
  digestGroups,
  type MemberListResponse,
  NODES_SHOWN,
  type RequestedView,
} from './compare-views';
import { evidenceOf } from './evidence';
import { listMemberEvents } from './member-event-store';
import { createMembershipStore, type MembershipStore } from './membership-store';
import { topologyEdges } from './topology-edges';
import { zoneLockReader } from './zone-lock-reader';

export interface MembershipServiceDeps {
  readonly database: Database;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly ask: RequestService['ask'];
  readonly nodes: Pick<NodeService, 'byHealth'>;
}

export type MembershipService = ReturnType<typeof createMembershipService>;

/** Maximum views of a zone in one comparison. */
const VIEWS_MAX = 8;
const ASK_MS = 5_000;

/** Cluster membership queries. */
export function createMembershipService(deps: MembershipServiceDeps) {
  const store = createMembershipStore(deps.database);
  const reads = membershipReads(deps, store);
  const requests = membershipRequests(deps, store);
  return {
    ...reads,
    ...requests,
    locks: zoneLockReader(deps, store),
    /** Streams nodes that report cluster changes, optionally filtered. */
    watch: changedNodes(deps, 'members'),
  };
}

/** Queries that need a live agent. */
function membershipRequests({ clock, ask }: MembershipServiceDeps, store: MembershipStore) {
  /** @throws {AppError} the agent's error, or UNREACHABLE */
  async function listOf(nodeId: string): Promise<MembersSeen> {
    const answer = membersSeen.safeParse(
      await ask(nodeId, { ask: 'members' }, { timeoutMs: ASK_MS }),
    );
    if (answer.success) return answer.data;
    const text = 'The agent returned an invalid response.';
    throw new AppError('UNREACHABLE', text);
  }

  async function answerOf(nodeId: string): Promise<MemberListResponse> {
    try {
      return { is: 'list', list: await listOf(nodeId) };
    } catch (error) {
      if (!AppError.is(error)) throw error;
      return { is: 'none', problem: error.message };
    }
  }

  /** Queries one representative of the group. */
  async function askOne(group: DigestGroup): Promise<RequestedView | undefined> {
    const [asked] = group.nodes;
    if (asked === undefined) return undefined;
    return { group, asked, answer: await answerOf(asked.id) };
  }

  return {
    /**
     * Requests an agent's live member list.
     * @throws {AppError} NOT_FOUND; UNREACHABLE; CONFLICT if gossip is off
     */
    async list(nodeId: string): Promise<MemberList> {
      return { ...(await listOf(nodeId)), askedMs: clock.wallMs() };
    },

    /** Detects partitions by requesting the member list from one agent per view. */
    async partition(zone: string): Promise<ZonePartition> {
      const nowMs = clock.wallMs();
      const members = (await store.nodes()).filter((node) => node.zone === zone);
      const reports = (node: ClusterNode) => nodeStatus(node, nowMs) === 'live';
      const silent = members.filter((node) => node.digest !== '' && !reports(node));
      const groups = digestGroups(members.filter(reports));
      const asked = await Promise.all(groups.slice(0, VIEWS_MAX).map(askOne));
      const views = asked.filter((view) => view !== undefined);
      return {
        ...compareViews(zone, views),
        silent: silent.slice(0, NODES_SHOWN).map(({ id, name }) => ({ id, name })),
        silentCount: silent.length,
        viewsLeftOut: Math.max(0, groups.length - VIEWS_MAX),
        askedMs: clock.wallMs(),
      };
    },
  };
}

/** Queries on stored membership. */
function membershipReads(deps: MembershipServiceDeps, store: MembershipStore) {
  const { database, clock } = deps;
  return {
    async topology(): Promise<Topology> {
      const reads = [store.nodes(), store.edges(), store.zones(), deps.nodes.byHealth()] as const;
      const [found, measured, zones, groups] = await Promise.all(reads);
      const healths = new Map(groups.flatMap(({ ids, ...one }) => ids.map((id) => [id, one])));
      const nodes = found.flatMap((node) => {
        const health = healths.get(node.id);
        return health === undefined ? [] : { ...node, health };
      });
      return { nodes, edges: topologyEdges(nodes, measured), zones };
    },

    /** The evidence for a node's status; empty without any reports. */
    async evidence(nodeId: string): Promise<MembershipEvidence> {
      const staleBefore = new Date(clock.wallMs() - STALE_AFTER_MS);
      const [own, doubters, reachers] = await Promise.all([
        store.own(nodeId),
        store.doubters(nodeId, staleBefore),
        store.reachers(nodeId),
      ]);
      const { evidence, mentioned } = evidenceOf({ nodeId, own, doubters, reachers });
      return { ...evidence, names: await store.namesOf(mentioned) };
    },

    /** Membership events, newest first. */
    history: (wanted: HistoryQuery): Promise<readonly MemberEventView[]> =>
      listMemberEvents(database, wanted),
  };
}

export interface HistoryQuery {
  readonly nodeId?: string | undefined;
  /** The last ID of the previous page. */
  readonly before?: string | undefined;
  readonly limit: number;
}
