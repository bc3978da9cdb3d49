/** Deletes a topic's data that has expired at `nowMs`, which lags behind an untrusted wall clock. */
export type Expire = (nowMs: number) => Promise<void>;

/** Where each topic registers its shutdown and retention. */
export class Lifecycle {
  readonly #stops: (() => unknown)[] = [];
  readonly #expiries = new Map<string, Expire>();

  /** Topics stop in reverse order of registration, so each stops before those that it uses. */
  onStop(stop: () => unknown): void {
    this.#stops.unshift(stop);
  }

  /** @param data what expires, for the log */
  onExpire(data: string, expire: Expire): void {
    this.#expiries.set(data, expire);
  }

  get expiries(): ReadonlyMap<string, Expire> {
    return this.#expiries;
  }

  async stop(): Promise<void> {
    for (const stop of this.#stops.splice(0)) await stop();
  }
}
