import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { RequestEnvelope } from '@/common/protocol/agent-request';
import type { Bus, LiveEventOf } from '../live/bus';
import { type AgentResult, noResponse, type PendingRequests } from './pending-requests';
import type { RequestStore } from './request-store';

export interface RequestRelayDeps {
  readonly store: RequestStore;
  readonly pendingRequests: PendingRequests;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
}

/** The deadline for a server to accept the request. Otherwise the agent counts as disconnected. */
export const ACCEPT_TIMEOUT_MS = 3_000;
/** Extra time for relaying the response. */
const RETURN_MS = 1_000;
const PENDING_MAX = 256;

interface Pending {
  readonly accepted: () => void;
  readonly settle: (answer: AgentResult | AppError | undefined) => void;
}

/**
 * Relays agent requests between servers that share a database. A row holds the request and
 * response, and the bus carries IDs.
 */
export class RequestRelay {
  readonly #deps: RequestRelayDeps;
  readonly #pending = new Map<string, Pending>();
  readonly #stopping = new AbortController();

  constructor(deps: RequestRelayDeps) {
    this.#deps = deps;
  }

  start(): void {
    void this.#receiveRequests();
    void this.#receiveResponses();
    void this.#recoverGaps();
  }

  stop(): void {
    this.#stopping.abort();
  }

  /**
   * @returns `undefined` if the agent is not connected to any server
   * @throws {AppError} UNREACHABLE on timeout; BUSY for too many requests
   */
  async ask(
    nodeId: string,
    asked: RequestEnvelope,
    timeoutMs: number,
  ): Promise<AgentResult | undefined> {
    if (this.#pending.size >= PENDING_MAX) {
      throw new AppError('BUSY', 'Too many pending agent requests; try again in a moment.');
    }
    const { store, bus } = this.#deps;
    const { id } = asked;
    await store.add(nodeId, asked);
    try {
      const answered = this.#waitFor(id, timeoutMs);
      bus.publish({ kind: 'question', nodeId, id });
      return await answered;
    } finally {
      await store
        .remove(id)
        .catch((error: unknown) => this.#warn('failed to remove a request', error));
    }
  }

  #waitFor(id: string, timeoutMs: number): Promise<AgentResult | undefined> {
    const { clock } = this.#deps;
    return new Promise((resolve, reject) => {
      const settle: Pending['settle'] = (answer) => {
        this.#pending.delete(id);
        cancel();
        if (AppError.is(answer)) reject(answer);
        else resolve(answer);
      };
      let cancel = clock.after(ACCEPT_TIMEOUT_MS, () => settle(undefined));
      const accepted = () => {
        cancel();
        cancel = clock.after(timeoutMs + RETURN_MS, () => settle(noResponse(timeoutMs)));
      };
      this.#pending.set(id, { accepted, settle });
    });
  }

  async #receiveRequests(): Promise<void> {
    for await (const events of this.#deps.bus.follow('question', this.#stopping.signal)) {
      for (const event of events)
        if (this.#deps.pendingRequests.has(event.nodeId)) void this.#answer(event);
    }
  }

  async #receiveResponses(): Promise<void> {
    for await (const events of this.#deps.bus.follow('answer', this.#stopping.signal)) {
      for (const { id, isTaken } of events) {
        if (isTaken) this.#pending.get(id)?.accepted();
        else await this.#look(id);
      }
    }
  }

  async #recoverGaps(): Promise<void> {
    for await (const _ of this.#deps.bus.follow('resync', this.#stopping.signal)) {
      for (const id of [...this.#pending.keys()]) await this.#look(id);
    }
  }

  async #look(id: string): Promise<void> {
    if (!this.#pending.has(id)) return;
    try {
      const answer = await this.#deps.store.answerTo(id);
      if (answer !== undefined) this.#pending.get(id)?.settle(answer);
    } catch (error) {
      this.#warn('failed to read a relayed response', error);
    }
  }

  /** Handles another server's request from the database. */
  async #answer({ nodeId, id }: LiveEventOf<'question'>): Promise<void> {
    const { store, pendingRequests, bus } = this.#deps;
    try {
      const asked = await store.find(nodeId, id);
      if (asked === undefined || !pendingRequests.has(nodeId)) return;
      bus.publish({ kind: 'answer', nodeId, id, isTaken: true });
      const answer = await pendingRequests.ask(nodeId, asked, ANSWER_MS).catch(refusalOf);
      await store.answer(nodeId, id, answer);
      bus.publish({ kind: 'answer', nodeId, id, isTaken: false });
    } catch (error) {
      this.#warn('failed to handle a relayed request', error);
    }
  }

  #warn(message: string, error: unknown): void {
    this.#deps.log.warn(message, { reason: messageOf(error) });
  }
}

/** Longer than the requester's timeout. */
const ANSWER_MS = 80_000;

function refusalOf(error: unknown): AgentResult {
  if (!AppError.is(error)) throw error;
  const code = error.code === 'BUSY' ? 'BUSY' : 'FAILED';
  return { is: 'refused', code, message: error.message };
}
