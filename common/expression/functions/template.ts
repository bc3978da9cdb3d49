import { contains, equals, order } from '../compare';
import { defineFunction, type ExpressionFunction, type FunctionTools } from '../define-function';
import { OperationError } from '../errors';
import { hashKey } from '../hash-key';
import { isInt, numericOf, toDouble } from '../numbers';
import { BINARY } from '../operators';
import { searchablePattern } from '../regex';
import { findIn } from '../scope';
import { reprOf, textOf } from '../show';
import { Dict, itemsOf, kindOf, Missing, type Value } from '../values';

/** Functions that implement template syntax. */

const value = { name: 'value', kind: 'any', help: 'Any value.' } as const;

/** `value.key` and `value[key]`. */
export const ITEM = defineFunction({
  name: 'item',
  group: 'basic',
  summary: 'The item at a key or index.',
  parameters: [value, { name: 'key', kind: 'any', help: 'A dict key or list index.' }],
  returns: 'a value',
  examples: [],
  run({ value: container, key }, { meter }) {
    if (!(container instanceof Dict)) {
      return findIn(
        itemsOf(container) ?? container,
        [key === '*' ? '' : textOf(key, meter)],
        kindOf(container),
      );
    }
    const found = container.entries.get(hashKey(key, meter));
    return found !== undefined
      ? found[1]
      : new Missing(`the dict has no key ${reprOf(key, meter).slice(0, 60)}`);
  },
});

function test(name: string, holds: (value: Value) => boolean): [string, ExpressionFunction] {
  const definition = defineFunction({
    name,
    group: 'basic',
    summary: `Whether a value is ${name}.`,
    parameters: [value],
    returns: 'True or False',
    examples: [],
    takesMissing: true,
    run: (given) => holds(given.value),
  });
  return [name, definition];
}

/** Tests that follow `is`. */
export const TESTS: ReadonlyMap<string, ExpressionFunction> = new Map([
  test('defined', (each) => !(each instanceof Missing)),
  test('undefined', (each) => each instanceof Missing),
  test('none', (each) => each === null),
  test('true', (each) => each === true),
  test('false', (each) => each === false),
  test('string', (each) => typeof each === 'string'),
  test('number', (each) => numericOf(each) !== undefined),
  test('mapping', (each) => each instanceof Dict),
  test('sequence', (each) =>
    each instanceof Dict || typeof each === 'string' || itemsOf(each) !== undefined),
  test('iterable', (each) =>
    each instanceof Dict || typeof each === 'string' || itemsOf(each) !== undefined),
  test('odd', (each) => remainder(each) === 1),
  test('even', (each) => remainder(each) === 0),
  test('boolean', (each) => typeof each === 'boolean'),
  test('integer', (each) => typeof each !== 'boolean' && isInt(numericOf(each) ?? Number.NaN)),
  test('float', (each) => !isInt(numericOf(each) ?? 0)),
  ...comparison('eq equalto ==', (a, b, { meter }) => equals(a, b, meter)),
  ...comparison('ne !=', (a, b, { meter }) => !equals(a, b, meter)),
  ...comparison('lt lessthan <', (a, b, { meter }) => order(a, b, meter) < 0),
  ...comparison('le <=', (a, b, { meter }) => order(a, b, meter) <= 0),
  ...comparison('gt greaterthan >', (a, b, { meter }) => order(a, b, meter) > 0),
  ...comparison('ge >=', (a, b, { meter }) => order(a, b, meter) >= 0),
  ...comparison('in', (a, b, { meter }) => contains(b, a, meter)),
  ...comparison('contains', (a, b, { meter }) => contains(a, b, meter)),
  ...comparison('sameas', (a, b) => a === b),
  ...comparison('divisibleby', (a, b, { meter }) => equals(BINARY['%'](a, b, meter), 0, meter)),
  ...comparison('match', (a, b, tools) => matchStart(a, b, tools) === 0),
  ...comparison('search', (a, b, tools) => matchStart(a, b, tools) !== undefined),
]);

/** A test with an argument, under each of its space-separated names. */
function comparison(
  names: string,
  holds: (value: Value, other: Value, tools: FunctionTools) => boolean,
): [string, ExpressionFunction][] {
  return names.split(' ').map((name) => [
    name,
    defineFunction({
      name,
      group: 'basic',
      summary: `The test ${name}.`,
      parameters: [value, { ...value, name: 'other' }],
      returns: 'True or False',
      examples: [],
      takesMissing: true,
      run: (given, tools) => holds(given.value, given.other, tools),
    }),
  ]);
}

function matchStart(text: Value, pattern: Value, tools: FunctionTools): number | undefined {
  if (typeof text !== 'string' || typeof pattern !== 'string') {
    throw new OperationError('expected a string and a pattern.');
  }
  const [first] = searchablePattern(pattern, text, tools).matches(text);
  return first?.start;
}

/** A function that only templates have. */
export const RANGE = defineFunction({
  name: 'range',
  group: 'basic',
  summary: 'A list of integers.',
  parameters: [
    { name: 'start', kind: 'integer', help: 'The first value; the end if given alone.' },
    { name: 'stop', kind: 'integer', default: null, help: 'The end, exclusive.' },
    { name: 'step', kind: 'integer', default: 1, help: 'The increment.' },
  ],
  returns: 'a list',
  examples: [],
  run({ start, stop, step }, { meter }) {
    if (step === 0) throw new OperationError('step must not be 0.');
    const first = stop === null ? 0 : start;
    const length = Math.max(0, Math.ceil(((stop ?? start) - first) / step));
    meter.list(length);
    return Array.from({ length }, (_, at) => first + at * step);
  },
});

function remainder(each: Value): number {
  const number = numericOf(each);
  if (number === undefined) throw new OperationError(`expected a number, found ${kindOf(each)}.`);
  return Math.abs(toDouble(number) % 2);
}
