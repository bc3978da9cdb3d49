import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { RequestService } from '@/server/platform/requests/request-service';
import type { SuspectedNode } from './opinion-store';

export interface LivenessProbesDeps {
  readonly requests: RequestService;
  readonly clock: Clock;
  readonly log: Log;
  /** Called when a result arrives that was still pending in `take`. */
  readonly onAnswer: () => void;
}

type Asked = Pick<SuspectedNode, 'id' | 'lastReportMs'>;

interface Asking extends Asked {
  /** Whether the peers' verdict arrived before the probe finished. */
  isAwaited: boolean;
  answer?: { readonly isHere: boolean; readonly atMs: number };
}

const ANSWER_MS = 2_000;
/** Longer than a confirmed suspicion lasts within one site. */
const RETENTION_MS = 5_000;
const ASKED_AT_ONCE = 128;

/**
 * Probes nodes over their sessions. Probes are independent, so a timeout delays no other verdict.
 */
export class LivenessProbes {
  readonly #deps: LivenessProbesDeps;
  readonly #byNode = new Map<string, Asking>();
  readonly #waiting: Asking[] = [];
  readonly #askers = new Set<Promise<void>>();

  constructor(deps: LivenessProbesDeps) {
    this.#deps = deps;
  }

  /** Starts early, so that the probe timeout overlaps the suspicion timeout. */
  probeEarly(node: Asked): void {
    if (!this.#byNode.has(node.id)) this.#ask(node, false);
  }

  /**
   * Consumes a result.
   * @returns whether the node responded; undefined while the probe is pending
   */
  take(node: Asked): boolean | undefined {
    const asking = this.#byNode.get(node.id);
    if (asking !== undefined && asking.answer === undefined) {
      asking.isAwaited = true;
      return undefined;
    }
    this.#byNode.delete(node.id);
    // A suspect that responded may have died since, and one that timed out may have reported.
    if (asking?.answer?.isHere === true && asking.isAwaited) return true;
    if (asking?.answer?.isHere === false && asking.lastReportMs === node.lastReportMs) return false;
    this.#ask(node, true);
    return undefined;
  }

  /** Discards unconsumed results that are too old for a verdict. */
  forgetOld(): void {
    const nowMs = this.#deps.clock.nowMs();
    for (const [id, { answer }] of this.#byNode) {
      if (answer !== undefined && nowMs - answer.atMs > RETENTION_MS) this.#byNode.delete(id);
    }
  }

  /** Resolves when no probe is pending. */
  async idle(): Promise<void> {
    await Promise.all(this.#askers);
  }

  async stop(): Promise<void> {
    this.#waiting.length = 0;
    await this.idle();
  }

  #ask({ id, lastReportMs }: Asked, isAwaited: boolean): void {
    const asking = { id, lastReportMs, isAwaited };
    this.#byNode.set(id, asking);
    this.#waiting.push(asking);
    if (this.#askers.size < ASKED_AT_ONCE) this.#askNext();
  }

  #askNext(): void {
    const asking = this.#waiting.shift();
    if (asking === undefined) return;
    const asker = this.#awaitResponse(asking).then(() => {
      this.#askers.delete(asker);
      this.#askNext();
    });
    this.#askers.add(asker);
  }

  async #awaitResponse(asking: Asking): Promise<void> {
    const { clock, log, onAnswer } = this.#deps;
    try {
      asking.answer = { isHere: await this.#answers(asking.id), atMs: clock.nowMs() };
      if (asking.isAwaited) onAnswer();
    } catch (error) {
      this.#byNode.delete(asking.id);
      log.warn('failed to probe a node', { node: asking.id, reason: messageOf(error) });
    }
  }

  /** Any response proves that the node is alive. */
  async #answers(nodeId: string): Promise<boolean> {
    try {
      await this.#deps.requests.ask(nodeId, { ask: 'presence' }, { timeoutMs: ANSWER_MS });
      return true;
    } catch (error) {
      if (!AppError.is(error)) throw error;
      return error.code !== 'UNREACHABLE' && error.code !== 'NOT_FOUND';
    }
  }
}
