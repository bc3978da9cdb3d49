import type { Cancel } from '@/common/base/clock';
import { type ProbeTarget, probeServer } from './server-reach';

export interface DirectWatchOptions extends ProbeTarget {
  /** The server responded directly and was authenticated. */
  readonly onAnswer: () => void;
}

const EVERY_MS = 60_000;

/** Tests the direct route once a minute while reports go through a relay. */
export class DirectWatch {
  readonly #options: DirectWatchOptions;
  #cancel: Cancel | undefined;

  constructor(options: DirectWatchOptions) {
    this.#options = options;
  }

  start(): void {
    this.stop();
    this.#cancel = this.#options.clock.after(EVERY_MS, () => void this.#look());
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  async #look(): Promise<void> {
    const before = this.#cancel;
    const isAnswered = (await probeServer(this.#options)) === undefined;
    if (this.#cancel !== before) return;
    if (isAnswered) this.#options.onAnswer();
    else this.start();
  }
}
