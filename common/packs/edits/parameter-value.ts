import { AppError } from '@/common/base/errors';
import {
  type ParameterDefinition,
  type ParameterValue,
  parameterMismatch,
} from '@/common/base/parameter';
import { redactCredentials } from '@/common/base/redact';
import { splitTarget, unknownOption } from '@/common/base/target-line';
import { spelledValue, typedValue } from '@/common/base/yaml-as-typed';

/**
 * Parses a command-line value for a parameter.
 * @throws {AppError} INVALID with the expected format, never with a secret value
 */
export function parameterValueOf(
  name: string,
  text: string,
  definition: ParameterDefinition,
): ParameterValue {
  const value = readValue(text, definition);
  const misfit = parameterMismatch(definition, value);
  if (misfit === undefined) {
    validateOptions(name, value, definition);
    return value as ParameterValue;
  }
  const found =
    definition.secret === true ? 'something else' : JSON.stringify(redactCredentials(text));
  throw new AppError('INVALID', `${name}: expected ${misfit}, found ${found}.`);
}

function validateOptions(name: string, value: unknown, { options }: ParameterDefinition): void {
  if (options === undefined || !Array.isArray(value)) return;
  for (const [index, line] of value.entries()) {
    const problem = unknownOption(splitTarget(line).slice(1), options);
    if (problem !== undefined)
      throw new AppError('INVALID', `${name}, entry ${index + 1}: ${problem}.`);
  }
}

function readValue(text: string, { type }: ParameterDefinition): unknown {
  if (type === 'string') return text;
  if (type === 'strings' && !text.trimStart().startsWith('[')) {
    return text.split(',').flatMap((word) => (word.trim() === '' ? [] : [word.trim()]));
  }
  try {
    return type === 'mapping' ? spelledValue(text) : typedValue(text);
  } catch {
    return undefined;
  }
}
