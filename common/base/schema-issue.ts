import type { z } from 'zod';
import { nearest } from './nearest';

const TYPES: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'a mapping',
  record: 'a mapping',
};

/** What a schema expected, in the terms of YAML. */
export function expectation(issue: z.core.$ZodIssue, found?: unknown): string {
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

export function valueAt(document: unknown, path: readonly PropertyKey[]): unknown {
  let value = document;
  for (const key of path) {
    if (value === null || typeof value !== 'object' || !Object.hasOwn(value, key)) return undefined;
    value = (value as Record<PropertyKey, unknown>)[key];
  }
  return value;
}
