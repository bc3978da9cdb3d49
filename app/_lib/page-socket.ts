'use client';

/** Close handshake timeout. */
const CLOSE_TIMEOUT_MS = 1_000;

/**
 * A WebSocket that reports closure at most one second after `close()`. Browsers wait for the peer's
 * close frame, so with a hung server the page would keep appearing live.
 */
export function pageSocket(): typeof WebSocket {
  return class extends WebSocket {
    #givenUp = false;

    constructor(...words: ConstructorParameters<typeof WebSocket>) {
      super(...words);
      // This close was already reported.
      this.addEventListener('close', (event) => {
        if (this.#givenUp && event.isTrusted) event.stopImmediatePropagation();
      });
    }

    override close(code?: number, reason?: string): void {
      super.close(code, reason);
      setTimeout(() => {
        if (this.#givenUp || this.readyState === WebSocket.CLOSED) return;
        this.#givenUp = true;
        this.dispatchEvent(new CloseEvent('close', { code: 1006, wasClean: false }));
      }, CLOSE_TIMEOUT_MS);
    }
  };
}
