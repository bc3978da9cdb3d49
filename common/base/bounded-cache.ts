/** A size-limited cache for expensive results. The oldest insertions are evicted first. */
export class BoundedCache<Key, Value> {
  readonly #countMax: number;
  /** In insertion order. */
  readonly #values = new Map<Key, Value>();

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  get(key: Key): Value | undefined {
    return this.#values.get(key);
  }

  clear(): void {
    this.#values.clear();
  }

  /** @returns the value */
  put(key: Key, value: Value): Value {
    this.#values.delete(key);
    this.#values.set(key, value);
    if (this.#values.size > this.#countMax) {
      for (const oldest of this.#values.keys()) {
        this.#values.delete(oldest);
        break;
      }
    }
    return value;
  }
}
