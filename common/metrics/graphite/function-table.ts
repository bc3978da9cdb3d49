import { AGGREGATION_NAMES } from './aggregations';
import type { GraphiteFunction, Parameter } from './define-function';
import { aliasFunctions } from './functions/alias';
import { calculateFunctions } from './functions/calculate';
import { combineFunctions } from './functions/combine';
import { divideFunctions } from './functions/divide';
import { filterFunctions } from './functions/filter';
import { sortFunctions } from './functions/sort';
import { specialFunctions } from './functions/special';
import { timeFunctions } from './functions/time';
import { transformFunctions } from './functions/transform';
import { windowFunctions } from './functions/window';

const FUNCTIONS = [
  ...aliasFunctions,
  ...calculateFunctions,
  ...combineFunctions,
  ...divideFunctions,
  ...filterFunctions,
  ...sortFunctions,
  ...specialFunctions,
  ...timeFunctions,
  ...transformFunctions,
  ...windowFunctions,
];

const BY_NAME: ReadonlyMap<string, GraphiteFunction> = new Map(
  FUNCTIONS.flatMap((one) => [one.name, ...(one.aliases ?? [])].map((name) => [name, one])),
);

export const FUNCTION_NAMES: readonly string[] = [...BY_NAME.keys()];

export function functionCalled(name: string): GraphiteFunction | undefined {
  return BY_NAME.get(name);
}

/** Graphite's `/functions` response, which Grafana uses for its menu. */
export function describeFunctions() {
  return Object.fromEntries([...BY_NAME].map(([name, one]) => [name, describe(name, one)]));
}

function describe(name: string, { group, description, parameters }: GraphiteFunction) {
  const signature = parameters.map((parameter) =>
    parameter.multiple ? `*${parameter.name}` : parameter.name,
  );
  return {
    name,
    function: `${name}(${signature.join(', ')})`,
    description,
    module: 'graphite.render.functions',
    group,
    params: parameters.map(describeParameter),
  };
}

function describeParameter({ name, type, default: fallback, multiple }: Parameter) {
  return {
    name,
    type,
    required: fallback === undefined,
    // JSON has no infinity.
    ...(fallback == null || fallback === Number.POSITIVE_INFINITY ? {} : { default: fallback }),
    ...(multiple && { multiple }),
    ...(type === 'aggFunc' && { options: AGGREGATION_NAMES }),
  };
}
