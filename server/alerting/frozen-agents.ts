import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import { probeResult } from '@/common/monitoring/probe';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';

const PROBE_EVERY_MS = 30_000;
const PROBE_TIMEOUT_MS = 3_000;
/** Many nodes that fail together are not frozen agents. */
const NODES_MAX = 20;

interface Finding {
  dueMs: number;
  isAccepting: boolean;
}

/**
 * Distinguishes a frozen agent from a host that is down, which look the same in gossip. The kernel
 * of a running host still accepts a peer's connection to the gossip port.
 */
export class FrozenAgents {
  readonly #clock: Clock;
  readonly #ask: RequestNode;
  readonly #findings = new Map<string, Finding>();

  constructor(clock: Clock, ask: RequestNode) {
    this.#clock = clock;
    this.#ask = ask;
  }

  /** Forgets the nodes that are no longer down. */
  keepOnly(nodeIds: readonly string[]): void {
    for (const id of this.#findings.keys()) if (!nodeIds.includes(id)) this.#findings.delete(id);
  }

  /** Returns the latest finding, and starts another probe if one is due. */
  isFrozen(nodeId: string, address: string, peerId: string): boolean {
    const known = this.#findings.get(nodeId);
    if (known === undefined && this.#findings.size >= NODES_MAX) return false;
    const finding = known ?? { dueMs: 0, isAccepting: false };
    this.#findings.set(nodeId, finding);
    if (finding.dueMs <= this.#clock.nowMs()) {
      finding.dueMs = Number.POSITIVE_INFINITY;
      void this.#isAccepting(address, peerId).then((isAccepting) => {
        // A host that is down is not probed again, or its return would look like a frozen agent.
        if (isAccepting) finding.dueMs = this.#clock.nowMs() + PROBE_EVERY_MS;
        finding.isAccepting = isAccepting;
      });
    }
    return finding.isAccepting;
  }

  async #isAccepting(address: string, peerId: string): Promise<boolean> {
    const [, host = '', port = ''] = /^\[?(.+?)\]?:(\d+)$/.exec(address) ?? [];
    const probe = { type: 'tcp', host, port: Number(port), timeoutMs: PROBE_TIMEOUT_MS } as const;
    try {
      const response = await this.#ask(peerId, { ask: 'probe', probes: [probe] });
      return parseResponse(response, bySchema(z.array(probeResult)))[0]?.state === 'ok';
    } catch {
      // Without the peer's answer, the node counts as down.
      return false;
    }
  }
}
