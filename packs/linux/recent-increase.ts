import { z } from 'zod';

export const increaseState = z.object({
  last: z.number().optional(),
  steps: z.array(z.object({ atMs: z.number(), size: z.number() })),
});

type IncreaseState = z.infer<typeof increaseState>;

/** The increase of a counter within a sliding window, starting from the first reading. */
export class RecentIncrease {
  readonly #windowMs: number;
  #last: number | undefined;
  #steps: IncreaseState['steps'];

  constructor(windowMs: number, saved?: IncreaseState) {
    this.#windowMs = windowMs;
    this.#last = saved?.last;
    this.#steps = [...(saved?.steps ?? [])];
  }

  get state(): IncreaseState {
    return { last: this.#last, steps: [...this.#steps] };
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
