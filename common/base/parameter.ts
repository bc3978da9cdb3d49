import { z } from 'zod';
import { coerceBoolean, coerceNumber } from './typed-values';

export const PARAMETER_TYPES = ['int', 'float', 'bool', 'string', 'strings', 'mapping'] as const;

export type ParameterType = (typeof PARAMETER_TYPES)[number];

type Mapping = Readonly<Record<string, unknown>>;

export type ParameterValue = number | boolean | string | readonly string[] | Mapping;

/** Allows `-`, which the original OpsBro uses in some names. */
export const PARAMETER_NAME_FORM = /^[A-Za-z_][A-Za-z0-9_-]{0,63}$/;

const TEXT_LENGTH_MAX = 4_096;
export const SECRET_LENGTH_MAX = 65_536;
const LIST_LENGTH_MAX = 1_000;
/** As JSON. */
const MAPPING_LENGTH_MAX = 262_144;

const parameterValue = z.union(
  [z.number(), z.boolean(), z.string(), z.array(z.string()), z.record(z.string(), z.unknown())],
  'expected a number, a string, true or false, a list of strings or a mapping',
);

/** A parameter's declaration in `parameters.yaml`. */
export const parameterDefinition = z.strictObject({
  type: z.enum(PARAMETER_TYPES),
  default: parameterValue,
  /** Description of the parameter. */
  help: z.string().min(1).max(1_024),
  unit: z.string().max(32).optional(),
  /** For numeric parameters. */
  min: z.number().optional(),
  max: z.number().optional(),
  /** Allowed values. */
  choices: z
    .array(z.union([z.string(), z.number()]))
    .min(1)
    .optional(),
  /** For lists of `target option=value` entries: the option names accepted when setting it. */
  options: z.array(z.string()).optional(),
  /** Never shown, logged, reported or given to an expression. Rules can write it to a file. */
  secret: z.boolean().optional(),
  /** For a secret: the parameters that name its destination. Default: all without a unit. */
  bound_to: z.array(z.string()).optional(),
  /** For a secret of `NAME=value` lines: the target list whose entries refer to them. */
  referenced_by: z.string().optional(),
  /** The value can have several lines. */
  multiline: z.boolean().optional(),
  /** Names programs to run, so it can only be set locally, never by a server. */
  program: z.boolean().optional(),
});

export type ParameterDefinition = z.output<typeof parameterDefinition>;

interface ParameterBounds {
  readonly type: ParameterType;
  readonly secret?: boolean | undefined;
  readonly min?: number | undefined;
  readonly max?: number | undefined;
  readonly choices?: readonly (string | number)[] | undefined;
}

/** @returns a description of the expected value; `undefined` if valid */
export function parameterMismatch(definition: ParameterBounds, value: unknown): string | undefined {
  const { type, min, max, choices } = definition;
  if (choices !== undefined && !choices.some((choice) => choice === value)) {
    return `one of ${choices.join(', ')}`;
  }
  if (definition.secret && type === 'string' && typeof value === 'string')
    return value.length > SECRET_LENGTH_MAX ? `at most ${SECRET_LENGTH_MAX} characters` : undefined;
  if (FITS[type](value) && isWithin(value, min, max)) return undefined;
  return `${WORDS[type]}${rangeWords(min, max)}`;
}

/** Under a key such as `user`, the parser keeps these as text. The declared type decides. */
const YAML_NUMBER = /^(?:[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?|0x[\da-fA-F]+|0o[0-7]+)$/;

/** Converts `yes`, `90%`, `"5"` and `[9100]` to the parameter's type; the result still needs validation. */
export function coerceParameter(
  { type, unit }: Pick<ParameterDefinition, 'type' | 'unit'>,
  value: unknown,
): unknown {
  if (type === 'bool') return coerceBoolean(value);
  if (type === 'string' || type === 'mapping') return value;
  if (type === 'strings') {
    return Array.isArray(value)
      ? value.map((item) => (Number.isFinite(item) ? String(item) : item))
      : value;
  }
  if (typeof value === 'string' && YAML_NUMBER.test(value)) return Number(value);
  const isPercent = typeof value === 'string' && (unit === 'percent' || unit === '%');
  return coerceNumber(isPercent ? value.replace(/%$/, '') : value);
}

const FITS: Readonly<Record<ParameterType, (value: unknown) => boolean>> = {
  int: (value) => Number.isSafeInteger(value),
  float: (value) => Number.isFinite(value),
  bool: (value) => typeof value === 'boolean',
  string: isText,
  strings: (value) =>
    Array.isArray(value) && value.length <= LIST_LENGTH_MAX && value.every(isText),
  mapping: (value) => isMapping(value) && JSON.stringify(value).length <= MAPPING_LENGTH_MAX,
};

const WORDS: Readonly<Record<ParameterType, string>> = {
  int: 'an integer',
  float: 'a number',
  bool: 'true or false',
  string: 'a string (quoted if it looks like another type)',
  strings: 'a list of strings',
  mapping: 'a mapping of up to 256 KiB, such as { web: { port: 80 } }',
};

export function isMapping(value: unknown): value is Mapping {
  return value !== null && typeof value === 'object' && !Array.isArray(value);
}

/** Distinguishes a definition from the value of a mapping parameter. */
export function isDefinition(value: unknown): boolean {
  return isMapping(value) && typeof value.type === 'string' && 'default' in value;
}

function isText(value: unknown): boolean {
  return typeof value === 'string' && value.length <= TEXT_LENGTH_MAX;
}

function isWithin(value: unknown, min = Number.NEGATIVE_INFINITY, max = Infinity): boolean {
  return typeof value !== 'number' || (value >= min && value <= max);
}

function rangeWords(min: number | undefined, max: number | undefined): string {
  if (min !== undefined && max !== undefined) return ` from ${min} to ${max}`;
  if (min !== undefined) return ` of at least ${min}`;
  return max === undefined ? '' : ` of at most ${max}`;
}

/**
 * Infers a definition from the original format: a bare value with a comment above it.
 * @returns `undefined` for an unsupported value type
 */
export function definitionOf(value: unknown, help: string): ParameterDefinition | undefined {
  // Prefer the wider type, so that 10 can be overridden with 10.5.
  const types = ['bool', 'float', 'string', 'strings'] as const;
  const type = types.find((each) => FITS[each](value));
  if (type === undefined) return undefined;
  return parameterDefinition.parse({ type, default: value, help: help || 'Not documented.' });
}
