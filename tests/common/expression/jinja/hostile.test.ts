import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import { TEMPLATE_LIMITS } from '@/common/expression/jinja/limits';
import { FILTERS, templateLanguage } from '@/common/expression/jinja/template-language';
import { createTextTemplate } from '@/common/expression/jinja/text-template';
import { variableScope } from '@/common/expression/jinja/variables';
import { fromJson } from '@/common/expression/json';
import { benchmarkTarget } from '../../../support/time-limit';
import { surroundings } from '../evaluator';

const LANGUAGE = templateLanguage();
const values = new Map([
  ['a', fromJson({ b: [1, 'x', null, { c: '{{ a }}' }], get: 'key' })],
  ['xs', fromJson(Array.from({ length: 2_000 }, (_, at) => at))],
  ['text', 'x'.repeat(60_000)],
]);
const AROUND: EvaluationContext = { ...surroundings(), scope: variableScope(values) };

function render(source: string): string {
  return createTextTemplate(source, LANGUAGE).render(AROUND).text;
}

test.each([
  '{{ a.__proto__ }}',
  '{{ a.constructor }}{{ a["constructor"] }}{{ a["__proto__"]["x"] }}',
  '{{ xs.length }}{{ text.length }}{{ a.b.constructor.constructor }}',
  '{{ __proto__ }}{{ constructor }}{{ globalThis }}{{ process }}{{ this }}',
  "{{ xs | map(attribute='constructor', default='') | join }}",
  "{{ [a] | map(attribute='__proto__.x', default='') | join }}{{ a.get }}",
])('%s can access only data', (source) => {
  expect(render(source)).toBe(source.includes('a.get') ? 'key' : '');
});

test.each([
  ["{{ a.constructor('x') }}", 'unknown method constructor'],
  ['{{ a.get_constructor() }}!', undefined],
  ['{{ xs | __proto__ }}', 'unknown filter __proto__'],
  ['{% __proto__ %}', 'unknown tag __proto__'],
])('%s calls nothing', (source, problem) => {
  if (problem === undefined) expect(render(source)).toBe('!');
  else expect(() => render(source)).toThrow(problem);
});

const loops = (count: number, body: string) =>
  `${'{% for x in xs %}'.repeat(count)}${body}${'{% endfor %}'.repeat(count)}`;

test.each([
  [loops(4, ''), 'steps'],
  [loops(2, '{{ x }}'), 'steps'],
  [loops(1, '{{ text }}'), 'characters'],
  [loops(1, 'x'.repeat(600)), 'characters'],
  [`{% set t = text %}${'{% set t = t ~ t %}'.repeat(20)}{{ t }}`, 'characters'],
  [`${'{% if a %}'.repeat(500)}`, 'nesting exceeds'],
  [`{{ ${'('.repeat(5_000)} }}`, 'nesting exceeds'],
  [`${'{{ "\' }}'.repeat(6_500)}`, 'not closed'],
  ['x'.repeat(TEMPLATE_LIMITS.sourceLength + 1), 'at most'],
])('runaway template growth is stopped early (%#)', (source, words) => {
  const start = performance.now();
  expect(() => render(source)).toThrow(words);
  benchmarkTarget(performance.now() - start, 3_000);
});

test('any template renders within its limits or is rejected with a message', async () => {
  const words = [
    ...[
      '{{',
      '}}',
      '{%',
      '%}',
      '{#',
      '#}',
      '-',
      '+',
      ' ',
      '\n',
      '|',
      '.',
      ',',
      '(',
      ')',
      '[',
      ']',
      '{',
      '}',
      "'",
      '"',
      '~',
      '==',
    ],
    ...[
      'if',
      'elif',
      'else',
      'endif',
      'for',
      'in',
      'endfor',
      'set',
      '=',
      'raw',
      'endraw',
      'is',
      'not',
      'defined',
    ],
    ...[
      'a',
      'b',
      'xs',
      'text',
      'loop',
      '.index',
      'nobody',
      '0',
      '1',
      '-1',
      "'x'",
      '*',
      '%',
      '__proto__',
    ],
    ...[
      '{% for x in xs %}',
      '{% endfor %}',
      '{% if a %}',
      '{% endif %}',
      '{{ x',
      ...FILTERS.map(({ name }) => `|${name}`),
    ],
  ];
  const source = fc
    .array(fc.constantFrom(...words), { maxLength: 24 })
    .map((parts) => parts.join(' '));
  let written = 0;
  await fc.assert(
    fc.property(source, (text) => {
      try {
        expect(render(text).length).toBeLessThanOrEqual(TEMPLATE_LIMITS.outputLength);
        written += 1;
      } catch (error) {
        expect(AppError.is(error) ? 'refused' : error).toBe('refused');
      }
    }),
    { numRuns: 5_000 },
  );
  expect(written).toBeGreaterThan(100);
});
