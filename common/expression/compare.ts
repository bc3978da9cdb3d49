import { compareTexts } from './code-points';
import { OperationError } from './errors';
import { hashKey } from './hash-key';
import type { Meter } from './limits';
import { type Numeric, numericOf } from './numbers';
import { includes } from './text-search';
import {
  Dict,
  isList,
  itemsOf,
  kindOf,
  type List,
  sizeOf,
  Tuple,
  type Value,
  ValueSet,
  WholeFloat,
} from './values';

export type OrderOperator = '<' | '<=' | '>' | '>=';

/** Python equality: `1 == 1.0`, `'1' != 1`. Neither value may be missing. */
export function equals(left: Value, right: Value, meter: Meter): boolean {
  if (typeof left === 'string' || typeof right === 'string') return left === right;
  const [a, b] = [numericOf(left), numericOf(right)];
  if (a !== undefined && b !== undefined) return isSameNumber(comparable(a), comparable(b));
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) {
    return left === right;
  }
  return equalContainers(left, right, meter);
}

/** JavaScript compares doubles and bigints by exact value. */
function comparable(value: Numeric): number | bigint {
  return value instanceof WholeFloat ? value.number : value;
}

/** A double and a bigint with the same value are equal. */
function isSameNumber(left: number | bigint, right: number | bigint): boolean {
  return typeof left === typeof right ? left === right : left <= right && left >= right;
}

function equalContainers(left: Value, right: Value, meter: Meter): boolean {
  if (left === right) return true;
  if (isList(left) && isList(right)) return equalItems(left, right, meter);
  if (left instanceof Tuple && right instanceof Tuple) {
    return equalItems(left.items, right.items, meter);
  }
  if (left instanceof Dict && right instanceof Dict) return equalDicts(left, right, meter);
  if (!(left instanceof ValueSet && right instanceof ValueSet)) return false;
  meter.spend(left.items.size);
  return left.items.size === right.items.size && isSubset(left, right);
}

function equalItems(left: List, right: List, meter: Meter): boolean {
  if (left.length !== right.length) return false;
  meter.spend(left.length);
  return left.every((item, at) => {
    const other = right[at] ?? null;
    return item === other || equals(item, other, meter);
  });
}

function equalDicts(left: Dict, right: Dict, meter: Meter): boolean {
  if (left.entries.size !== right.entries.size) return false;
  meter.spend(left.entries.size);
  for (const [key, [, value]] of left.entries) {
    const other = right.entries.get(key);
    if (other === undefined || !equals(value, other[1], meter)) return false;
  }
  return true;
}

function isSubset(left: ValueSet, right: ValueSet): boolean {
  for (const key of left.items.keys()) if (!right.items.has(key)) return false;
  return true;
}

/** @throws {OperationError} for unordered types, such as a string and a number */
export function isOrdered(
  operator: OrderOperator,
  left: Value,
  right: Value,
  meter: Meter,
): boolean {
  const [a, b] = [numericOf(left), numericOf(right)];
  if (a !== undefined && b !== undefined) return holds(operator, comparable(a), comparable(b));
  if (typeof left === 'string' && typeof right === 'string') {
    return holds(operator, orderOfTexts(left, right, meter), 0);
  }
  if (left instanceof ValueSet && right instanceof ValueSet) {
    meter.spend(left.items.size + right.items.size);
    return holdsForSets(operator, left, right);
  }
  if ((isList(left) && isList(right)) || (left instanceof Tuple && right instanceof Tuple)) {
    return isOrderedItems(operator, itemsOf(left) ?? [], itemsOf(right) ?? [], meter);
  }
  throw new OperationError(
    `${kindOf(left)} ${operator} ${kindOf(right)}: these values cannot be compared.`,
  );
}

function orderOfTexts(left: string, right: string, meter: Meter): number {
  meter.read(Math.min(left.length, right.length));
  return compareTexts(left, right);
}

function holds(operator: OrderOperator, left: number | bigint, right: number | bigint): boolean {
  switch (operator) {
    case '<':
      return left < right;
    case '<=':
      return left <= right;
    case '>':
      return left > right;
    case '>=':
      return left >= right;
  }
}

function holdsForSets(operator: OrderOperator, left: ValueSet, right: ValueSet): boolean {
  const [smaller, larger] = operator.startsWith('<') ? [left, right] : [right, left];
  const isProper = operator.length === 1;
  return isSubset(smaller, larger) && !(isProper && smaller.items.size === larger.items.size);
}

/** Lexicographic order: the first differing item decides, then the length. */
function isOrderedItems(operator: OrderOperator, left: List, right: List, meter: Meter): boolean {
  const shared = left === right ? 0 : Math.min(left.length, right.length);
  for (let at = 0; at < shared; at++) {
    const a = left[at] ?? null;
    const b = right[at] ?? null;
    meter.spend(1);
    // Check identity first: type dispatch costs ten times as much.
    if (a !== b && !equals(a, b, meter)) return isOrdered(operator, a, b, meter);
  }
  return holds(operator, left.length, right.length);
}

/**
 * The `in` operator.
 * @throws {OperationError} if the value is not a container
 */
export function contains(container: Value, wanted: Value, meter: Meter): boolean {
  if (typeof container === 'string') {
    meter.read(container.length);
    if (typeof wanted === 'string') return includes(container, wanted);
    throw new OperationError(
      `in requires a string on the left when searching a string, found ${kindOf(wanted)}.`,
    );
  }
  if (container instanceof Dict) return container.entries.has(hashKey(wanted, meter));
  if (container instanceof ValueSet) return container.items.has(hashKey(wanted, meter));
  meter.spend(sizeOf(container));
  const items = itemsOf(container);
  if (items === undefined) {
    throw new OperationError(
      `in requires a string, list, tuple, dict or set, found ${kindOf(container)}.`,
    );
  }
  return items.some((item) => item === wanted || equals(item, wanted, meter));
}

/**
 * The `is` operator. None, True and False are singletons; numbers and strings compare by type and
 * value.
 */
export function isSame(left: Value, right: Value): boolean {
  if (left === right) return true;
  return left instanceof WholeFloat && right instanceof WholeFloat && left.number === right.number;
}

/**
 * Sort comparator.
 * @throws {OperationError} for unordered types
 */
export function order(left: Value, right: Value, meter: Meter): number {
  if (typeof left === 'string' && typeof right === 'string')
    return orderOfTexts(left, right, meter);
  meter.spend(1);
  // Charge for two type dispatches, including those of nested items.
  meter.spend(1);
  if (left === right && typeof left !== 'object') return 0;
  if (isOrdered('<', left, right, meter)) return -1;
  return isOrdered('<', right, left, meter) ? 1 : 0;
}
