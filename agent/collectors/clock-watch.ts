import type { Clock } from '@/common/base/clock';

const JUMP_MS_MIN = 5_000;

/**
 * Detects a clock step or a suspend from the divergence of wall and monotonic time between calls.
 * NTP slewing stays below the threshold.
 */
export class ClockWatch {
  readonly #clock: Clock;
  #offsetMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#offsetMs = clock.wallMs() - clock.nowMs();
  }

  /** @returns the wall-clock jump since the last call, positive if forward; 0 for none */
  jumpMs(): number {
    const offsetMs = this.#clock.wallMs() - this.#clock.nowMs();
    const jumpMs = offsetMs - this.#offsetMs;
    this.#offsetMs = offsetMs;
    return Math.abs(jumpMs) > JUMP_MS_MIN ? jumpMs : 0;
  }
}
