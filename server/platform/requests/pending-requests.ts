import type { Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import type { AgentResponse, RequestEnvelope } from '@/common/protocol/agent-request';

export type AgentResult = AgentResponse['answer'];

/** Maximum concurrent requests per agent, and across all agents of this server. */
const PER_NODE_MAX = 16;
const ALL_MAX = 512;

interface Listener {
  readonly onRequest: (asked: RequestEnvelope) => void;
}

interface Pending {
  readonly nodeId: string;
  readonly listener: Listener;
  readonly settle: (answer: AgentResult | AppError) => void;
}

/** Outstanding requests to agents connected to this server. */
export class PendingRequests {
  readonly #clock: Clock;
  readonly #listeners = new Map<string, Listener>();
  readonly #pending = new Map<string, Pending>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether the node's agent is subscribed on this server. */
  has(nodeId: string): boolean {
    return this.#listeners.has(nodeId);
  }

  /** Streams new requests to a node's agent until `signal` aborts. */
  async *follow(nodeId: string, signal: AbortSignal): AsyncGenerator<RequestEnvelope, void> {
    const waiting: RequestEnvelope[] = [];
    let wake = () => {};
    const listener: Listener = {
      onRequest(asked) {
        waiting.push(asked);
        wake();
      },
    };
    this.#listeners.set(nodeId, listener);
    const aborted = () => wake();
    signal.addEventListener('abort', aborted, { once: true });
    try {
      while (!signal.aborted) {
        const asked = waiting.shift();
        if (asked !== undefined) yield asked;
        else await new Promise<void>((resolve) => (wake = resolve));
      }
    } finally {
      signal.removeEventListener('abort', aborted);
      this.#leave(nodeId, listener);
    }
  }

  /**
   * @throws {AppError} UNREACHABLE if the agent is not connected here, disconnects or times out;
   *   BUSY for too many requests
   */
  async ask(nodeId: string, asked: RequestEnvelope, timeoutMs: number): Promise<AgentResult> {
    const listener = this.#listeners.get(nodeId);
    if (listener === undefined) throw new AppError('UNREACHABLE', 'The agent is not connected.');
    this.#checkRoom(nodeId);
    return new Promise((resolve, reject) => {
      const settle = (answer: AgentResult | AppError) => {
        this.#pending.delete(asked.id);
        cancel();
        if (AppError.is(answer)) reject(answer);
        else resolve(answer);
      };
      const cancel = this.#clock.after(timeoutMs, () => settle(noResponse(timeoutMs)));
      this.#pending.set(asked.id, { nodeId, listener, settle });
      listener.onRequest(asked);
    });
  }

  /** @returns false unless the request is pending for this node */
  answer(nodeId: string, { id, answer }: AgentResponse): boolean {
    const pending = this.#pending.get(id);
    if (pending === undefined || pending.nodeId !== nodeId) return false;
    pending.settle(answer);
    return true;
  }

  #checkRoom(nodeId: string): void {
    if (this.#pending.size >= ALL_MAX) {
      throw new AppError('BUSY', 'Too many pending agent requests; try again in a moment.');
    }
    const own = [...this.#pending.values()].filter((one) => one.nodeId === nodeId);
    if (own.length < PER_NODE_MAX) return;
    throw new AppError(
      'BUSY',
      `The agent already has ${PER_NODE_MAX} pending requests; try again in a moment.`,
    );
  }

  #leave(nodeId: string, listener: Listener): void {
    if (this.#listeners.get(nodeId) === listener) this.#listeners.delete(nodeId);
    for (const pending of [...this.#pending.values()]) {
      if (pending.listener !== listener) continue;
      pending.settle(new AppError('UNREACHABLE', 'The agent disconnected before responding.'));
    }
  }
}

export function noResponse(timeoutMs: number): AppError {
  const waited = formatDuration(timeoutMs);
  return new AppError('UNREACHABLE', `The agent did not respond within ${waited}.`);
}
