import { z } from 'zod';
import { DURATION_FORM, parseConfiguredDuration } from './duration';
import { expectation, valueAt } from './schema-issue';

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

/**
 * @param noun such as `a check`
 * @param document what was parsed, to distinguish a missing key from a wrong value
 */
export function definitionProblem(
  { issues }: z.ZodError,
  noun: string,
  document?: unknown,
): DefinitionProblem {
  const isMissing = ({ path }: z.core.$ZodIssue): boolean =>
    document !== undefined && path.length > 0 && valueAt(document, path) === undefined;
  const [first] = issues;
  if (first === undefined) return { path: [], message: 'invalid format' };
  // A misspelled key causes two issues: a missing key and an unknown one.
  const unknown = isMissing(first) && issues.find(({ code }) => code === 'unrecognized_keys');
  const issue = unknown || first;
  if (issue.code === 'unrecognized_keys') {
    const [key = ''] = issue.keys;
    return { path: [...issue.path, key], message: `${noun} has no ${key}` };
  }
  const key = issue.path.join('.');
  const text = issueText(issue, valueAt(document, issue.path), isMissing(issue));
  return { path: issue.path, message: key === '' ? text : `${key}: ${text}` };
}

/** The default messages of zod, which name JavaScript types. */
const DEFAULT_MESSAGE = /^(?:Invalid (?:input|option|key)|Too (?:small|big))\b/;

function issueText(issue: z.core.$ZodIssue, found: unknown, isMissing: boolean): string {
  if (!DEFAULT_MESSAGE.test(issue.message)) return issue.message;
  if (isMissing) return 'this key is required';
  if (issue.path.length > 0 && (found === null || found === ''))
    return 'expected a value, but it is empty';
  if (issue.code === 'invalid_key') return `invalid name; expected ${issue.issues[0]?.message}`;
  if (issue.code === 'invalid_union' && typeof found === 'object')
    return 'expected a single value; put text that starts with { or [ in quotes';
  if (issue.code === 'too_small') return `expected at least ${issue.minimum}${unitOf(issue)}`;
  if (issue.code === 'too_big') return `expected at most ${issue.maximum}${unitOf(issue)}`;
  return expectation(issue, found);
}

function unitOf({ origin }: { readonly origin: string }): string {
  if (origin === 'string') return ' characters';
  return origin === 'array' ? ' in the list' : '';
}
