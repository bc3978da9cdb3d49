import { describe, expect, test } from 'vitest';
import { parseTarget } from '@/common/metrics/graphite/parse-target';
import type { QueryError } from '@/common/metrics/graphite/query-error';

function faultOf(text: string): [message: string, at: number | undefined] {
  try {
    parseTarget(text);
  } catch (fault) {
    const { message, at } = fault as QueryError;
    return [message, at];
  }
  throw new Error(`${text} was read`);
}

describe('a target', () => {
  test('parses as a pattern or a call, with positions', () => {
    expect(parseTarget(' a.{b,c}.*[0-9]? ')).toEqual({
      kind: 'pattern',
      pattern: 'a.{b,c}.*[0-9]?',
      at: 1,
    });
    expect(parseTarget("f(a.b, -1.5e2,'x,)', TRUE, inf, None, n = 3)")).toEqual({
      kind: 'call',
      name: 'f',
      at: 0,
      arguments: [
        { value: { kind: 'pattern', pattern: 'a.b', at: 2 } },
        { value: { kind: 'literal', value: -150, at: 7 } },
        { value: { kind: 'literal', value: 'x,)', at: 14 } },
        { value: { kind: 'literal', value: true, at: 21 } },
        { value: { kind: 'literal', value: Number.POSITIVE_INFINITY, at: 27 } },
        { value: { kind: 'literal', value: null, at: 32 } },
        { name: 'n', value: { kind: 'literal', value: 3, at: 42 } },
      ],
    });
  });

  test('allows metric segments that start with digits', () => {
    const call = parseTarget('f(10_0_0_1.cpu)');
    expect(call).toMatchObject({ arguments: [{ value: { pattern: '10_0_0_1.cpu' } }] });
  });

  test.each([
    ['', 'Expected a metric or a function, found the end of the target', 0],
    ['f(a', 'Expected "," or ")", found the end of the target', 3],
    ['f(a))', 'Expected the end, found ")"', 4],
    ['f(a "x")', 'Expected "," or ")", found "\\""', 4],
    ['f(,a)', 'Expected a metric or a function, found ","', 2],
    ['a.b(c)', 'Invalid function name a.b', 0],
    ['f("x)', 'Expected a metric or a function, found "\\""', 2],
    ['a|b', 'Expected a function after the |', 2],
    ['f(n=1,a)', 'Positional arguments must come before keyword arguments', 6],
    ['a.{b', 'Expected the end, found "{"', 2],
  ])('%s is rejected with its position', (text, message, at) => {
    expect(faultOf(text)).toEqual([message, at]);
  });

  test('that is too deep or too long is rejected without evaluation', () => {
    expect(faultOf('f('.repeat(5_000))[0]).toBe('Expected at most 32 nested calls');
    expect(faultOf('a'.repeat(20_000))[0]).toBe('Expected at most 16384 characters');
  });
});
