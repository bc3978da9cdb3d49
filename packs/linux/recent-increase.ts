/** The increase of a counter within a sliding window, starting from the first reading. */
export class RecentIncrease {
  readonly #windowMs: number;
  #last: number | undefined;
  #steps: { readonly atMs: number; readonly size: number }[] = [];

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  record(atMs: number, value: number): void {
    const size = value - (this.#last ?? value);
    if (size > 0) this.#steps.push({ atMs, size });
    this.#last = value;
  }

  total(nowMs: number): number {
    this.#steps = this.#steps.filter(({ atMs }) => nowMs - atMs < this.#windowMs);
    return this.#steps.reduce((sum, { size }) => sum + size, 0);
  }
}
