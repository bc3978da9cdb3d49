import { didYouMean } from '@/common/base/nearest';
import {
  coerceParameter,
  definitionOf,
  isDefinition,
  isMapping,
  PARAMETER_NAME_FORM,
  type ParameterDefinition,
  type ParameterValue,
  parameterDefinition,
  parameterMismatch,
} from '@/common/base/parameter';
import { valueAt } from '@/common/base/yaml-as-typed';
import { schemaError, shown } from './schema-error';
import type { YamlText } from './yaml-text';

/** One parameter's entry in one file. */
export interface ParameterEntry {
  readonly name: string;
  readonly definition: ParameterDefinition;
  readonly value: ParameterValue;
  /** Of a mapping's numbers; see `YamlText`. */
  readonly spellings?: unknown;
  readonly place: string;
}

export interface ParametersRead {
  readonly entries: readonly ParameterEntry[];
  /** Messages that start with their location. Invalid parameters are omitted from the entries. */
  readonly faults: readonly string[];
}

export interface ParametersContext {
  readonly pack: string;
  /** Definitions from lower levels. */
  readonly known: ReadonlyMap<string, ParameterDefinition>;
  /** The original's form, where a value and the comment above it are the definition. */
  readonly isOriginal: boolean;
  /** Whether a value without a definition is omitted instead of being an error. */
  readonly isSkipped?: (name: string, value: unknown) => boolean;
}

/** Locating each key scans the mapping. */
const PARAMETERS_MAX = 5_000;

/** Reads a parameter file: definitions, and plain values for parameters defined at lower levels. */
export function readParameters(yaml: YamlText, around: ParametersContext): ParametersRead {
  const { value } = yaml;
  if (value === null) return { entries: [], faults: [] };
  if (typeof value !== 'object' || Array.isArray(value)) {
    return {
      entries: [],
      faults: [`${yaml.at([])}: expected a mapping of parameter names to values.`],
    };
  }
  if (Object.keys(value).length > PARAMETERS_MAX) {
    return {
      entries: [],
      faults: [`${yaml.at([])}: expected at most ${PARAMETERS_MAX} parameters.`],
    };
  }
  const entries: ParameterEntry[] = [];
  const faults: string[] = [];
  for (const [name, raw] of Object.entries(value)) {
    const read = readParameter(name, raw, yaml, around);
    if (typeof read === 'string') faults.push(read);
    else if (read !== undefined) entries.push(read);
  }
  return { entries, faults };
}

function readParameter(
  name: string,
  raw: unknown,
  yaml: YamlText,
  around: ParametersContext,
): ParameterEntry | string | undefined {
  const place = yaml.at([name]);
  if (!PARAMETER_NAME_FORM.test(name)) {
    return `${place}: ${shown(name)} is not a valid parameter name; expected letters, digits, _ and -.`;
  }
  const isValue = around.known.get(name)?.type === 'mapping' && !isDefinition(raw);
  if (isMapping(raw) && !isValue) return readDefinition(name, raw, yaml);
  const definition = around.known.get(name) ?? inferred(name, raw, yaml, around);
  if (definition === undefined)
    return around.isSkipped?.(name, raw)
      ? undefined
      : `${place}: ${unknownParameter(name, raw, around)}`;
  const value = coerceParameter(definition, raw);
  const misfit = parameterMismatch(definition, value);
  if (misfit !== undefined)
    return `${place}: ${name}: expected ${misfit}, found ${foundIn(definition, raw)}.`;
  return { name, definition, value: value as ParameterValue, place, ...spellingsAt(yaml, [name]) };
}

function readDefinition(name: string, raw: object, yaml: YamlText): ParameterEntry | string {
  const fault = schemaError(parameterDefinition, raw, (keys) => yaml.at([name, ...keys]), name);
  if (fault !== undefined) return fault;
  const definition = parameterDefinition.parse(raw);
  if (definition.type === 'mapping' && definition.secret)
    return `${yaml.at([name, 'secret'])}: ${name}: a mapping cannot be secret; define a string for each secret.`;
  const misfit = parameterMismatch(definition, definition.default);
  if (misfit === undefined) {
    return {
      name,
      definition,
      value: definition.default,
      place: yaml.at([name, 'default']),
      ...spellingsAt(yaml, [name, 'default']),
    };
  }
  return `${yaml.at([name, 'default'])}: ${name}.default: expected ${misfit}, found ${foundIn(definition, raw)}.`;
}

function spellingsAt(yaml: YamlText, keys: readonly string[]): Pick<ParameterEntry, 'spellings'> {
  const spellings = valueAt(yaml.spellings, keys);
  return isMapping(spellings) ? { spellings } : {};
}

function inferred(name: string, raw: unknown, yaml: YamlText, { isOriginal }: ParametersContext) {
  return isOriginal ? definitionOf(raw, yaml.commentAbove(name)) : undefined;
}

function unknownParameter(
  name: string,
  raw: unknown,
  { pack, known, isOriginal }: ParametersContext,
) {
  if (isOriginal)
    return `${name}: expected a number, a string, true or false, or a list of strings, found ${shown(raw)}.`;
  if (known.size === 0) {
    return `${name}: the pack ${pack} defines no parameters; a definition is { type, default, help }.`;
  }
  return `${name} is not a parameter of the pack ${pack}; ${didYouMean(name, [...known.keys()])}.`;
}

/** Secrets never appear in messages. */
function foundIn({ secret }: ParameterDefinition, raw: unknown): string {
  return secret === true
    ? 'something else'
    : shown(isMapping(raw) && 'default' in raw ? raw.default : raw);
}
