import type { Condition } from '../alert';
import { isLikeCheck } from '../problem-sources';
import type { AlertFleet } from './alert-settings';
import { OutageRegistry } from './outage-registry';
import type { Suppression } from './suppression';

type Hidden = Extract<Suppression, { by: 'node-down' | 'node-returned' | 'relays-down' }>;

const NODE_DOWN: Hidden = { by: 'node-down', untilMs: null };
const RELAYS_DOWN: Hidden = { by: 'relays-down', untilMs: null };

/** Finds subjects hidden by a failed node or failed relays. */
export class Reachability {
  relays: AlertFleet['relays'];
  /** By node ID. */
  readonly nodes = new OutageRegistry();

  constructor(relays: AlertFleet['relays']) {
    this.relays = relays;
  }

  hiding(condition: Condition): Hidden | null {
    const { kind, nodeId, zone } = condition;
    if (nodeId === null || (kind === 'external' && !isLikeCheck(condition))) return null;
    if (kind !== 'node') {
      const outage = this.nodes.find(nodeId);
      if (outage?.untilMs === null) return NODE_DOWN;
      if (outage !== undefined) return { by: 'node-returned', untilMs: outage.untilMs };
    }
    return this.#isCutOff(nodeId, zone) ? RELAYS_DOWN : null;
  }

  /** Whether no relay in the zone has been up long enough for its nodes to reconnect. */
  #isCutOff(nodeId: string, zone: string): boolean {
    const relays = Object.hasOwn(this.relays, zone) ? (this.relays[zone] ?? []) : [];
    if (relays.length === 0 || relays.includes(nodeId)) return false;
    return relays.every((relay) => this.nodes.find(relay) !== undefined);
  }

  get nodesDown(): number {
    let count = 0;
    for (const { severity, isAgentStopped } of this.nodes.wrong()) {
      if (severity === 'critical' && !isAgentStopped) count += 1;
    }
    return count;
  }
}
