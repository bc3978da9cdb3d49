import type { SavedAlerts } from '@/common/alerting/alert-effects';
import type { AlertOrders } from '@/common/protocol/alert-orders';
import type { AlertOrderBookDeps } from './alert-order-book';
import { AlertOrderFeed } from './alert-order-feed';
import { keepHeard } from './heard-store';
import { createNodeAlerts, type NodeAlerts, type NodeAlertsDeps } from './node-alerts';

/** What agents are told of alerts, and what they say to it. */
export interface AgentAlerts {
  /** What this node needs to tell people without a server, now and whenever it changes, until `signal` ends. */
  follow(nodeId: string, signal: AbortSignal): AsyncIterable<AlertOrders>;
  /** What it told people while no server did: alerting goes on from that. */
  told(nodeId: string, told: SavedAlerts): Promise<void>;
  readonly ask: NodeAlerts;
}

export function createAgentAlerts(deps: AlertOrderBookDeps & NodeAlertsDeps): AgentAlerts {
  const { database, bus, clock } = deps;
  const feed = new AlertOrderFeed(deps);
  return {
    ask: createNodeAlerts(deps),
    follow: (nodeId, signal) => feed.follow(nodeId, signal),

    async told(nodeId, told) {
      await keepHeard(database, { nodeId, told, atMs: clock.wallMs() });
      bus.publish({ kind: 'alerts', what: 'told', id: nodeId });
    },
  };
}
