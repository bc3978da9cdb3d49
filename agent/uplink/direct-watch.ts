import type { Cancel, Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { authenticateServer } from './authenticate-server';
import type { Connect } from './server-link';

export interface DirectWatchOptions {
  readonly url: string;
  readonly connect: Connect;
  readonly clock: Clock;
  /** Fingerprints of the trusted server keys. */
  readonly pins: () => readonly string[];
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
    const isAnswered = await this.#isAnswered();
    if (this.#cancel !== before) return;
    if (isAnswered) this.#options.onAnswer();
    else this.start();
  }

  async #isAnswered(): Promise<boolean> {
    const { url, connect, clock, pins } = this.#options;
    const link = connect(url, clock);
    try {
      await authenticateServer(link, pins(), clock);
      return true;
    } catch {
      return false; // The cause was reported when the direct route failed. Keep using the relay.
    } finally {
      link.close(new AppError('UNREACHABLE', 'Direct connection probe finished.'));
    }
  }
}
