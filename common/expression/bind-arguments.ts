import { nearest } from '@/common/base/nearest';
import type { ExpressionFunction, Parameter } from './define-function';
import { OperationError, type Span } from './errors';
import { numericOf, toDouble } from './numbers';
import type { CallNode, NamedArgument, Node } from './syntax';
import { Dict, isTrue, itemsOf, kindOf, type List, type Value } from './values';

/** The arguments bound to a parameter. */
export interface Binding {
  readonly parameter: Parameter;
  /** Several for a rest parameter; empty if the default applies. */
  readonly nodes: readonly Node[];
}

/** An argument mismatch with its position. */
export class BindingError extends Error {
  readonly span: Span;

  constructor(span: Span, problem: string) {
    super(problem);
    this.span = span;
  }
}

/** @throws {BindingError} for a missing, unknown, duplicate or extra argument */
export function bindArguments({
  function: called,
  positional,
  named,
  ...span
}: CallNode): Binding[] {
  const { parameters } = called;
  const byName = namedArguments(called, named);
  // Parameters after a rest parameter can only be named.
  const restAt = parameters.findIndex(({ rest }) => rest);
  const surplus = positional[parameters.length];
  if (surplus !== undefined && restAt === -1) {
    throw new BindingError(surplus, `too many arguments; expected ${signatureOf(called)}.`);
  }
  return parameters.map((parameter, at) => {
    const placed = placedAt(positional, at, restAt);
    const argument = byName.get(parameter.name);
    if (argument !== undefined && placed.length > 0) {
      throw new BindingError(
        argument.span,
        `${parameter.name} was already passed as a positional argument.`,
      );
    }
    const nodes = argument === undefined ? placed : [argument.value];
    if (nodes.length > 0 || parameter.rest || parameter.default !== undefined) {
      return { parameter, nodes };
    }
    throw new BindingError(span, `expected ${signatureOf(called)}; ${parameter.name} is missing.`);
  });
}

function namedArguments(
  called: ExpressionFunction,
  named: readonly NamedArgument[],
): Map<string, NamedArgument> {
  const names = called.parameters.map(({ name }) => name);
  const byName = new Map<string, NamedArgument>();
  for (const argument of named) {
    const { name, span } = argument;
    if (byName.has(name)) throw new BindingError(span, `duplicate argument ${name}.`);
    if (!names.includes(name)) {
      const near = nearest(name, names);
      const suggestion =
        near === undefined ? `expected ${signatureOf(called)}.` : `Did you mean ${near}?`;
      throw new BindingError(span, `${called.name} has no parameter ${name}. ${suggestion}`);
    }
    byName.set(name, argument);
  }
  return byName;
}

/** `grep_file(string, path, regexp=False)` */
export function signatureOf({ name, parameters }: ExpressionFunction): string {
  const words = parameters.map((parameter) => {
    if (parameter.rest) return `*${parameter.name}`;
    return parameter.default === undefined
      ? parameter.name
      : `${parameter.name}=${defaultText(parameter.default)}`;
  });
  return `${name}(${words.join(', ')})`;
}

function defaultText(value: NonNullable<Parameter['default']> | null): string {
  if (value === null) return 'None';
  if (typeof value === 'boolean') return value ? 'True' : 'False';
  return typeof value === 'string' ? `'${value}'` : String(value);
}

/**
 * Converts an argument to its parameter's type.
 * @throws {OperationError} on a type mismatch
 */
export function convertArgument(
  { name, kind, ...parameter }: Parameter,
  value: Value,
): Value | List {
  if (value === null && parameter.default === null) return null;
  const converted = convert(kind, value);
  if (converted !== undefined) return converted;
  throw new OperationError(`${name} must be ${WORDS[kind]}, found ${kindOf(value)}.`);
}

const WORDS: Readonly<Record<Parameter['kind'], string>> = {
  any: 'a value',
  text: 'a string',
  number: 'a number',
  integer: 'an integer',
  boolean: 'True or False',
  list: 'a list',
  dict: 'a dict',
};

function convert(kind: Parameter['kind'], value: Value): Value | undefined {
  switch (kind) {
    case 'any':
      return value;
    case 'text':
      return typeof value === 'string' ? value : undefined;
    case 'boolean':
      return isTrue(value);
    case 'list':
      return itemsOf(value);
    case 'dict':
      return value instanceof Dict ? value : undefined;
    default: {
      const number = numericOf(value);
      if (number === undefined) return undefined;
      const double = toDouble(number);
      return kind === 'number' || Number.isInteger(double) ? double : undefined;
    }
  }
}

function placedAt(positional: readonly Node[], at: number, restAt: number): readonly Node[] {
  if (at === restAt) return positional.slice(at);
  return restAt !== -1 && at > restAt ? [] : positional.slice(at, at + 1);
}
