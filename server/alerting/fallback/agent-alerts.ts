import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { FallbackConfig } from '@/common/protocol/fallback-config';
import type { FallbackConfigCacheDeps } from './fallback-config-cache';
import { FallbackConfigFeed } from './fallback-config-feed';
import { saveFallbackLog } from './fallback-log-store';
import { createNodeAlerts, type NodeAlerts, type NodeAlertsDeps } from './node-alerts';

/** The alerting side of agent sessions. */
export interface AgentAlerts {
  /** Streams a node's fallback configuration until `signal` aborts. */
  follow(nodeId: string, signal: AbortSignal): AsyncIterable<FallbackConfig>;
  /** Pushes every changed configuration at once. */
  flush(): Promise<void>;
  /** Records the node's fallback notifications, from which alerting continues. */
  recordNotifications(nodeId: string, notified: SavedAlerts): Promise<void>;
  readonly ask: NodeAlerts;
}

export function createAgentAlerts(deps: FallbackConfigCacheDeps & NodeAlertsDeps): AgentAlerts {
  const { database, bus, clock } = deps;
  const feed = new FallbackConfigFeed(deps);
  return {
    ask: createNodeAlerts(deps),
    follow: (nodeId, signal) => feed.follow(nodeId, signal),
    flush: () => feed.flush(),

    async recordNotifications(nodeId, saved) {
      await saveFallbackLog(database, { nodeId, told: saved, atMs: clock.wallMs() });
      bus.publish({ kind: 'alerts', what: 'told', id: nodeId });
    },
  };
}
