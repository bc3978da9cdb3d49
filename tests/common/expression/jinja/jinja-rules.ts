import type { Json } from '@/common/base/json';

/** The data for the templates below. */
export const DATA: Readonly<Record<string, Json>> = {
  check: {
    name: 'disks',
    state: 'critical',
    old_state: 'ok',
    output: '/var is 97% full',
    '*': 'star',
  },
  nodes: {
    u2: { name: 'web-2', addr: '10.0.0.2', state: 'alive', groups: ['web', 'linux'] },
    u1: { name: 'web-1', addr: '10.0.0.1', state: 'alive', groups: ['web'] },
    u3: { name: 'db-1', addr: '10.0.0.3', state: 'dead', groups: [] },
  },
  xs: [3, 1, 2],
  empty: [],
  none: null,
  html: '<b>"it\'s" & co</b>',
  _time: 1767225600,
};

/**
 * Templates and their Jinja 3.1 output, with trim_blocks, lstrip_blocks and keep_trailing_newline.
 */
export const JINJA_RULES: readonly (readonly [template: string, text: string])[] = [
  ['plain } { % text', 'plain } { % text'],
  [
    "Check {{check['name']}} switched to {{check['state']}} state",
    'Check disks switched to critical state',
  ],
  ['{{ check.name|upper }}-{{ check.nothing }}-{{ nobody }}', 'DISKS--'],
  ["{{ check.nothing | default('-') }}{{ nobody|d('x') }}{{ ''|default('y', true) }}", '-xy'],
  [
    '{{ xs | join(", ") }}|{{ xs|sort|first }}|{{ xs|length }}|{{ xs[0] + xs[-1] }}',
    '3, 1, 2|1|3|5',
  ],
  ['{{ "a" ~ 1 ~ none }}', 'a1None'],
  ['{{ 1 if xs else 2 }}{{ 1 if empty }}', '1'],
  [
    '{{ true }} {{ false }} {{ none }} {{ 1.0 }} {{ 7 // 2 }} {{ 2 ** 3 }} {{ xs }}',
    'True False None 1.0 3 8 [3, 1, 2]',
  ],
  ['{{ html | e }}', '&lt;b&gt;&#34;it&#39;s&#34; &amp; co&lt;/b&gt;'],
  ["{{ '%s is %d' | format('a', 3) }} {{ 'a b' | replace(' ', '_') }}", 'a is 3 a_b'],
  ['{% if xs is defined and nobody is not defined %}a{% endif %}', 'a'],
  [
    '{% if none is none %}a{% endif %}{% if 3 is odd %}b{% endif %}{% if xs is mapping %}c{% endif %}',
    'ab',
  ],
  ['{% if xs|length > 5 %}a{% elif 2 in xs %}b{% else %}c{% endif %}', 'b'],
  ['{% if nobody %}a{% else %}b{% endif %}', 'b'],
  [
    '{% for x in xs %}{{ loop.index }}{{ x }}{% if not loop.last %},{% endif %}{% endfor %}',
    '13,21,32',
  ],
  ['{% for x in empty %}a{% else %}none{% endfor %}{% for x in nobody %}a{% endfor %}', 'none'],
  [
    "{% for x in ['a', 'b'] %}{{ loop.previtem|d('<') }}{{ loop.nextitem|d('>') }}{% endfor %}",
    '<ba>',
  ],
  ['{% for x in xs if x > 1 %}{{ loop.length }}{{ x }}{% endfor %}', '2322'],
  [
    '{% for k, v in nodes|dictsort %}{{ k }}={{ v.name }};{% endfor %}',
    'u1=web-1;u2=web-2;u3=db-1;',
  ],
  ['{% for k in nodes %}{{ k }}{% endfor %}', 'u2u1u3'],
  [
    "{% for n in nodes.values()|selectattr('state', 'equalto', 'alive')|sort(attribute='name') %}\n  server {{ n['name'] }} {{ n.addr }}:80\n{% endfor %}\nend\n",
    '  server web-1 10.0.0.1:80\n  server web-2 10.0.0.2:80\nend\n',
  ],
  ["{{ nodes.values()|map(attribute='name')|join(' ') }}", 'web-2 web-1 db-1'],
  ['{% set a = 1 %}{% for x in xs %}{% set a = x %}{{ a }}{% endfor %}{{ a }}', '3121'],
  ['{% set a, b = [1, 2] %}{{ a }}{{ b }}', '12'],
  ['a {# hidden {{ x }} #} b', 'a  b'],
  ['a\n  {# alone #}\nb\n', 'a\nb\n'],
  ['a\n  {% if true %}\n  b\n  {% endif %}\nc\n', 'a\n  b\nc\n'],
  ['a  {%- if true -%}  b  {%- endif -%}  c', 'abc'],
  ['a  {{- " x " -}}  c', 'a x c'],
  ['  {%+ if true %}a{% endif %}', '  a'],
  ['x {% if true %}\ny{% endif %}\n\nz', 'x y\nz'],
  ['{% raw %}{{ a }} {% if %}{% endraw %}!', '{{ a }} {% if %}!'],
  ['{{ "}}" }}{{ {"a": {"b": 1}}.a.b }}{{ {"a": 1}["a"] }}', '}}11'],
  ['{{ xs.nothing }}{{ check["nothing"] }}{{ check["*"] }}', 'star'],
  ["{{ 'x' if 1 < 2 and not 2 < 1 else 'y' }}", 'x'],
  ['{{ xs[1:] }}{{ "abc"[::-1] }}', '[1, 2]cba'],
  ["{{ ['b', 'A', 'c'] | sort | join }}{{ [1, 1, 2] | unique | list }}", 'Abc[1, 2]'],
  ["{{ 'a\nb' | indent(2) }}", 'a\n  b'],
];
