import { z } from 'zod';
import { messageOf } from '@/common/base/errors';
import {
  BASIC_PROBES_PER_REQUEST,
  isLongProbe,
  PROBES_PER_REQUEST,
  type Probe,
  type ProbeResult,
  probeResult,
} from '@/common/monitoring/probe';
import { PROBE_TIMEOUT_MS_LIMIT } from '@/common/monitoring/probe-definition';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { ProbingNode } from './probing-node-queries';

interface Waiting {
  readonly probe: Probe;
  readonly resolve: (result: ProbeResult) => void;
}

interface NodeQueue {
  readonly key: string;
  readonly isLong: boolean;
  readonly waiting: Waiting[];
  requests: number;
}

/** An agent serves four requests at a time; one stays free for users. */
const REQUESTS_PER_NODE = 3;
const LONG_REQUEST = { timeoutMs: PROBE_TIMEOUT_MS_LIMIT + 10_000 };
/** Agent frames are limited to a megabyte, and a character may need three bytes. */
const REQUEST_LENGTH_MAX = 250_000;

/**
 * Sends probes to agents. Probes for the same node share a request, which lasts as long as the
 * slowest of them, so long probes have a queue of their own.
 */
export class ProbeQueue {
  readonly #ask: RequestNode;
  readonly #queues = new Map<string, NodeQueue>();

  constructor(ask: RequestNode) {
    this.#ask = ask;
  }

  /** Never rejects: a failed request gives `unknown`. */
  send(node: ProbingNode, probe: Probe): Promise<ProbeResult> {
    if (JSON.stringify(probe).length > REQUEST_LENGTH_MAX)
      return Promise.resolve(noResult(`the request exceeds ${REQUEST_LENGTH_MAX} characters`));
    const isLong = isLongProbe(probe);
    const key = `${node.id} ${isLong}`;
    const queue = this.#queues.get(key) ?? { key, isLong, waiting: [], requests: 0 };
    this.#queues.set(key, queue);
    return new Promise((resolve) => {
      queue.waiting.push({ probe, resolve });
      if (queue.requests < REQUESTS_PER_NODE) void this.#drain(node, queue);
    });
  }

  async #drain({ id, capabilities }: ProbingNode, queue: NodeQueue): Promise<void> {
    queue.requests += 1;
    const limit = capabilities?.includes('probe-definitions')
      ? PROBES_PER_REQUEST
      : BASIC_PROBES_PER_REQUEST;
    // Lets the other probes of this round join.
    await Promise.resolve();
    while (queue.waiting.length > 0) {
      const batch = nextBatch(queue.waiting, limit);
      try {
        const response = await this.#ask(
          id,
          { ask: 'probe', probes: batch.map(({ probe }) => probe) },
          queue.isLong ? LONG_REQUEST : {},
        );
        const results = parseResponse(
          response,
          bySchema(z.array(probeResult).length(batch.length)),
        );
        for (const [index, result] of results.entries()) batch[index]?.resolve(result);
      } catch (error) {
        for (const { resolve } of batch) resolve(noResult(messageOf(error)));
      }
    }
    queue.requests -= 1;
    if (queue.requests === 0) this.#queues.delete(queue.key);
  }
}

export function noResult(output: string): ProbeResult {
  return { state: 'unknown', output, latencyMs: null };
}

function nextBatch(waiting: Waiting[], limit: number): Waiting[] {
  let length = 0;
  const end = waiting.slice(0, limit).findIndex(({ probe }) => {
    length += JSON.stringify(probe).length;
    return length > REQUEST_LENGTH_MAX;
  });
  return waiting.splice(0, end === -1 ? limit : end);
}
