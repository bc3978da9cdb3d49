/** The smoothed round-trip time to one member (RFC 6298 §2). */
export class RoundTrip {
  /** The monotonic time of its last response. */
  lastSeenMs: number;
  smoothedMs: number;
  #deviationMs: number;

  constructor(sampleMs: number, nowMs: number) {
    this.lastSeenMs = nowMs;
    this.smoothedMs = sampleMs;
    this.#deviationMs = sampleMs / 2;
  }

  add(sampleMs: number, nowMs: number): void {
    this.lastSeenMs = nowMs;
    this.#deviationMs += (Math.abs(this.smoothedMs - sampleMs) - this.#deviationMs) / 4;
    this.smoothedMs += (sampleMs - this.smoothedMs) / 8;
  }

  /** The response timeout. */
  get timeoutMs(): number {
    return this.smoothedMs + 4 * this.#deviationMs;
  }
}
