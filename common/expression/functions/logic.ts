import { characters } from '../code-points';
import { defineFunction } from '../define-function';
import { OperationError } from '../errors';
import { setOf } from '../hash-key';
import { callMethod } from '../methods/method-table';
import { itemsOf, kindOf, Tuple } from '../values';

const set1 = { name: 'set1', kind: 'list', help: 'A set or a list.' } as const;
const set2 = { name: 'set2', kind: 'list', help: 'A second set or list.' } as const;

export const LOGIC_FUNCTIONS = [
  defineFunction({
    name: 'set_difference',
    group: 'logic',
    summary: 'The items in the first set that are not in the second.',
    parameters: [set1, set2],
    returns: 'a set',
    examples: [['set_difference([1, 2], [2, 3])', '{1}']],
    run: (given, { meter }) =>
      callMethod(
        setOf(given.set1, meter),
        'difference',
        { positional: [given.set2], named: new Map() },
        meter,
      ),
  }),
  defineFunction({
    name: 'set_intersection',
    group: 'logic',
    summary: 'The items in both sets.',
    parameters: [set1, set2],
    returns: 'a set',
    examples: [['set_intersection([1, 2], [2, 3])', '{2}']],
    run: (given, { meter }) =>
      callMethod(
        setOf(given.set1, meter),
        'intersection',
        { positional: [given.set2], named: new Map() },
        meter,
      ),
  }),
  defineFunction({
    name: 'reverse',
    group: 'logic',
    summary: 'Reverses a list or string.',
    parameters: [{ name: 'list', kind: 'any', help: 'A list, a tuple or a string.' }],
    returns: 'a value of the same type',
    examples: [
      ['reverse([1, 2])', '[2, 1]'],
      ["reverse('ab')", "'ba'"],
    ],
    run({ list }, { meter }) {
      if (typeof list === 'string') return characters(list).reverse().join('');
      const items = itemsOf(list);
      if (items === undefined)
        throw new OperationError(`reverse requires a list, found ${kindOf(list)}.`);
      meter.list(items.length);
      const reversed = [...items].reverse();
      return list instanceof Tuple ? new Tuple(reversed) : reversed;
    },
  }),
];
