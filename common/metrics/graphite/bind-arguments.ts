import { AGGREGATION_NAMES, aggregationByName } from './aggregations';
import type { GraphiteFunction, Kinds, Parameter } from './define-function';
import type { Literal } from './parse-target';
import { OFFSET_FORM, parseOffset } from './parse-time';
import { QueryError } from './query-error';
import type { TimeSeries } from './time-series';

/** An evaluated argument. */
export interface GivenArgument {
  readonly name?: string | undefined;
  readonly value: Literal | readonly TimeSeries[];
  readonly at: number;
}

/**
 * Binds positional and keyword arguments to parameters.
 * @throws {QueryError} for a missing, extra or mistyped argument
 */
export function bindArguments(
  { name, parameters }: GraphiteFunction,
  given: readonly GivenArgument[],
  at: number,
): Record<string, unknown> {
  const taken = new Map<Parameter, readonly unknown[]>();
  for (const [place, argument] of given.entries()) {
    const parameter = parameterFor(parameters, place, argument);
    if (parameter === undefined) throw tooMuch(name, parameters, argument);
    const before = taken.get(parameter) ?? [];
    if (before.length > 0 && !parameter.multiple) {
      throw new QueryError(`${name}: duplicate argument "${parameter.name}"`, argument.at);
    }
    taken.set(parameter, [...before, convert(name, parameter, argument)]);
  }
  return Object.fromEntries(
    parameters.map((parameter) => {
      const value = argumentOf(parameter, taken.get(parameter));
      if (value !== undefined) return [parameter.name, value];
      throw new QueryError(`${name}: missing argument "${parameter.name}"`, at);
    }),
  );
}

function argumentOf(parameter: Parameter, taken: readonly unknown[] | undefined): unknown {
  if (taken === undefined) return defaultOf(parameter);
  if (parameter.type === 'seriesLists') return taken.flat();
  return parameter.multiple ? taken : taken[0];
}

/** Parses a default like an explicit argument. Null is passed through. */
function defaultOf(parameter: Parameter): unknown {
  const { type, default: fallback } = parameter;
  return fallback == null ? fallback : READERS[type].read(fallback);
}

function parameterFor(
  parameters: readonly Parameter[],
  place: number,
  { name }: GivenArgument,
): Parameter | undefined {
  if (name !== undefined) return parameters.find((parameter) => parameter.name === name);
  const last = parameters.at(-1);
  return parameters[place] ?? (last?.multiple ? last : undefined);
}

function tooMuch(
  name: string,
  parameters: readonly Parameter[],
  argument: GivenArgument,
): QueryError {
  const known = parameters.map((parameter) => parameter.name).join(', ');
  const what = argument.name === undefined ? 'this many arguments' : `"${argument.name}"`;
  return new QueryError(`${name} does not accept ${what}; supported: ${known}`, argument.at);
}

function convert(name: string, parameter: Parameter, { value, at }: GivenArgument): unknown {
  if (value === null && parameter.default !== undefined) return defaultOf(parameter);
  const found = READERS[parameter.type].read(value);
  if (found !== undefined) return found;
  const { form } = READERS[parameter.type];
  throw new QueryError(`${name}: expected "${parameter.name}" to be ${form}`, at);
}

interface Reader<Kind> {
  /** Describes the expected type in error messages. */
  readonly form: string;
  read(value: GivenArgument['value']): Kind | undefined;
}

const series: Reader<readonly TimeSeries[]> = {
  form: 'metrics',
  read: (value) => (Array.isArray(value) ? value : undefined),
};

const float: Reader<number> = {
  form: 'a number',
  // Grafana's editor writes some numbers in quotes.
  read(value) {
    const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
    return typeof number === 'number' && Number.isFinite(number) ? number : undefined;
  },
};

const integer: Reader<number> = {
  form: 'an integer',
  read(value) {
    const number = float.read(value);
    return Number.isSafeInteger(number) ? number : undefined;
  },
};

const string: Reader<string> = {
  form: 'a quoted string',
  read: (value) => (typeof value === 'string' ? value : undefined),
};

const READERS: { readonly [Type in keyof Kinds]: Reader<Kinds[Type]> } = {
  seriesList: series,
  seriesLists: series,
  float,
  integer,
  node: integer,
  string,
  intOrInf: {
    form: 'an integer or inf',
    read: (value) => (value === Number.POSITIVE_INFINITY ? value : integer.read(value)),
  },
  boolean: {
    form: 'true or false',
    read: (value) => (typeof value === 'boolean' ? value : undefined),
  },
  interval: {
    form: OFFSET_FORM,
    read(value) {
      const seconds = typeof value === 'string' ? parseOffset(value) : undefined;
      return seconds ? { text: value as string, seconds } : undefined;
    },
  },
  intOrInterval: {
    form: `a number of points or ${OFFSET_FORM}`,
    read: (value) =>
      typeof value === 'number' ? integer.read(value) : READERS.interval.read(value),
  },
  nodeOrTag: {
    form: 'a zero-based path index or a tag name',
    read: (value) => integer.read(value) ?? string.read(value),
  },
  aggFunc: {
    form: `one of ${AGGREGATION_NAMES.join(', ')}`,
    read(value) {
      const name = typeof value === 'string' ? aggregationByName(value) : undefined;
      return name && { text: value as string, name };
    },
  },
  any: { form: 'metrics or a number', read: (value) => series.read(value) ?? float.read(value) },
};
