import { z } from 'zod';
import { didYouMean, nearest } from '@/common/base/nearest';
import { redactValue } from '@/common/base/redact';

/**
 * Validates a document against its schema.
 * @param at locates a key, such as `/…/pack.yaml:3:1`
 * @param name the document's key, if it is part of a file
 * @returns the location, key, found and expected value; `undefined` if valid
 */
export function schemaError(
  schema: z.ZodType,
  document: unknown,
  at: (keys: readonly PropertyKey[]) => string,
  name?: string,
): string | undefined {
  const issues = schema.safeParse(document).error?.issues ?? [];
  // A misspelled key causes two issues: an unknown key and a missing one.
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0];
  if (issue === undefined) return undefined;
  const nameOf = (keys: readonly PropertyKey[]) =>
    [...(name === undefined ? [] : [name]), ...keys].join('.');
  if (issue.code === 'unrecognized_keys') {
    const path = [...issue.path, issue.keys[0] ?? ''];
    const known = keysOf(schemaAt(schema, issue.path));
    return `${at(path)}: ${nameOf(path)} is not a known key; ${didYouMean(String(path.at(-1)), known)}.`;
  }
  const key = nameOf(issue.path);
  const found = valueAt(document, issue.path);
  if (found === undefined) return `${at(issue.path)}: ${key} is missing; ${expectation(issue)}.`;
  return `${at(issue.path)}: ${key === '' ? '' : `${key}: `}${expectation(issue, found)}, found ${shown(found)}.`;
}

/** Formats a value for a message, truncating long ones. */
export function shown(value: unknown): string {
  const json = JSON.stringify(redactValue(value)) ?? String(value);
  return json.length > 80 ? `${json.slice(0, 79)}…` : json;
}

const TYPES: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'a mapping',
  record: 'a mapping',
};

function expectation(issue: z.core.$ZodIssue, found?: unknown): string {
  if (issue.code === 'invalid_type') return `expected ${TYPES[issue.expected] ?? issue.expected}`;
  if (issue.code === 'invalid_value') {
    const choices = issue.values.map(String);
    const near = typeof found === 'string' ? nearest(found.slice(0, 64), choices) : undefined;
    const hint = near === undefined ? '' : ` (did you mean ${near}?)`;
    return `expected one of ${choices.join(', ')}${hint}`;
  }
  if (issue.code === 'invalid_union') return 'expected a different type';
  return issue.message.replace(/^Too (?:small|big): /, '').replace(/\.$/, '');
}

function valueAt(document: unknown, path: readonly PropertyKey[]): unknown {
  let value = document;
  for (const key of path) {
    if (value === null || typeof value !== 'object' || !Object.hasOwn(value, key)) return undefined;
    value = (value as Record<PropertyKey, unknown>)[key];
  }
  return value;
}

function schemaAt(schema: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>((inner, key) => childOf(bare(inner), key), schema);
}

function childOf(schema: unknown, key: PropertyKey): unknown {
  if (schema instanceof z.ZodObject) return (schema.shape as Record<PropertyKey, unknown>)[key];
  if (schema instanceof z.ZodArray) return schema.element;
  return schema instanceof z.ZodRecord ? schema.valueType : undefined;
}

function bare(schema: unknown): unknown {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault)
    return bare(schema.unwrap());
  return schema;
}

function keysOf(schema: unknown): readonly string[] {
  const inner = bare(schema);
  return inner instanceof z.ZodObject ? Object.keys(inner.shape) : [];
}
