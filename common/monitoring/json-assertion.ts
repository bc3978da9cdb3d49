import { parseJson } from '@/common/base/json';
import { alternativesOf } from './json-alternatives';
import { isLargeInteger, numberOf, quoteLargeIntegers } from './json-numbers';

export interface JsonAssertion {
  readonly text: string;
  /** The path as written. */
  readonly place: string;
  /** A JSONPath query (RFC 9535). Absent for a plain path, which needs no library. */
  readonly query?: string;
  /** The keys to follow from the document, or from each match of the query. */
  readonly path: readonly string[];
  /** Set for `count(…)`: the query for the list or object whose matches are counted. */
  readonly countedIn?: string;
  /** The value is a large integer, so `holds` expects those of the response as strings. */
  readonly isExact: boolean;
  /** The operator and the value as written. */
  readonly comparison: string;
  readonly holds: (value: unknown) => boolean;
}

export interface JsonMatch {
  readonly value: unknown;
  readonly location: readonly (string | number)[];
}

/** Evaluates a JSONPath query. */
export type SelectJson = (query: string, document: unknown) => JsonMatch[];

type Ordering = (a: number | bigint, b: number | bigint) => boolean;

const ORDERINGS: Readonly<Record<string, Ordering>> = {
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
};
const QUOTED = /^(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')/s;
/** Brackets that hold more than an index or an unquoted key. */
const SELECTOR = /^\[(?!\d+\]$)(?:\s*(?:["'?]|\*\s*[,\]])|[-\d\s:,]+(?:[\]"'?*]))/;
/** A segment that can match several values. */
const PLURAL = /^(?:\.\.|\[\s*[?*]|\[[-\d\s]*[:,])/;

/** @param text such as `status=UP`, `checks[*].ms<100`, or a path whose value must not be null or false */
export function parseJsonAssertion(text: string): JsonAssertion {
  const line = text.trim();
  const tokens = pathTokens(line);
  const place = tokens.join('');
  const comparison = line.slice(place.length);
  const [match, operator = '', written = ''] =
    /^(?:(={1,3}|!==?|[<>]=?)\s*([^\s=].*))?$/.exec(comparison) ?? [];
  const expected = written.replace(/^'(.*)'$/, (_, inner: string) => JSON.stringify(inner));
  const ordering = ORDERINGS[operator];
  if (
    place === '' ||
    match === undefined ||
    (ordering !== undefined && Number.isNaN(Number(expected)))
  ) {
    throw new Error('expected an assertion such as status=UP or queue.size<100');
  }
  // As a literal value, a second condition would make `!=` always true.
  if (!expected.startsWith('"') && /&&|\|\||[!=]=./.test(expected)) {
    throw new Error(
      'expected one comparison per assertion; add another assertion, or quote the value',
    );
  }
  // `True` is the text that Kubernetes sends, and the constant as Python prints it.
  const constant = /^(?:true|false|null)$/i.test(expected)
    ? expected.toLowerCase()
    : expected.replace(/^None$/, 'null');
  const isExact = isLargeInteger(expected);
  const limit = isExact ? BigInt(expected) : Number(expected);
  const alternatives = alternativesOf(expected);
  const holds = (value: unknown): boolean => {
    if (operator === '') return value !== null && value !== false;
    if (ordering !== undefined) return ordering(numberOf(value), limit);
    const isEqual =
      value === expected || JSON.stringify(value) === JSON.stringify(parseJson(constant));
    return operator.startsWith('!') ? !isEqual && !isAmong(value, alternatives) : isEqual;
  };
  const paths = countOf(place) ?? pathOf(tokens);
  return { text, place: place.trim(), comparison, holds, isExact, ...paths };
}

function isAmong(value: unknown, words: readonly string[]): boolean {
  return value !== Object(value) && words.includes(String(value));
}

function countOf(place: string): Pick<JsonAssertion, 'query' | 'path' | 'countedIn'> | undefined {
  const [, inner = ''] = /^count\(\s*(.*)\)\s*$/s.exec(place) ?? [];
  const segments = writtenSteps(pathTokens(inner)).map(segmentOf);
  const first = segments.findIndex((segment) => PLURAL.test(segment));
  if (first < 0) return undefined;
  const countedIn = `$${segments.slice(0, first).join('')}`;
  return { path: [], query: `$${segments.join('')}`, countedIn };
}

/** Splits the text before the operator into `$`, dots, names and brackets. */
function pathTokens(line: string): string[] {
  const tokens = line.startsWith('$') ? ['$'] : [];
  for (let rest = line.slice(tokens.length); /^[^=!<>]/.test(rest);) {
    const token =
      brackets(rest) ?? QUOTED.exec(rest)?.[0] ?? /^(?:\.+|.[^.[=!<>]*)/s.exec(rest)?.[0] ?? rest;
    tokens.push(token);
    rest = rest.slice(token.length);
  }
  return tokens;
}

function brackets(text: string): string | undefined {
  if (!text.startsWith('[')) return undefined;
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    if (text[at] === '[') depth += 1;
    else if (text[at] === ']') depth -= 1;
    else if (/["']/.test(text.charAt(at))) at += (QUOTED.exec(text.slice(at))?.[0].length ?? 1) - 1;
    if (depth === 0) return text.slice(0, at + 1);
  }
  return undefined;
}

function pathOf(tokens: readonly string[]): Pick<JsonAssertion, 'query' | 'path'> {
  const steps = tokens.slice(Number(tokens[0] === '$'));
  const isQuery = (step: string): boolean =>
    /^(?:\.\.|\*\s*$)/.test(step) || QUOTED.test(step) || SELECTOR.test(step);
  if (!steps.some(isQuery)) {
    const keys = steps.join('').trim();
    return { path: keys.split(/[.[\]]/).filter(Boolean) };
  }
  const written = writtenSteps(tokens);
  // JSONPath has no step for the length of a list.
  const path = written.at(-1) === 'length' && written.at(-2) !== '..' ? written.splice(-1) : [];
  return { path, query: `$${written.map(segmentOf).join('')}` };
}

function writtenSteps(tokens: readonly string[]): string[] {
  return tokens
    .slice(Number(tokens[0] === '$'))
    .map((step) => step.trim())
    .filter((step) => !['', '.'].includes(step));
}

/** Keys need no quotes, and `.0` is an index or a key, as in a plain path. */
function segmentOf(step: string): string {
  if (step.startsWith('..') || SELECTOR.test(step) || /^\[(?:\d+\]$|[^\]]*$)/.test(step))
    return step;
  if (step === '*' || QUOTED.test(step)) return `[${step}]`;
  const key = step.replace(/^\[(.*)\]$/s, '$1');
  return `[${JSON.stringify(key)}${/^(?:0|[1-9]\d{0,8})$/.test(key) ? `,${key}` : ''}]`;
}

/**
 * Describes the first failed assertion, without response data, which may be confidential. An
 * assertion needs at least one match, and must hold for all of them.
 * @param select required if an assertion has a query
 */
export function jsonProblem(
  body: string,
  assertions: readonly JsonAssertion[],
  select: SelectJson = () => [],
): string | undefined {
  if (assertions.length === 0) return undefined;
  const document = parseJson(body.trim());
  if (document === undefined) return 'the response is not JSON, or exceeds 1 MiB';
  for (const assertion of assertions) {
    const { text, place, query, path, holds } = assertion;
    const values = valuesOf(assertion, { body: body.trim(), document }, select);
    const field = query === undefined ? path.join('.') : place.replace(/^count\((.*)\)$/s, '$1');
    if (values.length === 0) return `the response has no JSON field ${field}`;
    if (!values.every(holds)) return `the response does not satisfy ${text}`;
  }
  return undefined;
}

function valuesOf(
  { query, path, countedIn, isExact }: JsonAssertion,
  { body, document }: { readonly body: string; readonly document: unknown },
  select: SelectJson,
): unknown[] {
  const matches = query === undefined ? [{ location: [] }] : select(query, document);
  if (countedIn !== undefined) {
    // An error response without the list must not count as zero matches.
    const hasList = select(countedIn, document).some(({ value }) => value === Object(value));
    return hasList ? [matches.length] : [];
  }
  const source = isExact ? parseJson(quoteLargeIntegers(body)) : document;
  return matches
    .map(({ location }) => [...location, ...path].reduce<unknown>(child, source))
    .filter((value) => value !== undefined);
}

function child(parent: unknown, key: string | number): unknown {
  return typeof parent === 'object' && parent !== null && Object.hasOwn(parent, key)
    ? Reflect.get(parent, key)
    : undefined;
}
