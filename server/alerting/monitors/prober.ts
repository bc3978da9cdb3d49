import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { ProbedMonitor } from '@/common/monitoring/monitor';
import { plainResult, quorumResult } from '@/common/monitoring/monitor-state';
import type { MonitorResult, NodeProbeResult } from '@/common/monitoring/monitor-view';
import {
  BASIC_PROBES_PER_REQUEST,
  type Probe,
  type ProbeResult,
  probeResult,
} from '@/common/monitoring/probe';
import { probeOf } from '@/common/monitoring/probe-request';
import type { Database } from '@/server/db/database';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';
import { findProbingNodes, type ProbingNode } from './probing-node-queries';

export interface ProberDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly ask: RequestNode;
}

interface Waiting {
  readonly probe: Probe;
  readonly resolve: (result: ProbeResult) => void;
}

interface NodeQueue {
  readonly waiting: Waiting[];
  requests: number;
}

/** An agent serves four requests at a time; the others stay free for users. */
const REQUESTS_PER_NODE = 2;
const AVOID_MS = 10 * 60_000;
const SELECTIONS_MAX = 3;

/** Runs monitors on agents. Probes for the same node share a request. */
export class Prober {
  readonly #deps: ProberDeps;
  readonly #queues = new Map<string, NodeQueue>();
  /** Until when nodes that could not probe are picked last. */
  readonly #avoided = new Map<string, number>();
  /** Nodes that have returned a result. They are picked before untried nodes, which may fail. */
  readonly #preferred = new Set<string>();

  constructor(deps: ProberDeps) {
    this.#deps = deps;
  }

  async run(monitor: ProbedMonitor): Promise<MonitorResult> {
    const results = new Map<string, NodeProbeResult>();
    let nodes: readonly ProbingNode[] = [];
    // Replace automatically picked nodes that cannot probe, such as those with an older agent.
    for (let round = 0; round < SELECTIONS_MAX; round++) {
      nodes = await this.#select(monitor);
      const untried = nodes.filter(({ id }) => !results.has(id));
      await Promise.all(
        untried.map(async (node) => results.set(node.id, await this.#probe(node, monitor))),
      );
      if (untried.every(({ id }) => results.get(id)?.state !== 'unknown')) break;
    }
    if (nodes.length === 0) {
      return plainResult(
        'unknown',
        `no live node ${monitor.group === '' ? 'is available' : `matches ${monitor.group}`}`,
      );
    }
    const absent: NodeProbeResult = {
      node: 'server',
      state: 'unknown',
      output: 'not enough live nodes',
      latencyMs: null,
    };
    const wanted = monitor.nodes.length > 0 ? nodes.length : monitor.probes;
    const votes = Array.from(
      { length: wanted },
      (_, index) => results.get(nodes[index]?.id ?? '') ?? absent,
    );
    return quorumResult(votes, monitor.quorum);
  }

  #select(monitor: ProbedMonitor): Promise<readonly ProbingNode[]> {
    const { database, clock } = this.#deps;
    for (const [id, untilMs] of this.#avoided)
      if (untilMs < clock.nowMs()) this.#avoided.delete(id);
    const order = { preferred: [...this.#preferred], avoided: [...this.#avoided.keys()] };
    return findProbingNodes(database, monitor, order, clock.wallMs());
  }

  async #probe({ id, name }: ProbingNode, monitor: ProbedMonitor): Promise<NodeProbeResult> {
    const queue = this.#queues.get(id) ?? { waiting: [], requests: 0 };
    this.#queues.set(id, queue);
    const result = await new Promise<ProbeResult>((resolve) => {
      queue.waiting.push({ probe: probeOf(monitor), resolve });
      if (queue.requests < REQUESTS_PER_NODE) void this.#drain(id, queue);
    });
    if (result.state === 'unknown') this.#avoided.set(id, this.#deps.clock.nowMs() + AVOID_MS);
    else this.#preferred.add(id);
    return { ...result, node: name };
  }

  async #drain(nodeId: string, queue: NodeQueue): Promise<void> {
    queue.requests += 1;
    while (queue.waiting.length > 0) {
      const batch = nextBatch(queue.waiting);
      try {
        const probes = batch.map(({ probe }) => probe);
        const response = await this.#deps.ask(nodeId, { ask: 'probe', probes });
        const results = parseResponse(
          response,
          bySchema(z.array(probeResult).length(batch.length)),
        );
        for (const [index, result] of results.entries()) batch[index]?.resolve(result);
      } catch (error) {
        for (const { resolve } of batch)
          resolve({ state: 'unknown', output: messageOf(error), latencyMs: null });
      }
    }
    queue.requests -= 1;
    if (queue.requests === 0) this.#queues.delete(nodeId);
  }
}

/** Keeps probes that an older agent rejects apart from those that it can run. */
function nextBatch(waiting: Waiting[]): Waiting[] {
  const needs = waiting
    .slice(0, BASIC_PROBES_PER_REQUEST)
    .map(({ probe }) => probe.type === 'definition');
  const end = needs.indexOf(!needs[0]);
  return waiting.splice(0, end === -1 ? needs.length : end);
}
