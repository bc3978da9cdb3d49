import { describe, expect, test } from 'vitest';
import { ExpressionError } from '@/common/expression/errors';
import { createProgram } from '@/common/expression/program';
import { LANGUAGE, shown } from './evaluator';

function messageOf(text: string): string {
  try {
    shown(text);
  } catch (error) {
    if (error instanceof ExpressionError) return error.message;
    throw error;
  }
  throw new Error(`${text} was taken`);
}

describe('an error says where, and what was expected', () => {
  test.each([
    ['1 +', 'column 4: expected a value, found the end.\n  1 +\n     ^'],
    ['len([1)', 'column 7: expected ] or a comma, found ).\n  len([1)\n        ^'],
    ['lenn([1])', 'column 1: unknown function lenn. Did you mean len?\n  lenn([1])\n  ^^^^'],
    ['{{colector.x}}', 'column 3: unknown namespace "colector"; did you mean collector?'],
    ['{{collector.x', 'column 1: this {{ is not closed; expected }} after the path.'],
    ['{{collector}}', 'column 3: expected a path under collector, such as {{collector.name}}.'],
    ['{{collector..x}}', 'column 13: expected a name here in the path.'],
    ['{{collector."a.b}}', 'expected " and then . | or }}.'],
    ['collector.x', 'column 1: write references as {{collector.…}}.'],
    ['foo', "unknown name foo. Write a string as 'foo' and a reference as {{collector.…}}."],
    ['true', 'unknown name true. Did you mean True?'],
    ['len', 'len is a function; expected ( after it.'],
    ['!1', 'column 1: use not instead of !.'],
    ['1 = 1', 'column 3: use == instead of =.'],
    ['1 if 2', 'column 7: expected else followed by a value, found the end.'],
    ['lambda: 1', 'column 1: lambda is not supported; expected a value.'],
    ["'a'.uper()", 'unknown method uper. Did you mean upper?'],
    ["'a'.__class__", "unknown method __class__. Use ['key'] to read a dict key."],
    ["'a'.upper", 'expected ( after the method upper, found the end.'],
    ['grep_file(1)', 'expected grep_file(string, path, regexp=False); path is missing.'],
    ["file_exists('a', 'b')", 'too many arguments; expected file_exists(path).'],
    ["gossip_count_nodes(stat='x')", 'has no parameter stat. Did you mean state?'],
    ['round(1, digits=2, digits=3)', 'column 20: duplicate argument digits.'],
    ['round(1, number=2)', 'number was already passed as a positional argument.'],
    ['round(number=1, 2)', 'positional arguments must come before keyword arguments.'],
    ['string_upper(5)', 'string must be a string, found a number.'],
    [
      "1 + 'a'",
      "+ is not supported between a number and a string. To insert a value into a string, use '%s' % value.",
    ],
    ["'a' < 1", 'a string < a number: these values cannot be compared.'],
    ['1 / 0', 'column 1: division by zero.'],
    ['[1][5]', 'index 5 is out of range for length 1; indexes start at 0.'],
    ["{'a': 1}['b']", "the dict has no key 'b'; available keys: 'a'."],
    ['a\u00a0b \u2603', 'unexpected character'],
    ['(1,\n 2,\n 3 $ 4)', 'line 3, column 4: expected ) or a comma, found $.\n   3 $ 4)\n     ^'],
    ['2 ** 100000', 'the integer would have more than 4096 bits.'],
    ['random(5)', 'too many arguments; expected random().'],
  ])('%j', (expression, expected) => {
    expect(messageOf(expression)).toContain(expected);
  });

  test('the message alone is one line', () => {
    try {
      createProgram('1 +', LANGUAGE);
    } catch (error) {
      expect((error as ExpressionError).sentence).toBe(
        'column 4: expected a value, found the end.',
      );
      expect((error as ExpressionError).span).toEqual({ start: 3, end: 3 });
    }
    expect.assertions(2);
  });

  test('a long line is truncated around the position', () => {
    const message = messageOf(`${'1 + '.repeat(40)}$ + ${'2 + '.repeat(40)}3`);
    const [, line = '', carets = ''] = message.split('\n');
    expect(line.length).toBeLessThan(80);
    expect(line[carets.indexOf('^')]).toBe('$');
  });
});

describe('an expression has bounds', () => {
  test.each([
    [`${'('.repeat(200)}1${')'.repeat(200)}`, 'nesting exceeds 100'],
    [`${'['.repeat(200)}${']'.repeat(200)}`, 'nesting exceeds 100'],
    [`${'-'.repeat(200)}1`, 'nesting exceeds 100'],
    [`${'not '.repeat(200)}1`, 'nesting exceeds 100'],
    [`1${' + 1'.repeat(200)}`, 'chained operations'],
    [`'a'${'.upper()'.repeat(200)}`, 'chained operations'],
    [`[${'1,'.repeat(3_000)}]`, 'at most 2000 parts'],
    ['1 '.repeat(20_000), 'at most 16384 characters'],
    [`${'1'.repeat(2_000)}`, 'at most 1000 digits'],
    ["'a' * 1000000", 'at most 65,536'],
    ["'a' * 60000 + 'b' * 60000", 'at most 65,536'],
    ['[0] * 1000000', 'at most 20,000'],
    ['[[[1] * 1000] * 1000] * 1000 == [[[1] * 1000] * 1000] * 1000', 'steps'],
    ["'%1001d' % 1", 'exceeds the maximum of 1000'],
    ["'%.501f' % 1", 'exceeds the maximum of 500'],
    ["'{:5000d}'.format(1)", 'exceeds the maximum of 1000'],
    ["'a'.rjust(1000000)", 'at most 65,536'],
    ["('a' * 60000).replace('a', 'bb')", 'at most 65,536'],
    ["str([[['x' * 100] * 100] * 100] * 10)", 'steps'],
  ])('%.40s…', (expression, expected) => {
    expect(messageOf(expression)).toContain(expected);
  });
});
