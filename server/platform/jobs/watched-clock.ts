import { AsyncResource } from 'node:async_hooks';
import type { Cancel, Clock } from '@/common/base/clock';
import { TOLERANCE_MS } from '@/common/base/retention-time';

/**
 * Detects steps as the wall clock is read. A step back takes effect once it is recorded, so that
 * not even a crash leaves data with an early date that nothing explains.
 */
export class WatchedClock implements Clock {
  readonly #clock: Clock;
  /** Wall time minus monotonic time. */
  #originMs: number;
  #isReported = false;
  #onStep: () => void = () => undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#originMs = clock.wallMs() - clock.nowMs();
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  wallMs(): number {
    const wallMs = this.#clock.wallMs();
    const stepMs = wallMs - this.nowMs() - this.#originMs;
    const isHeld = stepMs < -TOLERANCE_MS;
    if (!isHeld) this.#originMs += stepMs;
    if (Math.abs(stepMs) > TOLERANCE_MS && !this.#isReported) {
      this.#isReported = true;
      this.#onStep();
    }
    return isHeld ? Math.round(wallMs - stepMs) : wallMs;
  }

  after(delayMs: number, callback: () => void): Cancel {
    return this.#clock.after(delayMs, callback);
  }

  /** Adopts the host's time, once `record` has succeeded for it. */
  async adopt(record: (wallMs: number, nowMs: number) => Promise<void>): Promise<void> {
    const [wallMs, nowMs] = [this.#clock.wallMs(), this.nowMs()];
    await record(wallMs, nowMs);
    this.#originMs = wallMs - nowMs;
    this.#isReported = false;
  }

  /** Sets the only listener. It is called again only after `adopt`. */
  onStep(listener: () => void): void {
    // The clock may be read inside a transaction, whose context forbids other statements.
    this.#onStep = AsyncResource.bind(listener);
  }
}
