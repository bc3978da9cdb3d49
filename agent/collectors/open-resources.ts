/** A resource that closes synchronously. */
export interface Closable {
  close(): void;
}

/**
 * Returns the resource for `key`, opening it if needed. A collector has one at a time: a new key
 * closes the previous resource first, which frees its port.
 */
export type AcquireResource = <Thing extends Closable>(
  key: string,
  open: () => Promise<Thing>,
) => Promise<Thing>;

/** Resources that a collector keeps open across runs, such as a listening port. */
export class OpenResources {
  #key = '';
  #thing: Closable | undefined;
  #wasAsked = false;
  #isOver = false;

  /** Call when a run starts. */
  begin(): void {
    this.#wasAsked = false;
  }

  readonly keep: AcquireResource = async <Thing extends Closable>(
    key: string,
    open: () => Promise<Thing>,
  ) => {
    this.#wasAsked = true;
    if (this.#thing !== undefined && this.#key === key) return this.#thing as Thing;
    this.#drop();
    const thing = await open();
    if (this.#isOver) {
      thing.close();
      throw new Error('the collector has stopped');
    }
    this.#key = key;
    this.#thing = thing;
    return thing;
  };

  /** Call when a run ends. Closes resources that it did not request. */
  end(): void {
    if (!this.#wasAsked) this.#drop();
  }

  /** Call after the last run. */
  close(): void {
    this.#isOver = true;
    this.#drop();
  }

  #drop(): void {
    this.#thing?.close();
    this.#thing = undefined;
  }
}
