import { parseJson } from '@/common/base/json';

export interface JsonAssertion {
  readonly text: string;
  readonly path: readonly string[];
  readonly holds: (value: unknown) => boolean;
}

const ORDERINGS: Readonly<Record<string, (a: number, b: number) => boolean>> = {
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
};

/** @param text such as `status=UP`, `queues[0].size<100`, or a path whose value must not be null or false */
export function parseJsonAssertion(text: string): JsonAssertion {
  const [, place, operator = '', written = ''] =
    /^\$?([^=!<>]+)(?:(={1,3}|!==?|[<>]=?)\s*([^\s=].*))?$/.exec(text.trim()) ?? [];
  const expected = written.replace(/^'(.*)'$/, (_, inner: string) => JSON.stringify(inner));
  const ordering = ORDERINGS[operator];
  if (place === undefined || (ordering !== undefined && Number.isNaN(Number(expected)))) {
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
    if (ordering !== undefined)
      return typeof value === 'number' && ordering(value, Number(expected));
    const isEqual =
      value === expected || JSON.stringify(value) === JSON.stringify(parseJson(expected));
    return operator.startsWith('!') ? !isEqual : isEqual;
  };
  return {
    text,
    path: place
      .trim()
      .split(/[.[\]]/)
      .filter(Boolean),
    holds,
  };
}

/** Describes the first failed assertion, without response data, which may be confidential. */
export function jsonProblem(
  body: string,
  assertions: readonly JsonAssertion[],
): string | undefined {
  if (assertions.length === 0) return undefined;
  const document = parseJson(body.trim());
  if (document === undefined) return 'the response is not JSON, or exceeds 1 MiB';
  for (const { text, path, holds } of assertions) {
    const value = path.reduce<unknown>(child, document);
    if (value === undefined) return `the response has no JSON field ${path.join('.')}`;
    if (!holds(value)) return `the response does not satisfy ${text}`;
  }
  return undefined;
}

function child(parent: unknown, key: string): unknown {
  return typeof parent === 'object' && parent !== null && Object.hasOwn(parent, key)
    ? Reflect.get(parent, key)
    : undefined;
}
