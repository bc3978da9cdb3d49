import { describe, expect, onTestFinished, test } from 'vitest';
import { readParameters } from '@/agent/packs/read-parameters';
import { readYaml } from '@/agent/packs/yaml-text';
import { setOverrides } from '@/common/packs/edits/override-values';
import { parameterFields } from '@/common/packs/edits/parameter-fields';
import { withValues } from '@/common/packs/edits/set-values';
import { ComplianceRig, ruleFile } from './compliance-rig';

const NUMBERS = [
  '8.0',
  '8.10',
  '01234',
  '0o640',
  '0x1F',
  '1e3',
  '+5',
  '.5',
  '12345678901234567890',
];
const definition = (value) => `apps: {type: mapping, help: Apps., default: ${value}}\n`;

let rig: ComplianceRig;

/** Runs one rule, with the mapping parameter `apps` and a generator of the same template. */
async function run(rule, mapping = '{}', template = '') {
  rig = new ComplianceRig();
  onTestFinished(() => rig.stop());
  rig.machine.put('/out/keep', '');
  const text = `summary: x\nmode: enforce\nrules:\n  - ${rule}\n`;
  const around = { pack: 'test', known: new Map(), isOriginal: false };
  const head = '{summary: x, path: /out/all, template: all, permissions: 0o620}';
  const generator = { ...ruleFile('all', head), spellings: readYaml('all', head).spellings };
  const pack = {
    name: 'test',
    parameters: readParameters(readYaml('parameters.yaml', definition(mapping)), around).entries,
    templates: [{ name: 'all', text: () => template }],
    files: {
      compliance: [{ ...ruleFile('one', text), spellings: readYaml('one', text).spellings }],
      generators: template === '' ? [] : [generator],
    },
  };
  rig.open.compliance.load([pack]);
  rig.open.generators.load([pack]);
  expect(await rig.run('one')).toMatchObject([{ state: 'fixed' }]);
  if (template !== '') await rig.open.generators.run('all');
}

test('the items of a list keep their typed text', async () => {
  await run(
    `{for_each: [${NUMBERS}], file-content: {file: "/out/{{item.name}}", content: "{{item.value}}"}}`,
  );
  expect(NUMBERS.map((name) => rig.machine.text(`/out/${name}`))).toEqual(NUMBERS);
});

test.each(['0o640', '0640', '640', '"0640"'])('the mode %s of an item is 640', async (mode) => {
  await run(
    `{for_each: [{name: a, mode: ${mode}}], file-content: {file: /out/a, content: x, permissions: "{{item.mode}}"}}`,
  );
  expect(rig.machine.mode('/out/a')).toBe(0o640);
});

test('a mapping keeps the typed text, in items, references and template loops', async () => {
  await run(
    '{for_each: "{{parameters.apps}}", file-content: {file: "/out/{{item.name}}", content: "{{item.php}} {{parameters.apps.shop.zip}}"}}',
    '{shop: &shop {php: 8.10, zip: 01234}, blog: *shop}',
    '{% for name, app in parameters.apps | dictsort %}{{ app.php }} {{ "php" ~ app.php }};{% endfor %}',
  );
  expect(rig.machine.text('/out/blog')).toBe('8.10 01234');
  expect(rig.machine.text('/out/all')).toBe('8.10 php8.10;8.10 php8.10;');
  expect(rig.machine.mode('/out/all')).toBe(0o620);
});

test('such a value is still a number in an expression', async () => {
  const expressions = {
    'm.ratio * 100': '50.0',
    'm.ratio + m.ratio': '1.0',
    'm.count + 1': '3',
    'm.count == 2 and m.ratio < m.count': 'True',
    'm.count is integer': 'True',
    'range(m.count) | list': '[0, 1]',
    '["a", "b", "c"][m.count]': 'c',
    '"abc"[:m.count]': 'ab',
    '[m.count, m.ratio] | sum': '2.5',
    '"%03d" % m.count': '002',
    'm.ratio | round(1)': '0.5',
    'm.count | int': '2',
    'm.ratio | float': '0.5',
    'm | tojson': '{"count": 2, "ratio": 0.5}',
  };
  const lines = Object.keys(expressions).map((text) => `{{ ${text} }}`);
  const template = `{% set m = parameters.apps %}${lines.join('\n')}`;
  await run('{file-content: {file: /out/a, content: x}}', '{count: 02, ratio: 0.50}', template);
  expect(rig.machine.text('/out/all')?.split('\n')).toEqual(Object.values(expressions));
});

describe('editing a mapping keeps the typed text', () => {
  const below = new Map([['test/parameters.yaml', definition('{}')]]);
  const value = '{php: 8.10, zip: 01234, ratio: 0.50}';
  const lines = 'php: 8.10\nzip: 01234\nratio: 0.50\n';

  test('at a level, also when another value is set', () => {
    const texts = [`${definition('{}')}port: {type: int, default: 1, help: Port.}`];
    const text = withValues(withValues('', texts, [`apps=${value}`]), texts, ['port=2']);
    expect(text).toBe(`apps:\n${lines.replace(/^(?=.)/gm, '  ')}port: 2\n`);
    const present = new Map([['test/parameters.yaml', text]]);
    expect(parameterFields('test', { present, below: [below] })).toMatchObject([
      { own: { php: 8.1 }, ownText: lines },
    ]);
  });

  test('for a group', () => {
    const node = { id: '', name: '', groups: ['web'] };
    const edit = { pack: 'test', values: [`apps=${value}`] };
    const [{ text }] = setOverrides(edit, { node, levels: [new Map(), below] });
    expect(text.replace(/^ +/gm, '')).toContain(lines);
  });
});
