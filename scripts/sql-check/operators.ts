import type { Node } from 'typescript/ast';
import type { Scope } from './scope';
import { Underivable, Unknown } from './unknown';

const OPERATORS: Readonly<Record<string, (left: number, right: number) => unknown>> = {
  '===': (left, right) => left === right,
  '!==': (left, right) => left !== right,
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
  '%': (left, right) => left % right,
  '**': (left, right) => left ** right,
};

/** Applies a binary operator that evaluates both operands. */
export function operate(
  operator: string,
  operands: readonly [unknown, unknown],
  node: Node,
  scope: Scope,
): unknown {
  const values = operands.map((operand) => scope.trial.resolve(operand));
  const apply = OPERATORS[operator];
  if (apply === undefined) throw new Underivable(node);
  const unknown = values.find((value) => value instanceof Unknown);
  // `resolve` has already decided that the unknown is neither undefined nor null.
  if (unknown === undefined || values.includes(undefined) || values.includes(null))
    return apply(...(values as [number, number]));
  // The same comparison has the same result, wherever it is written.
  const names = values.map((value) => (value instanceof Unknown ? value.name : String(value)));
  return scope.unknown(node, `(${names.join(operator)})`, operator === '+' ? unknown.origin : node);
}
