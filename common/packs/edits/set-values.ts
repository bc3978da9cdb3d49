import { isMap } from 'yaml';
import { AppError } from '@/common/base/errors';
import { nearest } from '@/common/base/nearest';
import {
  isDefinition,
  type ParameterDefinition,
  type ParameterValue,
  parameterDefinition,
} from '@/common/base/parameter';
import { spelledText, typedDocument, typedValue } from '@/common/base/yaml-as-typed';
import { withParameters } from './level-parameters';
import { parameterValueOf } from './parameter-value';

/**
 * Sets parameter values at a level.
 * @param present the level's file, if any
 * @param texts the pack's parameter files in ascending precedence
 * @param words `memory_warning=95`
 * @throws {AppError} NOT_FOUND for an undefined parameter; INVALID for an invalid value; FORBIDDEN
 *   for a program parameter
 */
export function withValues(
  present: string,
  texts: readonly string[],
  words: readonly string[],
): string {
  const values = parseAssignments(new Map(texts.flatMap(definitionsIn)), words);
  return withParameters(present, spelledText(values));
}

/** Parses `name=value` words, with the errors of `withValues`. */
export function parseAssignments(
  definitions: ReadonlyMap<string, ParameterDefinition>,
  words: readonly string[],
): Map<string, ParameterValue> {
  const values = words.map((word) => {
    const at = word.indexOf('=');
    const name = word.slice(0, at);
    const definition = definitions.get(name);
    if (definition === undefined) throw unknownParameter(name, [...definitions.keys()]);
    if (definition.program === true) throw ofMachine(name);
    return [name, parameterValueOf(name, word.slice(at + 1), definition)] as const;
  });
  return new Map(values);
}

/**
 * Removes parameters from a level.
 * @returns null if none remain
 * @throws {AppError} CONFLICT for a parameter that the level itself defines
 */
export function withoutValues(text: string, names: readonly string[]): string | null {
  if (names.length === 0) return text;
  const document = typedDocument(text);
  for (const name of names) {
    if (isDefinition(Object(typedValue(text, { merge: true }))[name])) {
      throw new AppError(
        'CONFLICT',
        `${name} is defined at this level and cannot be unset: set another value instead.`,
      );
    }
    if (document.has(name)) document.delete(name);
  }
  const isEmpty = isMap(document.contents) && document.contents.items.length === 0;
  return isEmpty ? null : String(document);
}

function ofMachine(name: string): AppError {
  const message = `${name} specifies programs to run, so it must be set on each host with opsbro packs parameters set.`;
  return new AppError('FORBIDDEN', message);
}

function definitionsIn(text: string): readonly (readonly [string, ParameterDefinition])[] {
  const parsed: unknown = typedValue(text);
  return Object.entries(Object(parsed)).flatMap(([name, definition]) => {
    const read = parameterDefinition.safeParse(definition).data;
    return read === undefined ? [] : [[name, read] as const];
  });
}

export function unknownParameter(name: string, names: readonly string[]): AppError {
  const near = nearest(name.slice(0, 100), names);
  const hint = near === undefined ? '' : `; did you mean ${near}`;
  return new AppError('NOT_FOUND', `Unknown parameter ${name}${hint}.`);
}
