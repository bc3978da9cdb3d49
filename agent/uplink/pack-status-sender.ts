import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { OutstandingStep } from '@/common/compliance/convergence';
import { toOutstandingReport } from '@/common/packs/node-convergence';
import type { PacksApplied } from '@/common/protocol/pack-deployments';

interface PackStatusSenderDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly send: (status: PacksApplied) => Promise<void>;
  /** Undefined if the server does not accept it. */
  readonly outstanding: (() => readonly OutstandingStep[]) | undefined;
}

const RETRY_MS = 5_000;

/**
 * Reports the applied revisions and the outstanding steps in one message, so that a revision is
 * never judged by the steps of its predecessor. Messages are sent one at a time.
 */
export class PackStatusSender {
  readonly #deps: PackStatusSenderDeps;
  #applied: PacksApplied | undefined;
  #sent: { readonly applied: PacksApplied; readonly steps: string } | undefined;
  #isSending = false;
  #cancelRetry: Cancel | undefined;

  constructor(deps: PackStatusSenderDeps) {
    this.#deps = deps;
  }

  applied(applied: PacksApplied): void {
    this.#applied = applied;
    void this.sendChanges();
  }

  stop(): void {
    this.#applied = undefined;
    this.#cancelRetry?.();
  }

  async sendChanges(): Promise<void> {
    const { clock, log, send, outstanding: read } = this.#deps;
    const applied = this.#applied;
    if (applied === undefined || this.#isSending) return;
    const outstanding = read && toOutstandingReport(read());
    const steps = JSON.stringify(outstanding ?? null);
    const isRepeated = this.#sent?.applied === applied;
    if (isRepeated && this.#sent?.steps === steps) return;
    this.#cancelRetry?.();
    this.#isSending = true;
    try {
      await send({ ...applied, ...(outstanding && { outstanding, isRepeated }) });
      this.#sent = { applied, steps };
    } catch (error) {
      this.#sent = undefined;
      log.info('failed to report pack status', { reason: messageOf(error) });
      if (this.#applied !== undefined)
        this.#cancelRetry = clock.after(RETRY_MS, () => void this.sendChanges());
      return;
    } finally {
      this.#isSending = false;
    }
    void this.sendChanges();
  }
}
