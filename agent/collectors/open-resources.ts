/** Whatever can be closed at once. */
export interface Closable {
  close(): void;
}

/**
 * Returns the resource for `key`, opening it if needed. A collector has one at a time: a new key
 * closes the previous resource first, which frees its port.
 */
export type Keep = <Thing extends Closable>(
  key: string,
  open: () => Promise<Thing>,
) => Promise<Thing>;

/** What one collector keeps open from run to run, such as a port that it listens on. */
export class OpenResources {
  #key = '';
  #thing: Closable | undefined;
  #wasAsked = false;
  #isOver = false;

  /** A run begins. */
  begin(): void {
    this.#wasAsked = false;
  }

  readonly keep: Keep = async <Thing extends Closable>(key: string, open: () => Promise<Thing>) => {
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

  /** A run has ended; what it did not ask for is closed. */
  end(): void {
    if (!this.#wasAsked) this.#drop();
  }

  /** There will be no further run. */
  close(): void {
    this.#isOver = true;
    this.#drop();
  }

  #drop(): void {
    this.#thing?.close();
    this.#thing = undefined;
  }
}
