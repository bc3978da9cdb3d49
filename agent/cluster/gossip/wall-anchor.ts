import type { Clock } from '@/common/base/clock';

/** Above the jitter between two clock readings, and below a manual clock change. */
const JUMP_MS = 1_000;

/** Converts monotonic times to wall-clock times, consistently unless the wall clock is set. */
export class WallAnchor {
  readonly #clock: Clock;
  #offsetMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#offsetMs = this.#nowOffsetMs();
  }

  wallOf(nowMs: number): number {
    const offsetMs = this.#nowOffsetMs();
    if (Math.abs(offsetMs - this.#offsetMs) > JUMP_MS) this.#offsetMs = offsetMs;
    return Math.max(0, Math.round(nowMs + this.#offsetMs));
  }

  #nowOffsetMs(): number {
    return this.#clock.wallMs() - this.#clock.nowMs();
  }
}
