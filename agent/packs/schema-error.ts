import { z } from 'zod';
import { didYouMean } from '@/common/base/nearest';
import { redactValue } from '@/common/base/redact';
import { expectation, valueAt } from '@/common/base/schema-issue';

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
