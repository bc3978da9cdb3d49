import { order } from '../../compare';
import { defineFunction } from '../../define-function';
import { hashKey } from '../../hash-key';
import { numericOf } from '../../numbers';
import { textOf } from '../../show';
import { isTrue, type List, Missing, Tuple, type Value } from '../../values';
import { attribute, items, itemsFor, optionalParts, partOf, presentParts } from './items';

const caseSensitive = {
  name: 'case_sensitive',
  kind: 'any',
  default: false,
  help: 'Distinguish upper and lower case.',
} as const;

const positional = {
  name: 'others',
  kind: 'any',
  rest: true,
  help: 'More numbers or strings to compare. After a list: the next two arguments, in order.',
} as const;

export const LIST_FILTERS = [
  ...(['min', 'max'] as const).map((name) =>
    defineFunction({
      name,
      group: 'basic',
      summary: `The ${name}imum item, ignoring case.`,
      parameters: [items, positional, caseSensitive, attribute],
      returns: 'a value',
      examples: [[`['a', 'B'] | ${name}`, name === 'min' ? "'a'" : "'B'"]],
      run({ others, ...named }, { meter }) {
        const direction = name === 'min' ? 1 : -1;
        // Release 1 also compared single values: `x | max(1, y)`.
        const isSingle =
          numericOf(named.items) !== undefined ||
          (typeof named.items === 'string' && typeof others[0] === 'string');
        const [isExact = named.case_sensitive, path = named.attribute] = isSingle ? [true] : others;
        const given = { case_sensitive: isExact, attribute: textOf(path, meter) };
        const all = isSingle ? [named.items, ...others] : named.items;
        return firstOf(
          itemsFor(all, meter).sort(
            (a, b) => direction * order(keyOf(a, given), keyOf(b, given), meter),
          ),
        );
      },
    }),
  ),
  defineFunction({
    name: 'reverse',
    group: 'basic',
    summary: 'Reverses a list or a string.',
    parameters: [items],
    returns: 'a value',
    examples: [["'ab' | reverse", "'ba'"]],
    run(given, { meter }) {
      const reversed = itemsFor(given.items, meter).reverse();
      return typeof given.items === 'string' ? reversed.join('') : reversed;
    },
  }),
  defineFunction({
    name: 'join',
    group: 'string',
    summary: 'Joins items into a string with a separator.',
    parameters: [
      items,
      { name: 'd', kind: 'text', default: '', help: 'The separator.' },
      attribute,
    ],
    returns: 'a string',
    examples: [["['a', 1] | join(', ')", "'a, 1'"]],
    run(given, { meter }) {
      const texts = presentParts(itemsFor(given.items, meter), given.attribute).map((part) =>
        textOf(part, meter),
      );
      meter.text(texts.reduce((sum, text) => sum + text.length + given.d.length, 0));
      return texts.join(given.d);
    },
  }),
  defineFunction({
    name: 'first',
    group: 'basic',
    summary: 'The first item; missing in an empty list.',
    parameters: [items],
    returns: 'a value',
    examples: [['[1, 2] | first', '1']],
    run: (given, { meter }) => firstOf(itemsFor(given.items, meter)),
  }),
  defineFunction({
    name: 'last',
    group: 'basic',
    summary: 'The last item; missing in an empty list.',
    parameters: [items],
    returns: 'a value',
    examples: [['[1, 2] | last', '2']],
    run: (given, { meter }) => firstOf(itemsFor(given.items, meter).slice(-1)),
  }),
  defineFunction({
    name: 'sort',
    group: 'basic',
    summary: 'Sorts in ascending order, ignoring case.',
    parameters: [
      items,
      { name: 'reverse', kind: 'boolean', default: false, help: 'Sort in descending order.' },
      caseSensitive,
      attribute,
    ],
    returns: 'a list',
    examples: [["['b', 'A'] | sort", "['A', 'b']"]],
    run({ reverse, ...given }, { meter }) {
      const direction = reverse ? -1 : 1;
      return itemsFor(given.items, meter)
        .map((item) => ({ item, key: keyOf(item, given) }))
        .sort((a, b) => direction * order(a.key, b.key, meter))
        .map(({ item }) => item);
    },
  }),
  defineFunction({
    name: 'unique',
    group: 'basic',
    summary: 'Removes duplicates, ignoring case and preserving order.',
    parameters: [items, caseSensitive, attribute],
    returns: 'a list',
    examples: [['[2, 1, 2] | unique', '[2, 1]']],
    run(given, { meter }) {
      const seen = new Set<unknown>();
      const list = itemsFor(given.items, meter);
      const parts = optionalParts(list, keyPath(given));
      return list.filter((item, at) => {
        const key = hashKey(parts[at] instanceof Missing ? null : keyOf(item, given), meter);
        return !seen.has(key) && seen.add(key);
      });
    },
  }),
  defineFunction({
    name: 'dictsort',
    group: 'basic',
    summary: 'The key-value pairs of a dict, sorted by key.',
    parameters: [{ name: 'dict', kind: 'dict', help: 'A dict.' }],
    returns: 'a list of pairs',
    examples: [["{'b': 1, 'a': 2} | dictsort", "[('a', 2), ('b', 1)]"]],
    run({ dict }, { meter }) {
      meter.list(dict.entries.size);
      const pairs = [...dict.entries.values()];
      return pairs
        .sort(([a], [b]) => order(folded(a), folded(b), meter))
        .map((pair) => new Tuple(pair));
    },
  }),
];

function folded(value: Value): Value {
  return typeof value === 'string' ? value.toLowerCase() : value;
}

function firstOf([first = new Missing('the list is empty')]: List): Value {
  return first;
}

interface KeyArguments {
  readonly attribute: string;
  /** In release 1 the attribute came at this position. */
  readonly case_sensitive: Value;
}

function keyPath(given: KeyArguments): string {
  return typeof given.case_sensitive === 'string' ? given.case_sensitive : given.attribute;
}

function keyOf(item: Value, given: KeyArguments): Value {
  const part = partOf(item, keyPath(given));
  const isExact = typeof given.case_sensitive !== 'string' && isTrue(given.case_sensitive);
  return isExact ? part : folded(part);
}
