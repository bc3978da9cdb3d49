import { presenceOf } from '@/agent/cluster/dns/service-catalog';
import { RoleHealthCache } from '@/agent/cluster/health/role-health-cache';
import { originalNode } from '@/agent/cluster/original-node';
import type { ZonePeers } from '@/agent/cluster/zone-peers';
import { type KnownCluster, unknownMembers } from '@/agent/monitoring/expression/cluster-facts';
import type { EnrolledMembers } from '@/agent/uplink/enrolled-members';
import type { Clock } from '@/common/base/clock';
import { defineFunction } from '@/common/expression/define-function';
import { templateLanguage } from '@/common/expression/jinja/template-language';
import { variableScope } from '@/common/expression/jinja/variables';
import { fromJson } from '@/common/expression/json';
import type { Language } from '@/common/expression/parser';
import type { Scope } from '@/common/expression/scope';
import { Missing, Unknown, type Value } from '@/common/expression/values';
import type { MemberMetadata, MemberView } from '@/common/fleet/member';
import { DRAINING_GROUP, withoutDraining } from '@/common/fleet/patch';
import { DependencyError } from '../planning/rule-outcome';
import { enrolledMembersFunction } from './enrolled-members-function';
import { serviceMembersFunction } from './service-members-function';

/** The cluster as this agent knows it. */
export interface KnownNodes {
  /** Includes this node; empty without gossip; missing during warm-up. */
  readonly members: () => readonly MemberView[] | Missing;
  /** Set until the zone has been reached. That may never happen, so only templates wait for it. */
  readonly unknown?: () => Unknown | undefined;
  readonly nodeId: string;
  /** Of drained members and their peers. Without it, critical checks decide. */
  readonly health?: Pick<RoleHealthCache, 'isPassing' | 'refresh'>;
  /** For older agents, which do not gossip it. Undefined until it has been fetched. */
  readonly fetchedHealth?: (member: MemberMetadata, role: string) => boolean | undefined;
  /** The server's member lists. */
  readonly enrolled?: Pick<EnrolledMembers, 'get'> | undefined;
}

/** For this long after a start, an empty member list counts as incomplete. */
const ALONE_MS = 30_000;

export function knownNodes(
  cluster: Pick<KnownCluster, 'membership' | 'contact'>,
  peers: Pick<ZonePeers, 'selfId' | 'zone' | 'alive' | 'request'>,
  clock: Clock,
  enrolled?: KnownNodes['enrolled'],
): KnownNodes {
  const startedMs = clock.nowMs();
  const request: ZonePeers['request'] = (...words) => peers.request(...words);
  const wanted = new Set<string>();
  const alive = (): MemberMetadata[] => {
    const all = peers.alive();
    return [...new Set([...inDrainedRoles(all), ...all.filter(({ id }) => wanted.has(id))])];
  };
  const health = new RoleHealthCache({ alive, request }, clock);
  return {
    nodeId: peers.selfId,
    health,
    enrolled,
    fetchedHealth(member, role) {
      wanted.add(member.id);
      const isKnown = member.zone !== peers.zone || health.hasResult(member);
      return isKnown ? health.isPassing(member, role) : undefined;
    },
    unknown: () => unknownMembers(cluster),
    members() {
      const members = cluster.membership?.members() ?? [];
      const isEarly = members.length === 1 && clock.nowMs() - startedMs < ALONE_MS;
      return isEarly
        ? new Unknown('the agent has just started and has not discovered any peers yet')
        : members.map((member) => throughRestart(member, clock.wallMs()));
    },
  };
}

/** A member whose agent restarts stays alive for templates, because its host is still up. */
function throughRestart(member: MemberView, wallMs: number): MemberView {
  const { state, metadata } = member;
  const isRestarting =
    state === 'suspect' ? metadata.isRestarting : presenceOf(member, wallMs) === 'restarting';
  return isRestarting ? { ...member, state: 'alive' } : member;
}

/** Empty outside patch runs, so that generators send no requests then. */
function inDrainedRoles(members: readonly MemberMetadata[]): readonly MemberMetadata[] {
  const drained = members.filter(({ groups }) => groups.includes(DRAINING_GROUP));
  const roles = new Set(drained.flatMap((member) => member.roles));
  return members.filter((member) => member.roles.some((role) => roles.has(role)));
}

/**
 * Whether a drained member works and no serving one does. Roles decide where they can, so that an
 * unrelated critical check on its peers does not keep a host listed while it reboots.
 */
function isLastWorking(
  drained: MemberView,
  serving: readonly MemberView[],
  health: KnownNodes['health'],
): boolean {
  const isWorking = ({ metadata }: MemberView) => {
    const shared = metadata.roles.filter((role) => drained.metadata.roles.includes(role));
    if (health === undefined || shared.length === 0) return metadata.checks.critical === 0;
    return shared.every((role) => health.isPassing(metadata, role));
  };
  return isWorking(drained) && !serving.some(isWorking);
}

/**
 * The generator template language: the common one plus cluster membership.
 * @param listedServices collects the services whose members a template lists
 */
export function generatorLanguage(
  expressions: Language,
  nodes: KnownNodes,
  listedServices = new Set<string>(),
): Language {
  const { members, unknown, health } = nodes;
  const serviceMembers = serviceMembersFunction(nodes, listedServices);
  const enrolledMembers = enrolledMembersFunction(nodes);
  const okNodes = defineFunction({
    name: 'ok_nodes',
    group: 'gossip',
    summary:
      'Nodes that are up and not drained, whatever their checks say. For healthy backends, use service_members.',
    parameters: [
      { name: 'group', kind: 'text', default: '', help: 'Filter by group.' },
      {
        name: 'if_none',
        kind: 'text',
        default: 'raise',
        help: 'Behaviour for an empty list: raise leaves the file unchanged.',
      },
    ],
    returns: 'a list of nodes',
    examples: [],
    run({ group, if_none }) {
      const all = unknown?.() ?? members();
      if (all instanceof Missing) return all;
      // Suspected members are included until they are declared dead.
      const found = all.filter(
        ({ state, metadata }) =>
          (state === 'alive' || state === 'suspect') &&
          (group === '' || metadata.groups.includes(group)),
      );
      if (found.length === 0 && if_none === 'raise') {
        throw new DependencyError(
          `no node ${group === '' ? '' : `in group ${group} `}is available.`,
        );
      }
      const serving = withoutDraining(
        found,
        ({ metadata }) => metadata.groups,
        (drained, others) => isLastWorking(drained, others, health),
      );
      return sorted(serving).map((member) => fromJson(originalNode(member)));
    },
  });
  const names = [okNodes.name, 'gossip_get_alive_nodes'];
  const templates = templateLanguage();
  const functions = new Map([
    ...templates.functions,
    // A pack's own function of one of these names takes precedence.
    [serviceMembers.name, serviceMembers],
    [enrolledMembers.name, enrolledMembers],
    ...expressions.functions,
    ...names.map((name) => [name, okNodes] as const),
  ]);
  return { ...expressions, ...templates, functions };
}

/** The template scope: `nodes` by ID, `node` for this node, and the expression scope. */
export function generatorScope(around: Scope, { members, unknown, nodeId }: KnownNodes): Scope {
  const own = new Map<string, Value>();
  const all = members();
  if (all instanceof Missing) own.set('nodes', all).set('node', all);
  else {
    const nodes = sorted(all).map((member) => [member.metadata.id, originalNode(member)] as const);
    const gap = unknown?.();
    if (gap !== undefined) own.set('node', gap);
    own.set('nodes', gap ?? fromJson(Object.fromEntries(nodes)));
    const self = nodes.find(([id]) => id === nodeId)?.[1];
    if (self !== undefined) own.set('node', fromJson(self));
  }
  const named = variableScope(own);
  const scopeOf = (root: string) => (root === 'nodes' || root === 'node' ? named : around);
  return {
    lookup: (path) => scopeOf(path.root).lookup(path),
    origin: (path) => scopeOf(path.root).origin(path),
  };
}

function sorted(members: readonly MemberView[]): readonly MemberView[] {
  return [...members].sort((left, right) => (left.metadata.id < right.metadata.id ? -1 : 1));
}
