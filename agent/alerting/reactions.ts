import type { NodeGroups } from '@/agent/monitoring/detection/node-groups';
import type { Packs } from '@/agent/packs/pack-store';
import type { AgentEvents } from '@/agent/platform/agent-events';
import type { AgentDeps } from '@/agent/runtime/agent-deps';
import { type AlertSources, createFallbackAlerting } from './fallback/create-fallback-alerting';
import type { FallbackAlerting } from './fallback/fallback-alerting';
import { FlapFilter } from './handlers/flap-filter';
import { HandlerRunner } from './handlers/handler-runner';

export interface ReactionSources extends AlertSources {
  readonly groups: NodeGroups;
  readonly bus: AgentEvents;
}

/** The agent's automatic responses to events: pack handlers and notifications. */
export class Reactions {
  readonly alerts: FallbackAlerting;
  readonly handlers: HandlerRunner;

  constructor(deps: AgentDeps, sources: ReactionSources) {
    const { clock, log, variables, uplink } = deps;
    const { name, groups, cluster, bus } = sources;
    this.handlers = new HandlerRunner({
      clock,
      log: log.part('handlers'),
      variables,
      node: () => ({ id: uplink.nodeId, name: name(), groups: groups.all() }),
      ran: (text) => uplink.sink.event({ kind: 'execution', atMs: clock.wallMs(), text }),
    });
    this.handlers.use(deps.packs.handlers);
    this.alerts = createFallbackAlerting(deps, sources);
    cluster.onChange((change) => this.handlers.dispatch({ on: 'node', change }));
    const flaps = new FlapFilter();
    bus.on('checkChanged', (check, changes) => {
      const before = flaps.before(check, changes);
      if (check.applies) this.handlers.dispatch({ on: 'check', check, before });
    });
    bus.on('groupChanged', (change) => this.handlers.dispatch({ on: 'group', change }));
    bus.on('complianceChanged', (rules, before) =>
      this.handlers.dispatch({ on: 'compliance', rules, before }),
    );
  }

  start(): void {
    this.alerts.start();
  }

  stop(): Promise<void> {
    return this.alerts.stop();
  }

  usePacks({ handlers }: Packs): void {
    this.handlers.use(handlers);
  }
}
