import { defineFunction, type FunctionTools } from '../../define-function';
import { OperationError } from '../../errors';
import { fixedText } from '../../float-text';
import { BASIC_FUNCTIONS } from '../../functions/basic';
import { float, intOf, isInt, numericOf, parseNumeric, toDouble } from '../../numbers';
import type { List, Value } from '../../values';
import { applyByName } from './applying-filters';
import { attribute, items, itemsFor, partOf } from './items';

const value = { name: 'value', kind: 'any', help: 'A number or a numeric string.' } as const;
const fallback = {
  name: 'default',
  kind: 'any',
  default: null,
  help: 'For other values. Default: zero.',
} as const;

const numberIn = (given: Value) =>
  typeof given === 'string' ? parseNumeric(given.trim()) : numericOf(given);

function builtIn(name: string, values: List, tools: FunctionTools): Value {
  return applyByName(
    BASIC_FUNCTIONS.find((each) => each.name === name),
    values,
    tools,
  );
}

export const NUMBER_FILTERS = [
  defineFunction({
    name: 'int',
    group: 'basic',
    summary: 'Converts to an integer, or returns the default.',
    parameters: [value, fallback],
    returns: 'an integer',
    examples: [["'auto' | int", '0']],
    run(given) {
      const number = numberIn(given.value);
      if (number === undefined) return given.default ?? 0;
      return isInt(number) ? number : intOf(Math.trunc(toDouble(number)));
    },
  }),
  defineFunction({
    name: 'float',
    group: 'basic',
    summary: 'Converts to a float, or returns the default.',
    parameters: [value, fallback],
    returns: 'a number',
    examples: [["'2' | float", '2.0']],
    run(given) {
      const number = numberIn(given.value);
      return number === undefined ? (given.default ?? float(0)) : float(toDouble(number));
    },
  }),
  defineFunction({
    name: 'round',
    group: 'basic',
    summary: 'Rounds a number. A float stays a float.',
    parameters: [
      value,
      { name: 'precision', kind: 'integer', default: 0, help: 'Decimal places.' },
      { name: 'method', kind: 'text', default: 'common', help: 'common, ceil or floor.' },
      { name: 'digits', kind: 'integer', default: null, help: 'Alias of precision.' },
    ],
    returns: 'a number',
    examples: [["2.1 | round(0, 'ceil')", '3.0']],
    run({ method, ...given }, tools) {
      const places = given.digits ?? given.precision;
      if (method === 'common') return builtIn('round', [given.value, places], tools);
      const number = numericOf(given.value);
      if (number === undefined || (method !== 'ceil' && method !== 'floor')) {
        throw new OperationError('expected a number, and common, ceil or floor as the method.');
      }
      // Adding 0 turns -0 into 0, as Python's integer result does.
      return float((Math[method](toDouble(number) * 10 ** places) + 0) / 10 ** places);
    },
  }),
  defineFunction({
    name: 'sum',
    group: 'basic',
    summary: 'Adds up the items, or an attribute of each.',
    parameters: [
      items,
      { ...attribute, kind: 'any' },
      { name: 'start', kind: 'any', default: 0, help: 'The initial value.' },
    ],
    returns: 'a number',
    examples: [["[{'a': 1}, {'a': 2}] | sum(attribute='a')", '3']],
    run(given, tools) {
      const [list, path] = [itemsFor(given.items, tools.meter), given.attribute];
      // In release 1 the initial value came at this position.
      if (typeof path !== 'string') return builtIn('sum', [list, path], tools);
      return builtIn('sum', [list.map((item) => partOf(item, path)), given.start], tools);
    },
  }),
  defineFunction({
    name: 'filesizeformat',
    group: 'basic',
    summary: 'Formats bytes as a human-readable size.',
    parameters: [
      { name: 'bytes', kind: 'number', help: 'A number.' },
      { name: 'binary', kind: 'boolean', default: false, help: 'Use powers of 1024.' },
    ],
    returns: 'a string',
    examples: [['1536 | filesizeformat(true)', "'1.5 KiB'"]],
    run({ bytes, binary }) {
      const base = binary ? 1024 : 1000;
      if (bytes < base) return bytes === 1 ? '1 Byte' : `${Math.trunc(bytes)} Bytes`;
      let power = 1;
      while (power < 8 && bytes >= base ** (power + 1)) power += 1;
      const unit = binary ? `${'KMGTPEZY'[power - 1]}iB` : `${'kMGTPEZY'[power - 1]}B`;
      return `${fixedText(bytes / base ** power, 1)} ${unit}`;
    },
  }),
];
