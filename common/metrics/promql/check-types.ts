import { QueryError } from '../graphite/query-error';
import { INSTANT_FUNCTIONS } from './instant-functions';
import { ARITHMETIC, COMPARISONS, SET_OPERATORS } from './operators';
import { RANGE_FUNCTIONS } from './range-functions';
import type { Aggregation, Call, Expression, Operation } from './syntax';

type ValueType = 'scalar' | 'string' | 'vector' | 'matrix';

const DESCRIPTIONS: Readonly<Record<string, string>> = {
  scalar: 'a number',
  string: 'a string',
  vector: 'an instant vector, such as metric',
  matrix: 'a metric with a range, such as metric[5m]',
};

const ABSENT_PARAMETERS = new Map([
  ['absent', 'vector'],
  ['absent_over_time', 'matrix'],
]);

const AGGREGATION_PARAMETERS: Readonly<Record<string, string>> = {
  topk: 'scalar vector',
  bottomk: 'scalar vector',
  limitk: 'scalar vector',
  quantile: 'scalar vector',
  count_values: 'string vector',
};

/**
 * Checks an expression without reading data, so that an invalid rule is rejected when it is loaded.
 * @throws {QueryError}
 */
export function typeOf(expression: Expression): ValueType {
  switch (expression.kind) {
    case 'number':
      return 'scalar';
    case 'string':
      return 'string';
    case 'selector':
      return expression.rangeMs === undefined ? 'vector' : 'matrix';
    case 'subquery':
      checkArguments({ name: 'subquery', arguments: [expression.of], at: expression.at }, 'vector');
      return 'matrix';
    case 'call':
      return typeOfCall(expression);
    case 'aggregation':
      return typeOfAggregation(expression);
    case 'operation':
      return typeOfOperation(expression);
  }
}

function typeOfCall(call: Call): ValueType {
  const { name, at } = call;
  const [instant, range] = [INSTANT_FUNCTIONS.get(name), RANGE_FUNCTIONS.get(name)];
  const takes = range ? (range.takes ?? 'matrix') : (instant?.takes ?? ABSENT_PARAMETERS.get(name));
  if (takes === undefined) throw new QueryError(`${name} is not supported`, at);
  checkArguments(call, takes);
  return instant?.returnsScalar ? 'scalar' : 'vector';
}

function typeOfAggregation({ name, parameter, of, at }: Aggregation): ValueType {
  if (name === 'limit_ratio') throw new QueryError(`${name} is not supported`, at);
  const given = parameter === undefined ? [of] : [parameter, of];
  checkArguments({ name, arguments: given, at }, AGGREGATION_PARAMETERS[name] ?? 'vector');
  return 'vector';
}

/** @param takes types separated by spaces; the last may end in `?` (optional) or `*` (repeated) */
function checkArguments({ name, arguments: given, at }: Omit<Call, 'kind'>, takes: string): void {
  const types: string[] = takes.match(/\w+/g) ?? [];
  const min = types.length - Number(/[?*]$/.test(takes));
  const max = takes.endsWith('*') ? Number.POSITIVE_INFINITY : types.length;
  if (given.length < min || given.length > max) {
    const expected = `${name}(${takes.replaceAll(' ', ', ').replace('matrix', 'range')})`;
    throw new QueryError(`Wrong number of arguments: expected ${expected}`, at);
  }
  for (const [index, argument] of given.entries()) {
    const type = types[index] ?? types.at(-1) ?? '';
    if (typeOf(argument) !== type)
      throw new QueryError(`${name}: expected ${DESCRIPTIONS[type]}`, argument.at);
  }
}

function typeOfOperation(operation: Operation): ValueType {
  const vectors = [operation.left, operation.right].filter((operand) => {
    const type = typeOf(operand);
    if (type === 'matrix') throw new QueryError(BARE_RANGE, operand.at);
    if (type === 'string') throw new QueryError('Expected a number or a metric', operand.at);
    return type === 'vector';
  }).length;
  const problem = operatorProblem(operation, vectors) ?? matchingProblem(operation, vectors);
  if (problem !== undefined) throw new QueryError(problem, operation.at);
  return vectors === 0 ? 'scalar' : 'vector';
}

export const BARE_RANGE = 'Expected a function such as rate(…) around a range';

function operatorProblem(
  { operator, isBool, group }: Operation,
  vectors: number,
): string | undefined {
  if (COMPARISONS.has(operator)) {
    return vectors === 0 && !isBool
      ? 'Comparing two scalars requires the bool modifier'
      : undefined;
  }
  if (isBool) return 'The bool modifier requires a comparison';
  if (ARITHMETIC.has(operator)) return undefined;
  if (!SET_OPERATORS.has(operator)) return `${operator} is not supported`;
  if (vectors < 2) return `${operator} requires metrics on both sides`;
  return group && `${operator} does not accept group_${group.side}`;
}

function matchingProblem({ matching, group }: Operation, vectors: number): string | undefined {
  if (vectors < 2 && matching.labels.length > 0)
    return 'on and ignoring require metrics on both sides';
  const repeated =
    matching.isOnly && group?.labels.find((label) => matching.labels.includes(label));
  return repeated
    ? `The label ${repeated} cannot be in both on(…) and group_${group?.side}(…)`
    : undefined;
}
