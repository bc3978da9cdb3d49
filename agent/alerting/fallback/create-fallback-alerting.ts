import type { Cluster } from '@/agent/cluster/cluster';
import type { ResolvedAlertSettings } from '@/agent/config/alert-settings';
import type { NodeGroups } from '@/agent/monitoring/detection/node-groups';
import type { AgentDeps } from '@/agent/runtime/agent-deps';
import type { Monitoring } from '@/agent/runtime/monitoring';
import { alertRoute, routesOrDefault } from '@/common/alerting/alert-route';
import { describeChannel } from '@/common/alerting/channels/channel-settings';
import { NO_CHECKS } from '@/common/base/check-counts';
import type { MemberView } from '@/common/fleet/member';
import type { AlertPlan } from './dispatcher-settings';
import { FallbackAlerting } from './fallback-alerting';

export interface AlertSources {
  name(): string;
  readonly monitoring: Pick<Monitoring, 'checks' | 'roles'>;
  readonly groups: Pick<NodeGroups, 'names'>;
  readonly cluster: Cluster;
}

/** Creates the component that sends notifications while no server does. */
export function createFallbackAlerting(deps: AgentDeps, sources: AlertSources): FallbackAlerting {
  const { config, clock, log, uplink } = deps;
  const { cluster } = sources;
  const startedMs = clock.wallMs();
  const alerts = new FallbackAlerting({
    ...deps,
    log: log.part('alerts'),
    dataDirectory: config.dataDirectory,
    afterMs: config.alerts.afterMs,
    cluster,
    checks: () => sources.monitoring.checks.reports(),
    self: () => cluster.membership?.self ?? standaloneMember(deps, sources, startedMs),
    ownPlan: () =>
      standalonePlan(config.alerts, {
        sourceName: sources.name(),
        roles: sources.monitoring.roles
          .descriptors()
          .map(({ id, needs, checks }) => ({ id, needs, checks, nodeIds: [uplink.nodeId] })),
      }),
  });
  uplink.follow({ alerts: alerts.configStore });
  return alerts;
}

/** This agent's member view when gossip is off. */
function standaloneMember(
  { uplink, host, version }: AgentDeps,
  { name, groups, cluster }: AlertSources,
  startedMs: number,
): MemberView {
  const metadata: MemberView['metadata'] = {
    id: uplink.nodeId,
    incarnation: 0,
    bootEpochMs: startedMs,
    name: name(),
    hostname: host.hostname,
    addresses: [],
    zone: cluster.zone,
    groups: [...groups.names()],
    groupsLeftOut: 0,
    roles: [],
    checks: NO_CHECKS,
    isRelay: false,
    canRelay: false,
    reachesServer: false,
    teller: 'none',
    agentVersion: version,
    protocol: [1, 1],
  };
  return {
    metadata,
    card: metadata,
    state: 'alive',
    sinceMs: startedMs,
    accusations: [],
    heardMs: null,
    roundTripMs: null,
  };
}

/** Routing for a standalone agent. Without routes, every channel receives every alert. */
export function standalonePlan(
  { channels, routes }: ResolvedAlertSettings,
  { sourceName, roles }: Pick<AlertPlan, 'sourceName' | 'roles'>,
): AlertPlan {
  const all = Object.entries(channels);
  const chosen = routes.map(({ to, rota, steps: later, hours, repeat, ...matcher }) => {
    const steps = [{ after: 0, to, rota }, ...later].map((step) => ({
      afterMs: step.after,
      channelIds: step.to,
      ...(step.rota && { rota: step.rota }),
    }));
    return { matcher, hours, repeatMs: repeat, steps };
  });
  return {
    sourceName,
    silences: [],
    roles,
    channels: all.map(([id, settings]) => ({
      id,
      name: describeChannel(settings).slice(0, 64),
      ...settings,
    })),
    routes: routesOrDefault(
      chosen.map((route, place) => alertRoute.parse({ name: `route ${place + 1}`, ...route })),
      Object.keys(channels),
    ),
  };
}
