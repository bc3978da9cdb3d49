import type { Clock } from '@/common/base/clock';
import { MINUTE_MS } from '@/common/base/duration';
import type { Capability } from '@/common/protocol/capabilities';
import type { Database } from '@/server/db/database';
import type { RequestNode } from '@/server/platform/requests/request-service';
import { findProbingNodes, type ProbingNode, type WantedNodes } from './probing-node-queries';

export interface ProbingDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly ask: RequestNode;
}

const AVOID_MS = 10 * MINUTE_MS;

/** Chooses the nodes that probe monitors or poll devices with the same requirements. */
export class NodeSelector {
  readonly #deps: ProbingDeps;
  readonly #capability: Capability;
  /** Until when nodes that failed are picked last. */
  readonly #avoided = new Map<string, number>();
  /** Running queries, shared by the targets of a round. */
  readonly #selections = new Map<string, Promise<readonly ProbingNode[]>>();

  constructor(deps: ProbingDeps, capability: Capability) {
    this.#deps = deps;
    this.#capability = capability;
  }

  /** @param preferred nodes that returned a result, which are picked before untried ones */
  select(wanted: WantedNodes, preferred: readonly string[]): Promise<readonly ProbingNode[]> {
    const { database, clock } = this.#deps;
    for (const [id, untilMs] of this.#avoided) {
      if (untilMs < clock.nowMs()) this.#avoided.delete(id);
    }
    const order = { capability: this.#capability, preferred, avoided: [...this.#avoided.keys()] };
    const key = JSON.stringify([wanted.nodes, wanted.group, wanted.probes, order]);
    const selection =
      this.#selections.get(key) ??
      findProbingNodes(database, wanted, order, clock.wallMs()).finally(() =>
        this.#selections.delete(key),
      );
    this.#selections.set(key, selection);
    return selection;
  }

  avoid(nodeId: string): void {
    this.#avoided.set(nodeId, this.#deps.clock.nowMs() + AVOID_MS);
  }

  stopAvoiding(nodeId: string): void {
    this.#avoided.delete(nodeId);
  }

  isAvoided(nodeId: string): boolean {
    return this.#avoided.has(nodeId);
  }
}
