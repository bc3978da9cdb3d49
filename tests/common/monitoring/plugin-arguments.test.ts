import { describe, expect, test } from 'vitest';
import { fillMacros, splitArguments } from '@/common/monitoring/plugin-arguments';

describe('a command line', () => {
  test.each([
    ['a  b\tc', ['a', 'b', 'c']],
    [`a 'b c' "d \\"e\\" \\n"`, ['a', 'b c', 'd "e" \\n']],
    [`a'b'"c" ''`, ['abc', '']],
    ['a\\ b \\$x', ['a b', '$x']],
    ['a $b.c | d e$ f', ['a', '$b.c | d e$', 'f']],
    [`a '| ; & $(x)'`, ['a', '| ; & $(x)']],
  ])('%s is split as a shell would', (text, words) => {
    expect(splitArguments(text)).toEqual(words);
  });

  test.each(['a | b', 'a; b', 'a && b', 'a > b', 'a `b`', 'a $(b)', "a 'b", '', '  '])(
    '%s is rejected: it needs a shell or names no program',
    (text) => {
      expect(splitArguments(text)).toEqual(expect.any(String));
    },
  );
});

describe('macros', () => {
  const values: Record<string, string> = { host: 'a b; rm -rf /', 'x.y': '1' };
  const fill = (word: string) => fillMacros(word, (name) => values[name]);

  test('expand to one argument for any value', () => {
    expect(fill('-H=$host$,$x.y$')).toEqual({ text: '-H=a b; rm -rf /,1' });
  });

  test('use their default, or are reported by name if they have none', () => {
    expect(fill('$port | 80$')).toEqual({ text: '80' });
    expect(fill('$port$')).toEqual({ missing: 'port' });
    expect(fill('costs 5$')).toEqual({ text: 'costs 5$' });
  });
});
