/**
 * How far a counter may trail the highest. A sender's last 1,024 frames may arrive in any order.
 */
const WINDOW = 1_024;
const WORDS = WINDOW / 32;

/**
 * The counters already accepted from one run of a sender (RFC 6479, without its block
 * optimisation).
 */
export class ReplayWindow {
  readonly epochMs: number;
  #highest: number;
  readonly #accepted: Uint32Array;

  /** @param highest all counters up to it count as accepted; -1 for none */
  constructor(epochMs: number, highest: number) {
    this.epochMs = epochMs;
    this.#highest = highest;
    this.#accepted = new Uint32Array(WORDS).fill(0xffff_ffff);
  }

  get highest(): number {
    return this.#highest;
  }

  has(counter: number): boolean {
    if (counter > this.#highest) return false;
    if (counter <= this.#highest - WINDOW) return true;
    return ((this.#accepted[wordOf(counter)] ?? 0) & bitOf(counter)) !== 0;
  }

  take(counter: number): void {
    const cleared = Math.min(counter - this.#highest, WINDOW);
    for (let passed = counter; passed > counter - cleared; passed--) this.#clear(passed);
    if (counter > this.#highest) this.#highest = counter;
    const word = wordOf(counter);
    this.#accepted[word] = (this.#accepted[word] ?? 0) | bitOf(counter);
  }

  #clear(counter: number): void {
    if (counter < 0) return;
    const word = wordOf(counter);
    this.#accepted[word] = (this.#accepted[word] ?? 0) & ~bitOf(counter);
  }
}

function wordOf(counter: number): number {
  return Math.floor((counter % WINDOW) / 32);
}

function bitOf(counter: number): number {
  return 1 << (counter % 32);
}
