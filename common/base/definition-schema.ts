import { z } from 'zod';
import { DURATION_FORM, parseConfiguredDuration } from './duration';

/** Field schemas shared by all pack definitions. */
const DAY_MS = 86_400_000;

export function duration(minMs: number) {
  return z.union([z.string(), z.number()]).transform((value, context) => {
    const ms = parseConfiguredDuration(value);
    if (ms !== undefined && ms >= minMs && ms <= 7 * DAY_MS) return ms;
    const message = `expected ${DURATION_FORM}, at least ${minMs / 1_000}s and at most 7d`;
    context.addIssue({ code: 'custom', message });
    return z.NEVER;
  });
}

export const summary = z.string().min(1).max(512);
export const line = z.string().min(1).max(4_000);

/** `true` and `0` are valid expressions, although YAML does not parse them as strings. */
export const expression = z
  .union([z.string().min(1), z.boolean(), z.number()])
  .transform(pythonText);

function pythonText(value: string | boolean | number): string {
  if (typeof value !== 'boolean') return String(value);
  return value ? 'True' : 'False';
}

/** The value of `for_each`: a YAML list or an expression. */
export const itemList = z.preprocess(
  (value) => (Array.isArray(value) ? literalOf(value) : value),
  expression,
);

/** Writes a YAML value as an expression. */
function literalOf(value: unknown): string {
  if (value === null) return 'None';
  if (typeof value === 'boolean') return value ? 'True' : 'False';
  if (Array.isArray(value)) return `[${value.map(literalOf).join(', ')}]`;
  if (typeof value !== 'object') return JSON.stringify(value);
  const pairs = Object.entries(value).map(
    ([key, inner]) => `${literalOf(key)}: ${literalOf(inner)}`,
  );
  return `{ ${pairs.join(', ')} }`;
}

/** A file validation error and its key path. */
export interface DefinitionProblem {
  readonly path: readonly PropertyKey[];
  readonly message: string;
}

/** @param noun such as `a check` */
export function definitionProblem(error: z.ZodError, noun: string): DefinitionProblem {
  const [issue] = error.issues;
  if (issue === undefined) return { path: [], message: 'invalid format' };
  if (issue.code === 'unrecognized_keys') {
    const [key = ''] = issue.keys;
    return { path: [...issue.path, key], message: `${noun} has no ${key}` };
  }
  const key = issue.path.join('.');
  return {
    path: issue.path,
    message: key === '' ? issue.message : `${key}: ${issue.message}`,
  };
}
