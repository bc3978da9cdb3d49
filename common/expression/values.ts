/**
 * An expression value. A plain `number` is an int if it is a safe integer and otherwise a float, so
 * measurements need no wrapping. The ambiguous cases are `WholeFloat` (`2.0`) and `bigint` (ints
 * beyond 2^53).
 */
export type Value =
  null | boolean | number | bigint | string | List | WholeFloat | Tuple | Dict | ValueSet | Missing;

export type List = readonly Value[];

/** A float that is a whole number, as `4 / 2` is in Python. */
export class WholeFloat {
  readonly number: number;

  constructor(number: number) {
    this.number = number;
  }
}

/** A number from a file that prints as it was typed, such as `8.10` or `0o640`. It may be an int. */
export class Numeral extends WholeFloat {
  readonly text: string;

  constructor(number: number, text: string) {
    super(number);
    this.text = text;
  }
}

/** The value itself, or the number of a numeral. */
export function plainOf(value: Value): Value {
  return value instanceof Numeral ? value.number : value;
}

export class Tuple {
  readonly items: List;

  constructor(items: List) {
    this.items = items;
  }
}

/** A dict or set key, equal for equal values. */
export type HashKey = string | number | bigint;

/** An insertion-ordered map with hashable keys. It exposes no prototype. */
export class Dict {
  readonly entries: ReadonlyMap<HashKey, readonly [key: Value, value: Value]>;

  constructor(entries: ReadonlyMap<HashKey, readonly [key: Value, value: Value]>) {
    this.entries = entries;
  }
}

export class ValueSet {
  readonly items: ReadonlyMap<HashKey, Value>;

  constructor(items: ReadonlyMap<HashKey, Value>) {
    this.items = items;
  }
}

/** An absent value with a reason. Unlike false or None, it propagates through operations. */
export class Missing {
  /** A phrase: `collector redis has not run yet`. */
  readonly reason: string;
  /** The collector that has no current data, if that is the reason. */
  readonly collector: string | undefined;

  constructor(reason: string, collector?: string) {
    this.reason = reason;
    this.collector = collector;
  }
}

/** A value that may exist, but could not be read. */
export class FailedRead extends Missing {}

/** The result of a host query that did not end in time, which says nothing about the host. */
export class QueryTimeout extends FailedRead {}

/** A value that may exist, but has not been synchronised. No default or test can replace it. */
export class Unknown extends Missing {}

/** The result of reading a private file. A check that meets it is unknown. */
export class Refusal extends Unknown {}

/** Whether a default applies. */
export function isAbsent(value: Value): boolean {
  return value instanceof Missing && !(value instanceof Unknown);
}

export function isList(value: Value): value is List {
  return Array.isArray(value);
}

/** The items of a list, tuple or set; otherwise `undefined`. */
export function itemsOf(value: Value): List | undefined {
  if (isList(value)) return value;
  if (value instanceof Tuple) return value.items;
  if (value instanceof ValueSet) return [...value.items.values()];
  return undefined;
}

/** A value's type name for messages. */
export function kindOf(value: Value): string {
  switch (typeof value) {
    case 'string':
      return 'a string';
    case 'boolean':
      return 'a boolean';
    case 'number':
    case 'bigint':
      return 'a number';
    default:
      return kindOfObject(value);
  }
}

function kindOfObject(value: Value): string {
  if (value === null) return 'None';
  if (isList(value)) return 'a list';
  if (value instanceof WholeFloat) return 'a number';
  if (value instanceof Tuple) return 'a tuple';
  if (value instanceof Dict) return 'a dict';
  return value instanceof ValueSet ? 'a set' : 'a missing value';
}

/** Python truthiness. Callers must handle missing values first. */
export function isTrue(value: Value): boolean {
  if (typeof value === 'boolean') return value;
  if (typeof value === 'string') return value !== '';
  if (value === null || value === 0) return false;
  if (typeof value !== 'object') return true;
  if (value instanceof WholeFloat) return value.number !== 0;
  return sizeOf(value) !== 0;
}

/** A container's item count; 1 for other values. */
export function sizeOf(value: Value): number {
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null) return 1;
  if (isList(value)) return value.length;
  if (value instanceof Tuple) return value.items.length;
  if (value instanceof Dict) return value.entries.size;
  return value instanceof ValueSet ? value.items.size : 1;
}
