import { defineFunction } from '../define-function';
import { OperationError } from '../errors';

export const RANDOM_FUNCTIONS = [
  defineFunction({
    name: 'random',
    group: 'random',
    summary: 'A random number from 0 (inclusive) to 1 (exclusive).',
    parameters: [],
    returns: 'a number',
    examples: [['0 <= random() < 1', 'True']],
    needs: 'chance',
    run: (_, { random }) => random.next(),
  }),
  defineFunction({
    name: 'randomint_between',
    group: 'random',
    summary: 'A random integer between two bounds, inclusive.',
    parameters: [
      { name: 'int1', kind: 'integer', help: 'The lower bound.' },
      { name: 'int2', kind: 'integer', help: 'The upper bound.' },
    ],
    returns: 'an integer',
    examples: [['1 <= randomint_between(1, 6) <= 6', 'True']],
    needs: 'chance',
    run({ int1, int2 }, { random }) {
      if (int2 < int1) throw new OperationError(`the range from ${int1} to ${int2} is empty.`);
      return int1 + Math.floor(random.next() * (int2 - int1 + 1));
    },
  }),
  defineFunction({
    name: 'shuffle',
    group: 'random',
    summary: 'Shuffles a list into random order.',
    parameters: [{ name: 'list', kind: 'list', help: 'The items.' }],
    returns: 'a list',
    examples: [['sorted(shuffle([1, 2, 3]))', '[1, 2, 3]']],
    needs: 'chance',
    run({ list }, { random, meter }) {
      meter.list(list.length);
      const items = [...list];
      for (let at = items.length - 1; at > 0; at--) {
        const other = Math.floor(random.next() * (at + 1));
        [items[at], items[other]] = [items[other] ?? null, items[at] ?? null];
      }
      return items;
    },
  }),
];
