import { describe, expect, test } from 'vitest';
import type { Json } from '@/common/base/json';
import type { EvaluationContext } from '@/common/expression/frame';
import { FILTERS, templateLanguage } from '@/common/expression/jinja/template-language';
import { createTextTemplate } from '@/common/expression/jinja/text-template';
import { variableScope } from '@/common/expression/jinja/variables';
import { fromJson } from '@/common/expression/json';
import { Meter } from '@/common/expression/limits';
import { createProgram } from '@/common/expression/program';
import { reprOf } from '@/common/expression/show';
import { surroundings } from '../evaluator';
import { DATA, JINJA_RULES } from './jinja-rules';

const LANGUAGE = templateLanguage();

function around(data: Readonly<Record<string, Json>>): EvaluationContext {
  const values = Object.entries(data).map(([name, value]) => [name, fromJson(value)] as const);
  return { ...surroundings(), scope: variableScope(new Map(values)) };
}

function render(source: string, data = DATA) {
  return createTextTemplate(source, LANGUAGE).render(around(data));
}

test.each(JINJA_RULES)('%j renders as in Jinja', (source, text) => {
  expect(render(source).text).toBe(text);
});

describe('the original’s templates', () => {
  test.each([
    [
      "The check switch state at {{_time}} with the output:\n{{check['output']}}\n",
      'The check switch state at 1767225600 with the output:\n/var is 97% full\n',
    ],
    [
      'The compliance {{check.get_name()}} did change state from {{check.get_old_state()}} to {{check.get_state()}}',
      'The compliance disks did change state from ok to critical',
    ],
  ])('%j runs', (source, text) => {
    expect(render(source).text).toBe(text);
  });

  test('a path is the same inside of a template as in an expression', () => {
    const data = { collector: { memory: { used: 91 } }, parameters: { high: 90 } };
    const source =
      '{{collector.memory.used}}{% if {{collector.memory.used}} > parameters.high %}!{% endif %}';
    const given = { ...surroundings(data) };
    expect(createTextTemplate(source, LANGUAGE).render(given)).toEqual({
      text: '91!',
      missing: [],
    });
  });
});

test('a missing value renders empty and is reported with its position', () => {
  expect(render('a\n {{ check.nmae }}{{ chekc.name }}{{ check.name }}')).toEqual({
    text: 'a\n disks',
    missing: [
      'line 2, column 5: check has no value “nmae”; did you mean name?',
      'line 2, column 21: unknown name chekc; did you mean check?',
    ],
  });
});

describe('an error says where and what was expected', () => {
  test.each([
    ['{{ a', 'column 1: this {{ is not closed; expected }} after it.'],
    ['a\n  {% if a %}b', 'line 2, column 6: this if is not closed; expected {% endif %}.'],
    ['{% endfor %}', 'column 4: unexpected endfor: no block is open.'],
    ['{% if a %}{% endfor %}', 'column 14: unexpected endfor: expected {% endif %}.'],
    ['{% fro x in y %}', 'column 4: unknown tag fro. Did you mean for?'],
    ['{% include "x" %}', 'column 4: unknown tag include. expected one of'],
    [
      '{% for x on y %}{% endfor %}',
      'column 10: expected in followed by a list or dict, found on.',
    ],
    ['{% set x %}', 'column 4: this set is not closed; expected {% endset %}.'],
    ['{{ a | uper }}', 'column 8: unknown filter uper. Did you mean upper?'],
    ['{{ a b }}', 'column 6: expected an operator, | and a filter, or }}, found b.'],
    ['{{ a is nice }}', 'column 9: expected one of defined, undefined'],
    ['{{ }}', 'column 4: expected a value, found the end.'],
    ['{{ a.b( }}', 'column 6: unknown method b.'],
    ["{{ 'a' | replace('b') }}", 'column 4: expected replace(value, old, new); new is missing.'],
  ])('%j', (source, sentence) => {
    expect(() => createTextTemplate(source, LANGUAGE)).toThrow(sentence);
  });

  test('also at render time', () => {
    expect(() => render('a\n{{ check + 1 }}')).toThrow(
      'line 2, column 4: + is not supported between a dict and a number.',
    );
    expect(() => render('{% for x in 3 %}{% endfor %}')).toThrow(
      'column 13: for requires a list or a dict, found a number.',
    );
  });
});

test('filter examples give their documented results', () => {
  const examples = FILTERS.flatMap(({ examples }) => examples);
  const results = examples.map(([expression]) => [
    expression,
    reprOf(createProgram(expression, LANGUAGE).evaluate(around(DATA)), new Meter()),
  ]);
  expect(examples.length).toBeGreaterThanOrEqual(FILTERS.length);
  expect(results).toEqual(examples);
});

describe('an attribute that only some items have', () => {
  const data = {
    hosts: [{ alias: 'a', tls: { port: 443 } }, { name: 'b' }, { alias: null }, { alias: 'c' }],
  };

  // The results are those of release 1.
  test.each([
    ["map(attribute='alias')", "['a', 'c']"],
    ["map('alias')", "['a', 'c']"],
    ["map(attribute='tls.port')", '[443]'],
    ["join(',', attribute='alias')", 'a,c'],
    ["join(',', 'name')", 'b'],
    ["unique(attribute='alias') | length", '3'],
    ["unique('alias') | length", '3'],
  ])('%s gives %s', (filter, text) => {
    expect(render(`{{ hosts | ${filter} }}`, data)).toEqual({ text, missing: [] });
  });

  test.each(["map(attribute='ailas')", "join(',', 'ailas')", "unique(attribute='ailas')"])(
    '%s is an error, because no item has it',
    (filter) => {
      expect(() => render(`{{ hosts | ${filter} }}`, data)).toThrow('has no value “ailas”');
    },
  );
});

test.each([
  ['[1, 2] | sum(10)', '13'],
  ['[] | sum(0.5)', '0.5'],
  ['[1, 2] | sum(start=10)', '13'],
  ["[{'a': 1}] | sum('a', 10)", '11'],
])('%s starts at the initial value', (expression, text) => {
  expect(render(`{{ ${expression} }}`).text).toBe(text);
});

test.each([
  ['1 | max(2)', '2'],
  ['1 | max(2, 3)', '3'],
  ['4 | min(3, 2, 1.5)', '1.5'],
  ["'b' | min('a')", 'a'],
  ["'a' | max('B', 'C')", 'a'],
  ["'aB' | max", 'B'],
  ["['a', 'B'] | max(true)", 'a'],
  ["([{'n': 1}, {'n': 2}] | max(false, 'n')).n", '2'],
])('%s is %s', (expression, text) => {
  expect(render(`{{ ${expression} }}`).text).toBe(text);
});
