import { convertArgument, signatureOf } from '../../bind-arguments';
import { defineFunction, type ExpressionFunction, type FunctionTools } from '../../define-function';
import { OperationError } from '../../errors';
import { TESTS } from '../../functions/template';
import { isTrue, type List, Missing, type Value } from '../../values';
import { attribute, findPart, items, itemsFor, presentParts, required } from './items';

const rest = {
  name: 'arguments',
  kind: 'any',
  rest: true,
  help: 'A filter name and its arguments.',
} as const;

/** Calls a filter or test that a template named in a string. */
export function applyByName(
  called: ExpressionFunction | undefined,
  values: List,
  tools: FunctionTools,
): Value {
  if (called?.run === undefined || called.needs !== undefined) {
    throw new OperationError('this filter cannot be applied to each item; use a for loop.');
  }
  const { parameters } = called;
  const isIncomplete = parameters
    .slice(values.length)
    .some((one) => !one.rest && one.default === undefined);
  if (isIncomplete || (values.length > parameters.length && !parameters.some((one) => one.rest))) {
    throw new OperationError(`expected ${signatureOf(called)}.`);
  }
  const left = called.takesMissing ? [...values] : values.map(required);
  const given = parameters.map((parameter) => {
    const taken = left
      .splice(0, parameter.rest ? left.length : 1)
      .map((value) => convertArgument(parameter, value));
    const [only = parameter.default ?? null] = taken;
    return [parameter.name, parameter.rest ? taken : only];
  });
  return called.run(Object.fromEntries(given), tools);
}

export function mapFilter(filters: ReadonlyMap<string, ExpressionFunction>): ExpressionFunction {
  return defineFunction({
    name: 'map',
    group: 'basic',
    summary: 'Applies a filter to each item, or extracts an attribute from it.',
    parameters: [
      items,
      rest,
      attribute,
      { name: 'default', kind: 'any', default: null, help: 'For items without the attribute.' },
    ],
    returns: 'a list',
    examples: [
      ["[{'a': 1}, {'a': 2}] | map(attribute='a')", '[1, 2]'],
      ["['a'] | map('upper')", "['A']"],
    ],
    run({ arguments: [name = '', ...more], ...given }, tools) {
      const filter = filters.get(String(name));
      const list = itemsFor(given.items, tools.meter);
      if (filter !== undefined)
        return list.map((item) => required(applyByName(filter, [item, ...more], tools)));
      // Release 1 read a positional name as an attribute.
      const path = given.attribute || String(name);
      if (given.default === null) return presentParts(list, path);
      return list.map((item) => {
        const part = findPart(item, path);
        return required(part instanceof Missing ? given.default : part);
      });
    },
  });
}

const selection = [
  {
    name: 'test',
    kind: 'text',
    default: '',
    help: 'A test, such as defined or eq. Default: truthy.',
  },
  { name: 'value', kind: 'any', default: null, help: 'The argument of the test.' },
] as const;

function passes(
  part: Value,
  { test, value }: { test: string; value: Value },
  tools: FunctionTools,
): boolean {
  if (test === '') return !(part instanceof Missing) && isTrue(part);
  const called = TESTS.get(test);
  if (called === undefined) {
    throw new OperationError(
      `test must be one of ${[...TESTS.keys()].join(', ')}, found ${test.slice(0, 40)}.`,
    );
  }
  return isTrue(applyByName(called, [part, value].slice(0, called.parameters.length), tools));
}

export const SELECT_FILTERS = (['select', 'reject'] as const).flatMap((name) => {
  const keeps = name === 'select';
  const verb = keeps ? 'Keeps' : 'Removes';
  return [
    defineFunction({
      name,
      group: 'basic',
      summary: `${verb} the items that pass a test.`,
      parameters: [items, ...selection],
      returns: 'a list',
      examples: [[`[1, 2] | ${name}('even')`, keeps ? '[2]' : '[1]']],
      run: (given, tools) =>
        itemsFor(given.items, tools.meter).filter((item) => passes(item, given, tools) === keeps),
    }),
    defineFunction({
      name: `${name}attr`,
      group: 'basic',
      summary: `${verb} the items whose attribute passes a test.`,
      parameters: [
        items,
        { name: 'attribute', kind: 'text', help: 'The attribute to test.' },
        ...selection,
      ],
      returns: 'a list',
      examples: [[`[{'a': 1}, {'a': 2}] | ${name}attr('a', 'eq', 2)`, `[{'a': ${keeps ? 2 : 1}}]`]],
      run: (given, tools) =>
        itemsFor(given.items, tools.meter).filter(
          (item) => passes(findPart(item, given.attribute), given, tools) === keeps,
        ),
    }),
  ];
});
