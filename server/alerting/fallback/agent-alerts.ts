import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { FallbackConfig } from '@/common/protocol/fallback-config';
import type { FallbackConfigCacheDeps } from './fallback-config-cache';
import { FallbackConfigFeed } from './fallback-config-feed';
import { saveFallbackLog } from './fallback-log-store';
import { createNodeAlerts, type NodeAlerts, type NodeAlertsDeps } from './node-alerts';

/** What agents are told of alerts, and what they say to it. */
export interface AgentAlerts {
  /** What this node needs to tell people without a server, now and whenever it changes, until `signal` ends. */
  follow(nodeId: string, signal: AbortSignal): AsyncIterable<FallbackConfig>;
  /** What it told people while no server did: alerting goes on from that. */
  told(nodeId: string, told: SavedAlerts): Promise<void>;
  readonly ask: NodeAlerts;
}

export function createAgentAlerts(deps: FallbackConfigCacheDeps & NodeAlertsDeps): AgentAlerts {
  const { database, bus, clock } = deps;
  const feed = new FallbackConfigFeed(deps);
  return {
    ask: createNodeAlerts(deps),
    follow: (nodeId, signal) => feed.follow(nodeId, signal),

    async told(nodeId, told) {
      await saveFallbackLog(database, { nodeId, told, atMs: clock.wallMs() });
      bus.publish({ kind: 'alerts', what: 'told', id: nodeId });
    },
  };
}
