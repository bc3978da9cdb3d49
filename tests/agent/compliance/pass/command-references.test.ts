import { afterEach, beforeEach, expect, test } from 'vitest';
import { commandWarnings } from '@/agent/packs/command-warnings';
import { ruleFile } from '../compliance-rig';
import { SiteRig, write } from './site-rig';

const HOSTILE = [`a b`, `a;b`, `$(b)`, '`b`', `it's`, `"a"`, `*`, `a\\b`, `a\nb`, `{{item.x}}`];

let rig: SiteRig;
let record: string;
beforeEach(() => {
  rig = new SiteRig();
  record = rig.machine.at('/bin/record');
  const script = `#!/bin/sh\n{ printf '[%s]' "$@"; echo; } >>${rig.machine.at('/calls')}\ntest ! -e ${rig.machine.at('/broken')}\n`;
  rig.machine.put('/bin/record', script, 0o755);
});
afterEach(() => rig.stop());

const parameter = (name, value) => ({ name, value, definition: { type: 'string' } });
const apps = (post_commands, for_each = ['a', 'b']) =>
  write('{{item.name}}', 'new', { name: 'apps', for_each, post_commands });

test('a command runs for each changed item, and a common one once', async () => {
  const commands = [`${record} check app@{{ item.name }}`, [record, 'all']];
  rig.deploy({ rules: { web: [apps(commands)] } });
  await rig.run('web');
  expect(rig.calls()).toEqual(['[check][app@a]', '[check][app@b]', '[all]']);
  rig.machine.put('/etc/b', 'edited');
  await rig.run('web');
  expect(rig.calls()).toEqual(['[check][app@b]', '[all]']);
});

test("a failed command restores its item's file, and runs again for that item only", async () => {
  rig.machine.put('/etc/a', 'new');
  rig.machine.put('/broken', '');
  rig.deploy({ rules: { web: [apps([`${record} {{item.name}}`])] } });
  await rig.run('web');
  await rig.wait(60);
  expect(new Set(rig.calls())).toEqual(new Set(['[b]']));
  expect(rig.files('a', 'b')).toEqual(['new', 'old']);
});

test("a generator's command and check get each item", async () => {
  const [command, check] = [`${record} run {{item.name}}`, [record, '{{item.name}}']];
  const generator = {
    text: 'new',
    path: '/etc/{{item.name}}',
    for_each: ['a', 'b'],
    command,
    check,
  };
  rig.deploy({ generators: { apps: generator } });
  await rig.open.generators.run('apps');
  expect(rig.calls()).toEqual(['[a]', '[b]', '[run][a]', '[run][b]']);
});

test.each(HOSTILE)('the value %j stays one argument, also in a shell script', async (value) => {
  const x = '{{parameters.x}}';
  const script = `${record} 1${x} "2${x}" '3${x}' "$(printf %s 4${x})"`;
  const rule = write('a', 'new', { post_commands: [`${record} x${x}`, ['sh', '-ec', script]] });
  rig.deploy({ rules: { web: [rule] }, parameters: [parameter('x', value)] });
  await rig.run('web');
  expect(rig.machine.text('/calls')).toBe(
    `[x${value}]\n[1${value}][2${value}][3${value}][4${value}]\n`,
  );
});

test.each([
  ['RECORD {{item.value}} x', '[-a b][x]'],
  ['RECORD {{parameters.name}} x', '[a b][x]'],
  ['RECORD {{parameters.options}} {{parameters.none}} x', '[-a][-b c][x]'],
  ['RECORD "{{parameters.options}}"', '[-a "-b c"]'],
  ['{{parameters.program}} x', '[a][x]'],
  ['{{parameters.program}}', '[a]'],
  [['sh', '-c', '{{parameters.program}}'], '[a]'],
  [['sh', '-c', 'RECORD "$1" {{item.value}}', 'sh', 'x'], '[x][-a b]'],
])('a command rule runs %j as %s', async (written, call) => {
  const run = JSON.parse(JSON.stringify(written).replace('RECORD', record));
  const values = { name: 'a b', options: '-a "-b c"', none: '', program: `${record} a` };
  rig.deploy({
    rules: { web: [{ for_each: ['-a b'], command: { run, creates: '/calls' } }] },
    parameters: Object.entries(values).map(([name, value]) => parameter(name, value)),
  });
  await rig.run('web');
  expect(rig.calls()).toEqual([call]);
});

test("another program's braces stay as they are", async () => {
  const words = ['{{.State.Status}}', '{{json .}}', '{{name}}', '{{ site.title }}', '{{'];
  rig.deploy({ rules: { web: [write('a', 'new', { post_commands: [[record, ...words]] })] } });
  await rig.run('web');
  expect(rig.calls()).toEqual([words.map((word) => `[${word}]`).join('')]);
});

test.each([
  ['x {{item.name}}', 'needs for_each', true],
  ['x {{paramters.x}}', 'did you mean parameters?', true],
  ['x {{parameters.y}}', '{{parameters.y}} in a command: parameters has no value', false],
  ['x {{parameters.x', 'in a command', false],
  [['su', 'app', '-c', 'x {{parameters.x}}'], 'would give it to a shell', false],
  ['ssh host x {{parameters.x}}', 'would give it to a shell', false],
])('%j fails its rule before anything changes', async (command, reason, isWarned) => {
  const rules = [write('a', 'new', { post_commands: [command] })];
  rig.deploy({ rules: { web: rules }, parameters: [parameter('x', 'a; b')] });
  expect(await rig.run('web')).toMatchObject([
    { state: 'error', reason: expect.stringContaining(reason) },
  ]);
  expect(rig.files('a')).toEqual(['old']);
  const warnings = commandWarnings(ruleFile('web', JSON.stringify({ summary: 'x', rules })));
  expect(warnings).toEqual(isWarned ? [expect.stringContaining(reason)] : []);
});

test('the allowlist judges the filled command', async () => {
  const allowlist = { enforce: ['*'], files: ['/'], exec: [`${record} a`] };
  rig.machine.put('/owner/allowlist.yaml', JSON.stringify(allowlist));
  const commands = [`${record} {{item.name}}`];
  rig.deploy({ rules: { web: [apps(commands)] } });
  expect(await rig.run('web')).toMatchObject([{ hold: 'allowlist' }]);
  expect(rig.files('a', 'b')).toEqual(['old', 'old']);
  rig.deploy({ rules: { web: [apps(commands, ['a'])] } });
  await rig.run('web');
  expect(rig.calls()).toEqual(['[a]']);
});
