import type { Cancel, Clock } from './clock';
import { messageOf } from './errors';

export interface JobOptions {
  readonly clock: Clock;
  /** The pause after a run that returns no other, that fails, or that is skipped. */
  readonly pauseMs: number;
  /**
   * May return the pause before the next run. After `Infinity`, the job waits to be woken.
   * The signal aborts when the job stops.
   */
  readonly run:
    | ((signal: AbortSignal) => Promise<number>)
    | ((signal: AbortSignal) => Promise<void>);
  /** Called when a run fails before the job stops. Without it, a failure is an unhandled rejection. */
  readonly onError?: (reason: string) => void;
  /** Runs are skipped while it is not held. */
  readonly claim?: { readonly isHeld: boolean };
  /** Called for each skipped run, to discard state that the claim's holder may change. */
  readonly onStandby?: () => void;
}

/** Runs work repeatedly, one run at a time. Nothing runs before the first `start` or wake. */
export class Job {
  readonly #options: JobOptions;
  readonly #stop = new AbortController();
  #runs: Promise<void> = Promise.resolve();
  #isQueued = false;
  #dueMs = Number.POSITIVE_INFINITY;
  #cancel: Cancel = () => undefined;

  constructor(options: JobOptions) {
    this.#options = options;
  }

  /** Aborts when the job stops. */
  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /** Schedules the first run after one pause. */
  start(): this {
    this.wakeWithin(this.#options.pauseMs);
    return this;
  }

  /**
   * Runs now, or after the current run. Calls during a run share one further run.
   * @returns a promise that resolves when that run ends, and never rejects
   */
  wake(): Promise<void> {
    if (!this.#isQueued) this.#runs = this.#runs.then(() => this.#run());
    this.#isQueued = true;
    return this.#runs;
  }

  /** Wakes the job after `delayMs`, unless a run starts earlier. */
  wakeWithin(delayMs: number): void {
    const { clock } = this.#options;
    const dueMs = clock.nowMs() + delayMs;
    if (this.signal.aborted || this.#dueMs <= dueMs) return;
    this.#cancel();
    this.#dueMs = dueMs;
    this.#cancel = clock.after(delayMs, () => void this.wake());
  }

  /** Resolves when the current and the queued run have ended. */
  idle(): Promise<void> {
    return this.#runs;
  }

  /** Prevents further runs at once, and resolves when the current run has ended. */
  stop(): Promise<void> {
    this.#stop.abort();
    this.#cancel();
    return this.#runs;
  }

  async #run(): Promise<void> {
    const { run, claim, onStandby, onError } = this.#options;
    let { pauseMs } = this.#options;
    this.#isQueued = false;
    this.#dueMs = Number.POSITIVE_INFINITY;
    this.#cancel();
    if (this.signal.aborted) return;
    try {
      if (claim?.isHeld === false) onStandby?.();
      else pauseMs = (await run(this.signal)) ?? pauseMs;
    } catch (error) {
      if (onError === undefined) void Promise.reject(error);
      else if (!this.signal.aborted) onError(messageOf(error));
    }
    this.wakeWithin(pauseMs);
  }
}
