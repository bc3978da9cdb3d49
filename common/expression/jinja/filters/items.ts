import { characters } from '../../code-points';
import { OperationError } from '../../errors';
import type { Meter } from '../../limits';
import { findIn } from '../../scope';
import { Dict, itemsOf, kindOf, type List, Missing, type Value } from '../../values';

export const items = {
  name: 'items',
  kind: 'any',
  help: 'A list, or the keys of a dict.',
} as const;
export const attribute = {
  name: 'attribute',
  kind: 'text',
  default: '',
  help: 'The attribute to read from each item, such as name or node.name.',
} as const;

/** A new list of the items of a list, the keys of a dict or the characters of a string. */
export function itemsFor(value: Value, meter: Meter): Value[] {
  let found = typeof value === 'string' ? characters(value) : itemsOf(value);
  if (value instanceof Dict) found = [...value.entries.values()].map(([key]) => key);
  if (found === undefined) throw new OperationError(`expected a list, found ${kindOf(value)}.`);
  meter.list(found.length);
  return [...found];
}

export function findPart(item: Value, path: string): Value {
  return path === '' ? item : findIn(item, path.split('.'), 'the item');
}

/** @throws {OperationError} for a missing value, which a list cannot hold */
export function required(value: Value): Value {
  if (value instanceof Missing) throw new OperationError(`${value.reason}.`);
  return value;
}

export function partOf(item: Value, path: string): Value {
  return required(findPart(item, path));
}

/**
 * The attribute of each item, which may be missing in some.
 * @throws {OperationError} if no item has it, because its name is probably mistyped
 */
export function optionalParts(list: List, path: string): Value[] {
  const parts = list.map((item) => findPart(item, path));
  return parts.every((part) => part instanceof Missing) ? parts.map(required) : parts;
}

/** Like `optionalParts`. If an item lacks the attribute, all items without a value are skipped. */
export function presentParts(list: List, path: string): Value[] {
  const parts = optionalParts(list, path);
  const present = parts.filter((part) => !(part instanceof Missing));
  return present.length === parts.length ? parts : present.filter((part) => part !== null);
}
