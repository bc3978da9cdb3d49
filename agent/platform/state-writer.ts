import type { Cancel, Clock } from '@/common/base/clock';
export interface StateWriterDeps {
  readonly clock: Clock;
  /** Writes the current state. */
  readonly write: () => void;
}

/** The write delay for state changes. Minor changes, such as output, use the longer delay. */
const SOON_MS = 1_000;
const EVENTUALLY_MS = 60_000;
/** For values that the next run recomputes. Each write wears flash storage. */
const LAZILY_MS = 900_000;

/** Persists state promptly after a change, and occasionally otherwise. */
export class StateWriter {
  readonly #deps: StateWriterDeps;
  #cancel: Cancel | undefined;
  #dueMs = 0;

  constructor(deps: StateWriterDeps) {
    this.#deps = deps;
  }

  /** Marks the state as dirty. */
  remember(isChange: boolean): void {
    this.#writeWithin(isChange ? SOON_MS : EVENTUALLY_MS);
  }

  /** Writes after the current tick, before anything else can report the change. */
  rememberNow(): void {
    this.#writeWithin(0);
  }

  /** Marks the state as dirty in a way that a crash may lose. */
  rememberLazily(): void {
    this.#writeWithin(LAZILY_MS);
  }

  #writeWithin(delayMs: number): void {
    const { clock } = this.#deps;
    const dueMs = clock.nowMs() + delayMs;
    if (this.#cancel !== undefined && this.#dueMs <= dueMs) return;
    this.#cancel?.();
    this.#dueMs = dueMs;
    this.#cancel = clock.after(delayMs, () => this.#write());
  }

  /** Performs a final write. */
  stop(): void {
    this.#cancel?.();
    this.#write();
  }

  #write(): void {
    this.#cancel = undefined;
    this.#deps.write();
  }
}
