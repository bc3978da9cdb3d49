import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { ExpressionError } from '@/common/expression/errors';
import { templateLanguage } from '@/common/expression/jinja/template-language';
import { createTextTemplate } from '@/common/expression/jinja/text-template';
import { variableScope } from '@/common/expression/jinja/variables';
import { surroundings } from '../evaluator';

/** Debian's python3-jinja2, with the filters and tests of ansible-core. */
const PYTHON = '/usr/bin/python3';
const ORACLE = `
import json, sys, jinja2
from ansible.plugins.filter import core, mathstuff
from ansible.plugins.test import core as tests
env = jinja2.Environment(trim_blocks=True, lstrip_blocks=True, keep_trailing_newline=True, extensions=['jinja2.ext.do'])
env.filters = {**core.FilterModule().filters(), **mathstuff.FilterModule().filters(), **env.filters}
env.tests.update(tests.TestModule().tests())
def render(source):
    try: return env.from_string(source).render()
    except Exception: return None
json.dump([render(source) for source in json.load(sys.stdin)], sys.stdout)
`;
const hasOracle = spawnSync(PYTHON, ['-c', 'import jinja2, ansible']).status === 0;
const LANGUAGE = templateLanguage();

/** Null stands for an error. */
function render(source: string): string | null {
  try {
    const around = { ...surroundings(), scope: variableScope(new Map()) };
    const { text, missing } = createTextTemplate(source, LANGUAGE).render(around);
    return missing.length === 0 ? text : null;
  } catch (error) {
    if (error instanceof ExpressionError) return null;
    throw error;
  }
}

function compare(sources: readonly string[]) {
  const { stdout } = spawnSync(PYTHON, ['-c', ORACLE], {
    input: JSON.stringify(sources),
    encoding: 'utf8',
  });
  const expected: (string | null)[] = JSON.parse(stdout);
  return sources.map((source, at) => ({ source, jinja: expected[at], ours: render(source) }));
}

const list = (text: string) => text.trim().split(/\s*[;\n]\s*/);

const VALUES = list(String.raw`
  0; 1; -3; 2.5; 3.0; -0.4; 1536000; true; false; none; nobody; ''; 'no'; 'Yes'; ' 42 '; '1.9'; '0x1f'; '007'
  "it's a <B>/é_x-y z"; '"a"\n\n b\n'; '/etc//x/'; []; [3, 1, 2, 1]; ['b', 'A', 'a', '']; [none, [1, [2]]]
  {}; {'b': 1.0, 'A': none}; [{'a': 2}, {'a': none}]; [{'a': 2}, {'a': 1}]; [{'a': 1}, {}]`);
const FILTERS = list(String.raw`
  abs; bool; int; int(7); float; string; length; list; first; last; min; max; sum; sum(attribute='a')
  round; round(1); round(0, 'ceil'); round(1, 'floor'); filesizeformat; filesizeformat(true)
  upper; lower; title; capitalize; trim; replace('a', 'b'); truncate(9); truncate(9, true); indent(2)
  indent(2, true, true); escape; urlencode; tojson; tojson(2); to_json; to_nice_json; default('d'); default('d', true)
  join(','); join(',', attribute='a'); sort; sort(true, true); sort(attribute='a'); unique|list; reverse|list; dictsort
  map('upper')|list; map('replace', 'a', 'x')|list; map(attribute='a')|list; map(attribute='a', default=0)|list
  select|list; reject('odd')|list; select('gt', 1)|list; select('match', 'a')|list; selectattr('a')|list
  selectattr('a', 'defined')|list; selectattr('a', 'ne', 1)|list; rejectattr('a', 'in', [1])|list
  ternary('y', 'n'); mandatory; combine({'b': 2}); dict2items; dict2items|items2dict; flatten; split; split('/')
  union([1, 9]); intersect([1, 2]); difference([1]); basename; dirname; quote; b64encode; b64encode|b64decode
  regex_replace('([a-z])', '<\\1>'); regex_replace('x*', '-'); regex_search('[0-9]+')`);
const TESTS = list(`
  defined; none; boolean; integer; float; number; string; mapping; odd; even; true; sameas false
  divisibleby(3); eq 1; in [1, 'no']; not gt(1); search('o')`);

describe.runIf(hasOracle)('against Jinja2 and Ansible', () => {
  test('common constructs render the same text', () => {
    const results = compare(
      list(`
      {% set a %}x{{ 1 }}{% endset %}{{ a|upper }}
      {% block a %}x{% endblock a %}
      {% for a in [1, 2, 3] if a > 1 %}{{ loop.previtem|default('-') }}{% if loop.nextitem is defined %}{{ loop.nextitem }}{% endif %}{{ loop.depth }}{{ loop.depth0 }}{% endfor %}
      {% set n = namespace(a=0) %}{% for i in range(1, 9, 3) %}{% set n.a = n.a + i %}{% endfor %}{{ n.a }}
      {% set l = [] %}{% set m = l %}{% for i in range(2) %}{% set _ = l.append(i) %}{% endfor %}{% do l.append('x') %}{{ m }}
      {% for i in range(3, 0, -1) %}{{ i }}{{ loop.revindex0 }}{{ (',' if not loop.last) ~ ' ' }}{% endfor %}
      {{ 'y' if true is sameas true else 'n' }}{{ -2 ** 2 }}{{ 2 ** 3 ** 2 }}{{ -1|abs }}{{ {'a': none}['a'] }}`),
    );
    expect(results.filter(({ jinja, ours }) => ours === null || jinja !== ours)).toEqual([]);
  });

  test('every filter and test renders the same text, or fails', () => {
    const suffixes = [...FILTERS.map((one) => `|${one}`), ...TESTS.map((one) => ` is ${one}`)];
    const results = compare(
      suffixes.flatMap((suffix) => VALUES.map((value) => `{{ ${value}${suffix} }}`)),
    );
    const rendered = results.filter(({ jinja, ours }) => jinja !== null && ours !== null);
    // The one documented difference: items without the attribute are skipped.
    expect(rendered.filter(({ jinja, ours }) => jinja !== ours)).toMatchObject([
      { source: "{{ [{'a': 1}, {}]|join(',', attribute='a') }}", ours: '1' },
      { source: "{{ [{'a': 1}, {}]|map(attribute='a')|list }}", ours: '[1]' },
    ]);
    expect(
      suffixes.filter((suffix) => !rendered.some(({ source }) => source.endsWith(`${suffix} }}`))),
    ).toEqual([]);
  });

  test('random expressions and conditions render the same text, or fail', async () => {
    const operand = fc.constantFrom(
      ...list("0; 2; -3; 1.5; 'a'; [2]; true; none; nobody; -1|abs; 3 is odd"),
    );
    const operator = fc.constantFrom(
      ...list('+; -; *; /; //; %; ~; ==; !=; <; in; not in; and; or; and not'),
    );
    const terms = fc.tuple(operand, operator, operand, operator, operand);
    const samples = await fc.sample(terms, { numRuns: 1_000 });
    const expressions = samples.map((parts) => parts.join(' '));
    const results = compare(
      expressions.flatMap((one) => [`{{ ${one} }}`, `{% if ${one} %}y{% else %}n{% endif %}`]),
    );
    const rendered = results.filter(({ jinja, ours }) => jinja !== null && ours !== null);
    expect(rendered.length).toBeGreaterThan(400);
    expect(rendered.filter(({ jinja, ours }) => jinja !== ours)).toEqual([]);
  });
});

test.each([
  '{% set l = [] %}{% do l.append(l) %}{{ l }}',
  '{% set n = namespace(a=0) %}{% for i in range(999) %}{% set n.a = [n.a] %}{% endfor %}',
  '{% set d = {} %}{% set d.a = 1 %}',
  '{{ range(10 ** 9) }}',
])('%s is an error', (source) => {
  expect(render(source)).toBeNull();
});
