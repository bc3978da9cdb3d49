import { describe, expect, test } from 'vitest';
import { readParameters } from '@/agent/packs/read-parameters';
import { readYaml } from '@/agent/packs/yaml-text';
import { withParameters } from '@/common/packs/edits/level-parameters';
import { parameterValueOf } from '@/common/packs/edits/parameter-value';
import { withoutValues } from '@/common/packs/edits/set-values';
import { watchIn } from '@/server/packs/forms/custom-check-files';

const read = (text: string, version?: '1.1') => readYaml('a.yaml', text, version).value;

describe.each(['0x80070005', '007', '1.10', '1e3', '+49', '0o17', '.inf', '12345678901234567890'])(
  '%s is read as typed',
  (typed) => {
    test.each([
      'log: { pattern: TEXT }',
      'log: { exclude: [TEXT] }',
      'running: { commands: [TEXT] }',
      'run: [check_version, TEXT]',
      'parameters: { at_least: TEXT }',
      'parameters: { owner: TEXT }',
      'parameters: { key: a.b, value: TEXT }',
      'parameters: { settings: { Banner: TEXT } }',
      'labels: { release: TEXT }',
      'nodes: { TEXT : { a: 1 } }',
      'name: TEXT',
      'versions: [TEXT]',
    ])('in %s', (form) => {
      expect(read(form.replace('TEXT', typed))).toEqual(read(form.replace('TEXT', `"${typed}"`)));
    });

    test('by the server and the command line', () => {
      expect(watchIn(`summary: A\nlog: { source: a, exclude: [x], pattern: '${typed}' }`)).toEqual(
        watchIn(`summary: A\nlog: { source: a, exclude: [x], pattern: ${typed} }`),
      );
      expect(parameterValueOf('a', `[${typed}]`, { type: 'strings' })).toEqual([typed]);
    });

    test('after another parameter is edited', () => {
      const text = `versions: [${typed}]\nlimit: 1\n`;
      expect(read(withParameters(text, 'limit: 2'))).toEqual({ versions: [typed], limit: 2 });
      expect(read(withoutValues(text, ['limit']))).toEqual({ versions: [typed] });
    });
  },
);

test('a list in the original format is read as typed', () => {
  expect(read('times: [12:30, 1_000, 010]', '1.1')).toEqual({ times: ['12:30', '1_000', '010'] });
});

test.each(['!important failure', '! Configuration error', '&error failed', '!web'])(
  '%s is no tag or anchor in a pattern',
  (typed) => {
    expect(read(`pattern: ${typed}\nexclude:\n  - ${typed}\n`)).toEqual({
      pattern: typed,
      exclude: [typed],
    });
  },
);

test('an anchor that is used, and a comment, keep their meaning', () => {
  const text = 'pattern: &a ERROR # 5 a day\nexclude: [*a] #todo';
  expect(read(text)).toEqual({ pattern: 'ERROR', exclude: ['ERROR'] });
});

test.each([
  ['log:\n  pattern: error #1205', 1],
  ['exclude:\n  - retry\t#3: noisy', 1],
  ['commands:\r\n  - worker   #2 of them\r\n', 1],
  ['exclude: [\n  a #1\n ]', 1],
  ['exclude:\n  - a\n    #1 on its own line\n', 0],
  ['log:\n  pattern: "error" #1205', 0],
  ['log:\n  count: 1 #2', 0],
])('the comment in %j is dropped, with %i warnings', (text, count) => {
  expect(readYaml('a.yaml', text)).toMatchObject({
    value: read(text.replace(/#.*/, '')),
    warnings: Array(count).fill(expect.stringMatching(/^a.yaml:2:\d+: .*starts a comment/)),
  });
});

test.each(['a: !hunter2', 'a: !unsafe "hunter2"'])(
  'the warning for the tag in %j omits the value',
  (text) => {
    expect(readYaml('a.yaml', text).warnings).toEqual([
      expect.stringMatching(/^a.yaml:1:\d+: "!" starts a YAML tag\D*$/),
    ]);
  },
);

describe.each(['user', 'at_least', 'version', 'labels', 'refused', 'limit'])(
  'a number parameter named %s',
  (name) => {
    test.each(['.5', '1e3', '5.', '0x10', '0o17', '+1E-2'])('accepts %s', (typed) => {
      const around = { pack: 'a', known: new Map(), isOriginal: false };
      const definition = `${name}: { type: float, default: ${typed}, max: ${typed}, help: A }`;
      const [defined] = readParameters(readYaml('a.yaml', definition), around).entries;
      around.known.set(name, defined?.definition);
      const [set] = readParameters(readYaml('a.yaml', `${name}: ${typed}`), around).entries;
      expect([defined?.value, set?.value]).toEqual([Number(typed), Number(typed)]);
    });
  },
);

test('an edit adds no quotes to other values, which older agents would reject', () => {
  expect(withParameters('user: .5\nname: 007\n', 'name: "1e3"')).toBe('user: .5\nname: "1e3"\n');
});

test('numbers stay numbers', () => {
  const text =
    'limit: 0.50\nvalue: 1e3\nrate: { min: 0x10, choices: [0.50] }\nfor_each: [1.0]\nvariables: { a: [2.0] }\nrun: [5]';
  expect(read(text)).toEqual({
    limit: 0.5,
    value: 1_000,
    rate: { min: 16, choices: [0.5] },
    for_each: [1],
    variables: { a: [2] },
    run: [5],
  });
  expect(read('dns: { ports: { user: 0x50 } }')).toEqual({ dns: { ports: { user: 80 } } });
  expect(read('version: 1.10', '1.1')).toEqual({ version: 1.1 });
});
