import type { SavedAlerts } from '@/common/alerting/alert-effects';
import type { AlertOrders } from '@/common/protocol/alert-orders';
import { AlertOrderBook, type AlertOrderBookDeps } from './alert-order-book';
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

/** What changes together is told together. */
const GATHER_MS = 2_000;

export function createAgentAlerts(deps: AlertOrderBookDeps & NodeAlertsDeps): AgentAlerts {
  const { database, bus, clock } = deps;
  const book = new AlertOrderBook(deps);
  return {
    ask: createNodeAlerts(deps),

    async *follow(nodeId, signal) {
      using changes = bus.follow(['alerts', 'zones', 'resync'], signal);
      let given = await book.ordersOf(nodeId, clock.nowMs());
      yield given.orders;
      for await (const _ of changes) {
        const changedMs = clock.nowMs();
        await new Promise<void>((resolve) => clock.after(GATHER_MS, resolve));
        if (signal.aborted) return;
        const next = await book.ordersOf(nodeId, changedMs);
        const isSame = next.text === given.text;
        given = next;
        if (!isSame) yield next.orders;
      }
    },

    async told(nodeId, told) {
      await keepHeard(database, { nodeId, told, atMs: clock.wallMs() });
      bus.publish({ kind: 'alerts', what: 'told', id: nodeId });
    },
  };
}
