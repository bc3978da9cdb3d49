import { parseJson } from '@/common/base/json';

export interface JsonAssertion {
  readonly text: string;
  /** The path as written. */
  readonly place: string;
  /** A JSONPath query (RFC 9535). Absent for a plain path, which needs no library. */
  readonly query?: string;
  /** The keys to follow from the document, or from each match of the query. */
  readonly path: readonly string[];
  /** The operator and the value as written. */
  readonly comparison: string;
  readonly holds: (value: unknown) => boolean;
}

/** Returns the values that a JSONPath query matches. */
export type SelectJson = (query: string, document: unknown) => unknown[];

const ORDERINGS: Readonly<Record<string, (a: number, b: number) => boolean>> = {
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
};
const QUOTED = /^(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')/s;
/** Brackets that hold more than an index or an unquoted key. */
const SELECTOR = /^\[(?!\d+\]$)(?:\s*(?:["'?]|\*\s*[,\]])|[-\d\s:,]+(?:[\]"'?*]))/;
const DECIMAL = /^\s*[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?\s*$/i;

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
  if (place === '' || match === undefined || (ordering && Number.isNaN(Number(expected)))) {
    throw new Error('expected an assertion such as status=UP or queue.size<100');
  }
  // As a literal value, a second condition would make `!=` always true.
  if (!expected.startsWith('"') && /&&|\|\||[!=]=./.test(expected)) {
    throw new Error(
      'expected one comparison per assertion; add another assertion, or quote the value',
    );
  }
  const holds = (value: unknown): boolean => {
    if (operator === '') return value !== null && value !== false;
    if (ordering !== undefined) return ordering(numberOf(value), Number(expected));
    const isEqual =
      value === expected || JSON.stringify(value) === JSON.stringify(parseJson(expected));
    return operator.startsWith('!') ? !isEqual : isEqual;
  };
  return { text, place: place.trim(), comparison, holds, ...pathOf(tokens) };
}

/** Many APIs, such as that of Prometheus, return numbers as text. */
function numberOf(value: unknown): number {
  if (typeof value === 'string' && DECIMAL.test(value)) return Number(value);
  return typeof value === 'number' ? value : Number.NaN;
}

/** Splits the text before the operator into `$`, dots, names and brackets. */
function pathTokens(line: string): string[] {
  const tokens = line.startsWith('$') ? ['$'] : [];
  for (let rest = line.slice(tokens.length); /^[^=!<>]/.test(rest); ) {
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
  const written = steps.map((step) => step.trim()).filter((step) => !['', '.'].includes(step));
  // JSONPath has no step for the length of a list.
  const path = written.at(-1) === 'length' && written.at(-2) !== '..' ? written.splice(-1) : [];
  return { path, query: `$${written.map(segmentOf).join('')}` };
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
  for (const { text, place, query, path, holds } of assertions) {
    const values = (query === undefined ? [document] : select(query, document))
      .map((match) => path.reduce<unknown>(child, match))
      .filter((value) => value !== undefined);
    if (values.length === 0)
      return `the response has no JSON field ${query === undefined ? path.join('.') : place}`;
    if (!values.every(holds)) return `the response does not satisfy ${text}`;
  }
  return undefined;
}

function child(parent: unknown, key: string): unknown {
  return typeof parent === 'object' && parent !== null && Object.hasOwn(parent, key)
    ? Reflect.get(parent, key)
    : undefined;
}
