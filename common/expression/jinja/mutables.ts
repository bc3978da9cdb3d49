import { OperationError } from '../errors';
import { hashKey } from '../hash-key';
import { LIMITS, type Meter } from '../limits';
import { Dict, type HashKey, itemsOf, Missing, type Value } from '../values';

/** Lists and namespaces that one rendering created and may modify. Input data is never modified. */
export class Mutables {
  readonly #lists = new Map<Value, Value[]>();
  readonly #namespaces = new Map<Value, Map<HashKey, readonly [Value, Value]>>();

  /** @returns a modifiable copy of a list or dict */
  own(value: Value, meter: Meter): Value {
    if (value instanceof Missing) return value;
    this.#freeze(value, meter);
    if (value instanceof Dict) {
      const entries = new Map(value.entries);
      const namespace = new Dict(entries);
      this.#namespaces.set(namespace, entries);
      return namespace;
    }
    const list = [...(itemsOf(value) ?? [])];
    this.#lists.set(list, list);
    return list;
  }

  append(target: Value, item: Value, meter: Meter): void {
    this.#freeze(item, meter);
    const list = this.#lists.get(target);
    if (list === undefined) {
      throw new OperationError(
        'append requires a list from {% set name = [] %} that is not stored in another value.',
      );
    }
    if (list.length >= LIMITS.listLength) meter.list(list.length + 1);
    list.push(item);
  }

  assign(target: Value, key: string, item: Value, meter: Meter): void {
    this.#freeze(item, meter);
    const entries = this.#namespaces.get(target);
    if (entries === undefined) {
      throw new OperationError('only attributes of {% set name = namespace() %} can be assigned.');
    }
    entries.set(hashKey(key, meter), [key, item]);
  }

  /** A stored value becomes read-only, which rules out cycles and unbounded nesting. */
  #freeze(value: Value, meter: Meter, depth = 0): void {
    if (value instanceof Missing) throw new OperationError(`${value.reason}.`);
    if (depth > LIMITS.depth) throw new OperationError(`nesting exceeds ${LIMITS.depth} levels.`);
    meter.spend(1);
    this.#lists.delete(value);
    this.#namespaces.delete(value);
    const inner = value instanceof Dict ? [...value.entries.values()].flat() : itemsOf(value);
    for (const item of inner ?? []) this.#freeze(item, meter, depth + 1);
  }
}
