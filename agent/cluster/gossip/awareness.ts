/**
 * Local health (Lifeguard §IV-A); 0 is healthy. The score rises when a probe fails without nacks
 * from the helpers, and when this agent is suspected.
 */
export class Awareness {
  readonly #scoreMax: number;
  #score = 0;

  constructor(scoreMax: number) {
    this.#scoreMax = scoreMax;
  }

  get score(): number {
    return this.#score;
  }

  /** The multiplier for probe intervals and timeouts. */
  get scale(): number {
    return 1 + this.#score;
  }

  /** @param by positive for worse health, negative for better */
  change(by: number): void {
    this.#score = Math.min(this.#scoreMax, Math.max(0, this.#score + by));
  }
}
