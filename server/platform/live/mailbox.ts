export interface MailboxOptions {
  /** Default 10,000. The oldest key is evicted on overflow. */
  readonly keysMax?: number;
  /** Called once on close, unless the signal was already aborted at construction. */
  readonly onClose?: () => void;
}

/**
 * Buffers the newest message per key for one slow reader, which bounds memory and skips outdated
 * messages. It closes on its signal, a loop exit or `using`. It is a class and its own iterator to
 * save memory, because each agent session holds several.
 */
export class Mailbox<Message> implements AsyncIterableIterator<readonly Message[]>, Disposable {
  readonly #signal: AbortSignal | undefined;
  readonly #options: MailboxOptions;
  #waiting: Map<string, Message> | undefined;
  #wake: (() => void) | undefined;
  #isClosed: boolean;

  constructor(signal: AbortSignal | undefined, options: MailboxOptions = {}) {
    this.#signal = signal;
    this.#options = options;
    this.#isClosed = signal?.aborted === true;
    signal?.addEventListener('abort', this.#close);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  put(key: string, message: Message): void {
    if (this.#isClosed) return;
    this.#waiting ??= new Map();
    if (!this.#waiting.has(key) && this.#waiting.size >= (this.#options.keysMax ?? 10_000)) {
      const oldest = this.#waiting.keys().next();
      if (!oldest.done) this.#waiting.delete(oldest.value);
    }
    this.#waiting.set(key, message);
    this.#wake?.();
  }

  /** Everything that came since the last call, oldest key first; waits for the first message. */
  async next(): Promise<IteratorResult<readonly Message[], undefined>> {
    if (this.#waiting === undefined && !this.#isClosed) {
      await new Promise<void>((resolve) => (this.#wake = resolve));
      this.#wake = undefined;
    }
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (waiting === undefined) return { done: true, value: undefined };
    return { done: false, value: [...waiting.values()] };
  }

  async return(): Promise<IteratorReturnResult<undefined>> {
    this.#close();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  [Symbol.dispose](): void {
    this.#close();
  }

  readonly #close = (): void => {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#waiting = undefined;
    this.#signal?.removeEventListener('abort', this.#close);
    this.#options.onClose?.();
    this.#wake?.();
  };
}
