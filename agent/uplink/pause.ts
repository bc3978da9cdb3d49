import type { Cancel, Clock } from '@/common/base/clock';

/** An interruptible wait, for one waiter at a time. */
export class Pause {
  readonly #clock: Clock;
  #wake: (() => void) | undefined;
  #idle = false;
  #woken = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async forMs(delayMs: number): Promise<void> {
    let cancel: Cancel | undefined;
    await this.#wait(false, (wake) => {
      cancel = this.#clock.after(delayMs, wake);
    });
    cancel?.();
  }

  /** Waits at most `delayMs`. Returns immediately if woken since the last call. */
  async untilWoken(delayMs = Number.POSITIVE_INFINITY): Promise<void> {
    let cancel: Cancel | undefined;
    if (!this.#woken) {
      await this.#wait(true, (wake) => {
        if (Number.isFinite(delayMs)) cancel = this.#clock.after(delayMs, wake);
      });
    }
    cancel?.();
    this.#woken = false;
  }

  /** Ends the current or next `untilWoken`, but not a timed sleep. */
  endIfIdle(): void {
    this.#woken = true;
    if (this.#idle) this.#wake?.();
  }

  /** Ends any wait. */
  end(): void {
    this.#woken = true;
    this.#wake?.();
  }

  async #wait(idle: boolean, arm: (wake: () => void) => void): Promise<void> {
    this.#idle = idle;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      arm(resolve);
    });
    this.#idle = false;
    this.#wake = undefined;
  }
}
