import type { Membership } from '@/agent/cluster/gossip/membership';
import type { KvStore } from '@/agent/cluster/kv/kv-store';
import type { ZoneContact } from '@/agent/cluster/zone-contact';
import type { ComplianceReport } from '@/common/compliance/compliance';
import { reportedGeneratorId } from '@/common/compliance/generator-id';
import type { ClusterFacts } from '@/common/expression/host-facts';
import { fromJson } from '@/common/expression/json';
import { Missing, Unknown, type Value } from '@/common/expression/values';
import { MEMBER_STATES, type MemberView } from '@/common/fleet/member';
import type { RoleDescriptor } from '@/common/monitoring/role';
import { ruleItems, violationItems } from './rule-items';

/** The groups of a node, by name. */
interface OwnGroups {
  /** Manually assigned groups. */
  static(): readonly string[];
  detected(): readonly string[];
  all(): readonly string[];
}

/** The gossip state that expressions can query. */
export interface KnownCluster {
  /** This agent's zone, whether or not it gossips. */
  readonly zone: string;
  /** Undefined while this agent does not gossip. */
  readonly membership: Pick<Membership, 'members' | 'find' | 'events'> | undefined;
  readonly contact?: Pick<ZoneContact, 'membersGap'>;
}

export function unknownMembers(
  cluster: Pick<KnownCluster, 'contact'> | undefined,
): Unknown | undefined {
  return unsynchronised('the member list', cluster?.contact?.membersGap);
}

function unsynchronised(data: string, gap: string | undefined): Unknown | undefined {
  return gap ? new Unknown(`${data} is not synchronised: ${gap}`) : undefined;
}

type KnownStore = Pick<KvStore, 'get' | 'list'>;

/** The agent state that expressions can query. */
interface KnownAgent {
  readonly groups: OwnGroups;
  /** Undefined for an agent without a cluster. */
  readonly cluster: KnownCluster | undefined;
  readonly modules?: { find(name: 'raft'): { readonly isLeader: boolean } | undefined };
  readonly keyValues?: { readonly store: KnownStore; readonly gap?: string };
  /** Accessed lazily, because monitoring itself depends on expressions. */
  readonly monitoring?: {
    unloadedRules?(): readonly string[];
    readonly compliance: {
      stateOf(rule: string): string | undefined;
      reports(): readonly ComplianceReport[];
    };
    readonly roles?: { services(): readonly RoleDescriptor[] };
    readonly generators?: { reports(): readonly ComplianceReport[] };
    readonly enforcement: {
      readonly waivers: { compliance(rules: string, rule: string): string | undefined };
    };
  };
  problems?(): readonly { name: string; problem: string; resolved: string }[];
  crashes?(): readonly { age_seconds: number; cause: string }[];
  reboots?(): readonly Readonly<Record<string, string | number>>[];
  readonly collectorOutages?: { list(): { name: string; problem: string }[] };
  readonly reactions?: {
    readonly handlers: { reports(): readonly { id: string; state: string; text: string }[] };
  };
}

/**
 * Cluster facts for an agent without gossip. Other queries return a missing value with the reason.
 */
export function standaloneClusterFacts(
  groups: OwnGroups,
  isHostingDriverActive: ClusterFacts['isHostingDriverActive'],
): ClusterFacts {
  return clusterFacts({ groups, cluster: undefined }, isHostingDriverActive);
}

/**
 * An agent's groups, hosting provider, cluster and rules.
 * @param isHostingDriverActive see `hostingDrivers`
 */
export function clusterFacts(
  agent: KnownAgent,
  isHostingDriverActive: ClusterFacts['isHostingDriverActive'],
): ClusterFacts {
  const { groups, cluster } = agent;
  const asked = (ask: (membership: NonNullable<KnownCluster['membership']>) => Value): Value =>
    unknownMembers(cluster) ??
    (cluster?.membership === undefined
      ? new Missing('gossip is not running on this agent')
      : ask(cluster.membership));
  const unknownKeys = (): Unknown | undefined =>
    unsynchronised('the key-value store', agent.keyValues?.gap);
  const withStore = (ask: (store: KnownStore) => Value): Value =>
    agent.keyValues === undefined
      ? new Missing('the key-value store is unavailable')
      : ask(agent.keyValues.store);
  return {
    staticGroups: () => groups.static(),
    detectedGroups: () => groups.detected(),
    groups: () => groups.all(),
    zone(node) {
      if (node === '' && cluster !== undefined) return cluster.zone;
      return asked(
        (membership) =>
          membership.find(node)?.metadata.zone ?? new Missing(`member ${node} not found`),
      );
    },
    countNodes: ({ group, state }) =>
      asked((membership) => countNodes(membership.members(), group, state)),
    hasEvent: (kind) =>
      asked((membership) => membership.events().some(({ type }) => type === kind)),
    isLeader: () =>
      agent.modules?.find('raft')?.isLeader ?? new Missing('Raft is not running on this agent'),
    complianceState: (rule) =>
      agent.monitoring?.compliance.stateOf(rule) ?? new Missing(`rule ${rule} not found`),
    serviceHealth: (name) => serviceHealth(agent.monitoring?.roles?.services() ?? [], name),
    driftedRules: (mode) => driftedRules(agent.monitoring?.compliance.reports() ?? [], mode),
    rules: (mode, packs, hasGenerators = false) =>
      listRules(agent, { mode, packs, hasGenerators }, ruleItems),
    violations: (packs) =>
      listRules(agent, { mode: 'all', packs, hasGenerators: false }, violationItems),
    collectorOutages: () => fromJson(agent.collectorOutages?.list() ?? []),
    agentProblems: () => fromJson(agent.problems?.() ?? []),
    agentReboots: () => fromJson(agent.reboots?.() ?? []),
    agentCrashes: () => fromJson(agent.crashes?.() ?? []),
    failedHandlers: () =>
      withHandlers(agent, (all) =>
        all.filter(({ failed }) => failed).map(({ name, detail }) => `${name}: ${detail}`),
      ),
    handlers: () => withHandlers(agent, fromJson),
    isHostingDriverActive,
    keyValue: (key) =>
      withStore(
        (store) => store.get(key)?.value ?? unknownKeys() ?? new Missing(`key ${key} not found`),
      ),
    keyValues: (prefix) =>
      unknownKeys() ??
      withStore((store) =>
        fromJson(Object.fromEntries(store.list(prefix).map(({ key, value }) => [key, value]))),
      ),
  };
}

function serviceHealth(services: readonly RoleDescriptor[], name: string): Value {
  const found = services.find((service) => service.name === name || service.id === name);
  if (found === undefined) return new Missing(`this node has no service ${name}`);
  return found.health === 'unknown' ? new Missing(found.reason) : found.health;
}

/** The files with only their rules of that mode. */
function inMode(reports: readonly ComplianceReport[], mode: string): readonly ComplianceReport[] {
  if (mode === 'all') return reports;
  return reports.flatMap((report) => {
    const rules = report.rules.filter((rule) => (rule.mode ?? report.mode) === mode);
    return rules.length > 0 || report.mode === mode ? { ...report, rules } : [];
  });
}

function driftedRules(reports: readonly ComplianceReport[], mode: string): Value {
  const selected = inMode(reports, mode);
  if (selected.length === 0) return new Missing(`this node has no rules in mode ${mode}`);
  return selected.flatMap(({ id, rules }) =>
    rules
      .filter(({ state }) => state === 'drifted' || state === 'error')
      .map(({ name }) => `${id}: ${name}`),
  );
}

function listRules(
  { monitoring }: KnownAgent,
  {
    mode,
    packs,
    hasGenerators,
  }: { mode: string; packs: readonly string[]; hasGenerators: boolean },
  itemsOf: typeof ruleItems,
): Value {
  const generators = (hasGenerators ? (monitoring?.generators?.reports() ?? []) : []).map(
    (report) => ({ ...report, id: reportedGeneratorId(report.id) }),
  );
  const selected = inMode(
    [...(monitoring?.compliance.reports() ?? []), ...generators],
    mode,
  ).filter(({ pack }) => packs.includes('*') || packs.includes(pack));
  const unloaded = (packs.includes('*') ? (monitoring?.unloadedRules?.() ?? []) : []).map(
    (name) => ({
      name,
      state: 'error',
      detail: 'its file no longer loads',
    }),
  );
  if (selected.length + unloaded.length === 0)
    return new Missing('this node has no matching rules');
  return fromJson([
    ...unloaded,
    ...selected.flatMap(({ id, rules }) =>
      rules
        .filter(({ state }) => state !== 'not-eligible')
        .filter(
          ({ state, name }) =>
            state === 'compliant' ||
            monitoring?.enforcement.waivers.compliance(id, name) === undefined,
        )
        .flatMap((rule) => itemsOf(`${id}: ${rule.title ?? rule.name}`, rule)),
    ),
  ]);
}

function withHandlers(
  { reactions }: KnownAgent,
  select: (results: { name: string; failed: boolean; detail: string }[]) => Value,
): Value {
  const results = (reactions?.handlers.reports() ?? [])
    .filter(({ state }) => state !== 'idle')
    .map(({ id, state, text }) => ({
      name: id,
      failed: state === 'error' || state === 'broken',
      detail: text,
    }));
  return results.length === 0 ? new Missing('no handler has run yet') : select(results);
}

/** The original's state name for a member that left. */
const LEAVE = 'leave';

function countNodes(members: readonly MemberView[], group: string, state: string): Value {
  const wanted = state === LEAVE ? 'left' : state;
  if (wanted !== '' && !MEMBER_STATES.some((known) => known === wanted)) {
    return new Missing(`invalid member state ${state}: expected ${MEMBER_STATES.join(', ')}`);
  }
  return members.filter(
    (member) =>
      (wanted === '' || member.state === wanted) &&
      (group === '' || member.metadata.groups.includes(group)),
  ).length;
}
