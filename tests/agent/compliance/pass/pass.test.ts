// @module-tag linux
import { rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ruleOperations } from '@/agent/api/operations';
import { orderErrors } from '@/agent/compliance/planning/file-order';
import { clusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { toJson } from '@/common/expression/json';
import { Meter } from '@/common/expression/limits';
import { viewOf } from '../../reporting/small-cluster';
import { SiteRig, write } from './site-rig';

let rig: SiteRig;
beforeEach(() => {
  rig = new SiteRig();
});
afterEach(() => rig.stop());

const RELEASE = "{{ kv_get('release', 'v1') }}";
const FAILING = { name: 'broken', command: { run: ['false'], creates: '/never' } };
const pair = (a: string, b: string, command = rig.reload, more = {}) => ({
  rules: { web: [write('a', a, { post_commands: [command] })] },
  generators: { b: { text: b, command, ...more } },
});

test('a rule and a generator are followed by their command once, as planned', async () => {
  rig.deploy(pair('new', 'new'));
  expect(rig.outstanding()).toEqual({ a: 'pending: being applied', b: 'pending: being applied' });
  const plan = await rig.open.compliance.plan();
  expect(plan.flatMap(({ planned }) => planned.map(({ text }) => text))).toEqual([
    'write /etc/a',
    'write /etc/b',
    `run ${rig.reload.join(' ')}`,
  ]);
  await rig.wait(15);
  expect(rig.calls()).toEqual(['reload new new']);
  expect(rig.outstanding()).toEqual({});
});

test('a file that is not due joins the change of one with the same command', async () => {
  const generator = { text: RELEASE, command: rig.reload };
  rig.deploy({ generators: { a: generator, b: { ...generator, interval: '1h' } } });
  await rig.wait();
  rig.keyValues.store.put('release', 'v2');
  await rig.wait(10);
  expect(rig.calls()).toEqual(['reload v1 v1', 'reload v2 v2']);
});

test('a failed reload restores the files, and a correction of one applies both', async () => {
  rig.deploy(pair('new', 'bad'));
  await rig.wait();
  expect(rig.calls()).toEqual(['reload new bad', 'reload old old']);
  expect(rig.outstanding().a).toMatch(
    /^failed: .*invalid.*; the previous files were restored; to keep the new files, set keep_on_failure: true$/,
  );
  rig.deploy(pair('new', 'good'));
  await rig.wait(1, 1);
  expect(rig.calls()).toEqual(['reload new good']);
});

test('the error of a command or validator without output has no colon', async () => {
  rig.deploy({
    rules: { web: [write('a', 'x', { post_commands: [['false']] })] },
    generators: { b: { text: 'x', check: ['false'] } },
  });
  await rig.wait();
  expect(rig.outstanding().a).toContain('false exited with code 1; the previous');
  expect(rig.outstanding().b).toMatch(/rejected the new content$/);
});

test('a change that stopped a working service is not repeated unasked', async () => {
  rig.deploy(pair('new', 'bad', rig.restart));
  await rig.wait(3_600, 600);
  expect(rig.calls()).toEqual(['restart new bad', 'restart old old']);
  await rig.run('web');
  expect(rig.calls()).toEqual(['restart new bad', 'restart old old']);
});

test('a service that fails with the restored files too is started with them first', async () => {
  rig.machine.put('/broken', '');
  rig.deploy(pair('new', 'new', rig.restart));
  await rig.wait();
  expect(rig.calls()).toEqual(['restart new new', 'restart old old']);
  rmSync(rig.machine.at('/broken'));
  await rig.wait(45);
  expect(rig.calls()).toEqual(['restart old old', 'restart new new']);
});

test.each([
  ['is rejected by its check', 'new', { check: ['false'] }],
  ['lacks a value', "{{ kv_get('absent') }}", {}],
  ['has no directory', 'new', { path: '/absent/b' }],
  ['has no owner', 'new', { owner: 'absent' }],
  ['cannot be rendered', '{{ 1 / 0 }}', {}],
])('nothing of a change stays if one part %s', async (_, text, more) => {
  rig.deploy(pair('new', text, rig.reload, more));
  await rig.wait(20);
  expect([rig.files('a', 'b'), rig.calls()]).toEqual([['old', 'old'], []]);
  expect(rig.outstanding().a).toContain('because test.generators.b');
  rig.deploy(pair('new', 'new'));
  await rig.wait(1, 1);
  expect(rig.calls()).toEqual(['reload new new']);
});

test.each(['bad', undefined])(
  'a generator whose value became %s holds no later change',
  async (value) => {
    const { store } = rig.keyValues;
    store.put('own', 'good');
    const command = rig.reload;
    rig.deploy({
      generators: { a: { text: "{{ kv_get('own') }}", command }, b: { text: RELEASE, command } },
    });
    await rig.wait();
    if (value === undefined) store.delete('own');
    else store.put('own', value);
    await rig.wait(10);
    store.put('release', 'v2');
    await rig.wait(10);
    expect(rig.machine.text('/loaded')).toBe('good v2\n');
  },
);

test('a restore includes the later rules that depended on the file', async () => {
  rig.deploy({
    rules: {
      web: [
        write('a', 'bad', { post_commands: [rig.reload] }),
        write('c', 'x'),
        write('d', 'x', { after: [] }),
      ],
    },
  });
  await rig.wait();
  expect(rig.files('a', 'c', 'd')).toEqual(['old', undefined, 'x']);
});

test('a failure blocks only what depends on it', async () => {
  rig.deploy({
    rules: {
      base: [FAILING, write('c', 'x'), write('d', 'x', { after: [] })],
      app: { after: 'base', rules: [write('e', 'x')] },
      other: [write('f', 'x')],
    },
    generators: { g: { text: 'x', after: ['app'] }, h: { text: 'x' } },
  });
  await rig.wait();
  expect([...'cdefgh'].filter((name) => rig.files(name)[0])).toEqual(['d', 'f', 'h']);
  expect(rig.outstanding()).toMatchObject({
    c: 'failed: skipped because broken failed',
    e: 'failed: skipped because test.base: broken failed',
    g: 'failed: skipped because test.base: broken failed',
  });
});

test('checks see a failed generator as one problem, without the steps that it blocks', async () => {
  rig.deploy({ generators: { a: { text: 'x', check: ['false'] }, b: { text: 'x', after: 'a' } } });
  await rig.wait();
  const facts = clusterFacts({ monitoring: { ...rig.open, enforcement: rig.open } }, () => false);
  expect(toJson(facts.rules('enforce', ['*'], true), new Meter())).toMatchObject([
    { name: 'test.generators.a: a', state: 'error' },
    { name: 'test.generators.b: b', state: 'unknown' },
  ]);
});

test('a missing secret blocks later rules, but an unknown condition does not', async () => {
  const [absent, secret] = ['{{collector.absent.x}}', '{{parameters.key}}'];
  const definition = { type: 'string', secret: true };
  rig.deploy({
    parameters: [{ name: 'key', definition, value: '', level: 'global', place: '', hides: [] }],
    rules: {
      web: [write('c', 'x', { if: absent }), write('d', 'x'), write('e', secret), write('f', 'x')],
    },
  });
  await rig.wait();
  expect(rig.files('d', 'f')).toEqual(['x', undefined]);
  expect(rig.outstanding().f).toMatch(/^unknown: skipped because e is unknown/);
});

test('one pass runs rules, generators and what follows them in order', async () => {
  const copy = ['cp', rig.machine.at('/etc/app/conf'), rig.machine.at('/etc/c')];
  rig.deploy({
    rules: {
      use: { after: 'generators.conf', rules: [{ command: { run: copy, creates: '/etc/c' } }] },
      prepare: [{ directory: { directory: '/etc/app' } }],
    },
    generators: { conf: { text: 'x', path: '/etc/app/conf' } },
  });
  await rig.wait();
  expect(rig.files('c')).toEqual(['x']);
  expect(rig.told.filter(({ state }) => state === 'error')).toEqual([]);
});

test("a post-command runs before a later rule's program", async () => {
  const copy = (from, to) => ['cp', rig.machine.at(from), rig.machine.at(to)];
  const later = { command: { run: copy('/etc/c', '/etc/d'), creates: '/etc/d' } };
  rig.deploy({
    rules: { web: [write('a', 'x', { post_commands: [copy('/etc/a', '/etc/c')] }), later] },
  });
  expect(await rig.run('web')).toMatchObject([{ state: 'fixed' }, { state: 'fixed' }]);
});

const shell = (script: string) => ['sh', '-c', `cd ${rig.machine.root}/etc; ${script}`];

test.each([[[]], [['reload']]])(
  'a rule edits the file that an earlier command builds, before its reload (shared: %j)',
  async (shared) => {
    const build = [shell('cp source a; echo build >>../calls'), ...shared.map(() => rig.reload)];
    const edit = { 'file-line': { file: '/etc/a', match: '^open', line: 'closed' } };
    for (const version of ['1', '2']) {
      const source = write('source', `open\n${version}\n`, { post_commands: build });
      rig.deploy({ rules: { web: [source, { ...edit, post_commands: [rig.reload] }] } });
      expect(await rig.run('web')).toMatchObject([{ state: 'fixed' }, { state: 'fixed' }]);
      expect(rig.calls()).toEqual(['build', 'reload closed old']);
      expect(rig.files('a')).toEqual([`closed\n${version}\n`]);
    }
  },
);

test.each<[string, object]>([
  ['directory', write('built/b', 'x')],
  ['owner', { 'file-content': { file: '/etc/c', content: 'x', owner: 'built' } }],
  ['file', { 'file-rights': { file: '/etc/built/a', permissions: '600' } }],
])('a rule finds the %s that an earlier command creates', async (_, rule) => {
  const account = `built:x:${process.getuid()}:0::/:/bin/sh`;
  const build = shell(`mkdir built; touch built/a; echo ${account} >>passwd`);
  const rules = [
    write('a', 'new', { post_commands: [build, rig.reload] }),
    { ...rule, post_commands: [rig.reload] },
  ];
  rig.deploy({ rules: { web: rules } });
  expect(await rig.run('web')).toMatchObject([{ state: 'fixed' }, { state: 'fixed' }]);
  expect(rig.calls()).toEqual(['reload new old']);
});

test('a command of any kind still runs once, after the later files that it reads', async () => {
  const load = shell('echo $(cat a b c) >>../calls');
  const rules = [write('a', '1', { post_commands: [load] }), write('b', '2')];
  rig.deploy({ rules: { web: [...rules, write('c', '3', { post_commands: [rig.reload] })] } });
  expect((await rig.run('web')).map(({ state }) => state)).toEqual(['fixed', 'fixed', 'fixed']);
  expect(rig.calls()).toEqual(['123', 'reload 1 2']);
});

test('a failed reload returns a built file to the output of its command', async () => {
  const edit = { 'file-line': { file: '/etc/a', match: '^(old|built)', line: 'bad' } };
  const source = write('source', 'built\n', { post_commands: [shell('cp source a')] });
  rig.deploy({ rules: { web: [source, { ...edit, post_commands: [rig.reload] }] } });
  expect((await rig.run('web'))[1].reason).toContain('the previous files were restored');
  expect(rig.calls()).toEqual(['reload bad old', 'reload built old']);
});

test('with keep_on_failure, the new files stay and the command is retried', async () => {
  rig.machine.put('/broken', '');
  const kept = { keep_on_failure: true };
  rig.deploy({
    rules: { web: [write('a', 'new', { post_commands: [rig.reload], ...kept }), write('c', 'x')] },
    generators: { b: { text: 'new', command: rig.reload, ...kept } },
  });
  await rig.wait();
  expect([rig.files('a', 'b', 'c'), rig.calls()]).toEqual([
    ['new', 'new', 'x'],
    ['reload new new'],
  ]);
  expect(rig.outstanding().b).toMatch(/^failed: (?!.*(restored|keep_on_failure))/);
  rmSync(rig.machine.at('/broken'));
  await rig.wait(15);
  expect([rig.calls(), rig.outstanding()]).toEqual([['reload new new'], {}]);
});

test('keep_on_failure keeps only the files of its own step, and names them', async () => {
  rig.deploy(pair('bad', 'new', rig.reload, { keep_on_failure: true }));
  await rig.wait();
  expect(rig.calls()).toEqual(['reload bad new', 'reload old new']);
  expect(rig.outstanding().a).toContain('the previous files were restored, except /etc/b');
});

test.each([
  ['lacks a value', { text: "{{ kv_get('absent') }}" }],
  ['is rejected by its check', { text: 'x', check: ['false'] }],
])('independent applies a step although another with its command %s', async (_, broken) => {
  const deploy = (a: object, b: object) =>
    rig.deploy({
      generators: { a: { command: rig.reload, ...a }, b: { command: rig.reload, ...broken, ...b } },
    });
  deploy({ text: '1' }, {});
  await rig.wait();
  expect(rig.outstanding().a).toMatch(/because test\.generators\.b .*set independent: true/);
  deploy({ text: '2', independent: true }, {});
  await rig.wait();
  deploy({ text: '3' }, { independent: 'yes' });
  await rig.wait();
  expect(rig.calls()).toEqual(['reload 2 old', 'reload 3 old']);
  expect(Object.keys(rig.outstanding())).toEqual(['b']);
});

test("an independent rule's command precedes the next rule, but its reload is shared", async () => {
  const first = { post_commands: [shell('cp b c'), rig.reload], independent: true };
  rig.deploy({
    rules: { web: [write('a', 'new', first), write('b', 'new', { post_commands: [rig.reload] })] },
  });
  await rig.wait();
  expect([rig.files('c'), rig.calls()]).toEqual([['old'], ['reload new new']]);
});

test('an audit that is unknown runs again after a reload', async () => {
  const audit = {
    mode: 'audit',
    interval: '1h',
    if: '{{parameters.missing}}',
    rules: [write('c', 'x')],
  };
  const deploy = (text: string) =>
    rig.deploy({ rules: { audit, web: [write('a', text, { post_commands: [rig.reload] })] } });
  deploy('1');
  await rig.wait(120);
  const auditedMs = () => rig.open.compliance.reports()[0].rules[0].atMs;
  const before = auditedMs();
  expect(rig.open.compliance.reports()[0].state).toBe('unknown');
  rig.machine.put('/etc/a', 'edited');
  await rig.open.compliance.run('web');
  await rig.open.passes.settled();
  expect(auditedMs()).toBeGreaterThan(before);
});

const NEEDS_NEW = 'grep -q new ../loaded && touch done';

test.each([
  ['a post-command', () => write('c', 'new', { post_commands: [shell(NEEDS_NEW)] })],
  ['a command rule', () => ({ command: { run: shell(NEEDS_NEW), creates: '/etc/done' } })],
])("an independent rule's restart precedes %s that needs it", async (_, later) => {
  const first = write('a', 'new', { post_commands: [rig.restart], independent: true });
  rig.deploy({ rules: { web: [first, write('d', 'new'), later()] } });
  await rig.wait();
  expect([rig.files('done'), rig.calls()]).toEqual([[''], ['restart new old']]);
  expect(rig.outstanding()).toEqual({});
});

test('a command that fails before an earlier restart names the key that orders them', async () => {
  const later = write('c', 'new', { post_commands: [shell(NEEDS_NEW)] });
  rig.deploy({ rules: { web: [write('a', 'new', { post_commands: [rig.restart] }), later] } });
  await rig.wait();
  expect(rig.outstanding().c).toMatch(/restart web" first, set independent: true on the rule "a"$/);
});

const HOME_LINK = { symlink: { link: '/home/app', target: '/srv' } };
const CHECKOUT = { directory: '/home/app', url: '/repository', commit: '0'.repeat(40) };

test.each<[string, object, object, boolean]>([
  ['a link there', {}, HOME_LINK, false],
  ['a link above it', { home_dir: '/home/app/data' }, HOME_LINK, false],
  ['a checkout there', {}, { 'git-checkout': CHECKOUT }, false],
  ['a command for it', {}, { command: { run: ['true'], creates: '/home/app' } }, false],
  ['a link, but create_home', { create_home: true }, HOME_LINK, true],
  ['a link elsewhere', { home_dir: '/home/apple' }, HOME_LINK, true],
  ['a link inside it', {}, { symlink: { link: '/home/app/data', target: '/srv' } }, true],
  ['a link that does not apply', {}, { ...HOME_LINK, if: 'False' }, true],
  ['authorized keys', {}, { 'authorized-keys': { user: 'app', keys: [] } }, true],
])('whether useradd creates the home, with %s', async (_, user, rule, createsHome) => {
  const account = { user: { name: 'app', ...user } };
  for (const rules of [{ web: [account, rule] }, { web: [account], other: [rule] }]) {
    rig.deploy({ rules });
    const [{ planned }] = await rig.open.compliance.plan('web');
    expect(planned[0].text).toMatch(/^run useradd/);
    expect(planned[0].text.includes('--create-home')).toBe(createsHome);
  }
});

test.each([
  ['two', 'after forms a cycle: test.two after test.one after test.two'],
  ['twa', 'no other rule file or generator is named twa; did you mean two'],
  ['one', 'no other rule file or generator is named one'],
])('after: %s is refused', async (after, message) => {
  rig.deploy({
    rules: {
      one: { after, rules: [write('a', 'x')] },
      two: { after: 'one', rules: [write('b', 'x')] },
    },
  });
  expect(orderErrors([rig.pack])).toEqual([expect.stringContaining(message)]);
  await rig.wait();
  expect(rig.files('a', 'b')).toEqual(['old', 'old']);
});

test('corrections and rollbacks wait for no limit or slot, but repeated drift does', async () => {
  for (const port of ['81', '80', '81']) {
    rig.deploy(pair(port, 'x', rig.restart));
    await rig.wait(10);
    expect(rig.calls()).toEqual([`restart ${port} x`]);
    rig.members = ['a', 'b', 'self'].map((name) => viewOf(name, 'alive'));
  }
  rig.members = [viewOf('self', 'alive')];
  rig.machine.put('/etc/b', 'drift');
  await rig.wait(10);
  expect(rig.calls()).toEqual(['restart 81 x']);
  rig.machine.put('/etc/b', 'drift');
  await rig.wait(10);
  expect(rig.outstanding().b).toMatch(/^interruption: service web was interrupted recently/);
  await ruleOperations(rig.open).runRules('test.generators.b');
  expect(rig.calls()).toEqual(['restart 81 x']);
  rig.open.pause.pause('test');
  rig.deploy(pair('82', 'x', rig.restart));
  await rig.wait();
  expect(rig.outstanding()).toEqual({ a: 'paused: changes are paused: test' });
});

test('the third member restarts six seconds after a correction arrives', async () => {
  rig.deploy(pair('81', 'x', rig.restart));
  await rig.wait();
  rig.members = ['a', 'b', 'self'].map((name) => viewOf(name, 'alive'));
  rig.deploy(pair('80', 'x', rig.restart));
  await rig.wait(5, 1);
  expect(rig.calls()).toEqual(['restart 81 x']);
  await rig.wait(2, 1);
  expect(rig.calls()).toEqual(['restart 80 x']);
});

test('a failing rule stays failed between its retries in a cluster', async () => {
  rig.deploy({ rules: { base: [FAILING] } });
  await rig.wait();
  rig.members = ['a', 'b', 'self'].map((name) => viewOf(name, 'alive'));
  await rig.wait(90, 15);
  expect(rig.told.map(({ state }) => state)).toEqual(['error']);
});

test('a rule after a failing one stays skipped outside the slot', async () => {
  rig.deploy({ rules: { base: [FAILING, write('a', 'x')] } });
  await rig.wait();
  rig.members = ['a', 'b', 'self'].map((name) => viewOf(name, 'alive'));
  await rig.wait(180, 15);
  expect(rig.told.map(({ rules }) => rules[1].state)).toEqual(['unknown']);
});

test('a stopped service is started outside the slot, with the file that corrects it', async () => {
  rig.members = ['a', 'b', 'self'].map((name) => viewOf(name, 'alive'));
  rig.machine.put('/etc/b', 'bad');
  rig.open.machine.service = async () => ({
    isThere: true,
    isRunning: rig.machine.text('/loaded') !== undefined,
    runs: rig.machine.text('/loaded') === undefined ? 'inactive' : 'active',
    manager: { commands: (verb) => [[rig.systemctl, verb, 'web']] },
  });
  rig.deploy({
    rules: { web: [{ service: { service: 'web', running: true } }] },
    generators: { b: { text: 'good', after: 'web', command: rig.reload } },
  });
  await rig.wait();
  expect(rig.calls()).toEqual(['start old bad', 'start old good', 'reload old good']);
  expect(rig.outstanding()).toEqual({});
});

test('the budget holds only drift, which continues before its next interval', async () => {
  const names = [...'cdefghijklmn'];
  const rules = names.map((name) => write(name, 'x'));
  rig.deploy({
    rules: { web: { interval: '1h', rules } },
    generators: { b: { text: 'x', path: '/absent/b' } },
  });
  await rig.wait(20);
  expect(rig.files(...names).join('')).toHaveLength(12);
  // A running agent would notice the removals at a real, not a simulated, time.
  await Promise.all([rig.open.compliance.stop(), rig.open.generators.stop()]);
  for (const name of names) rmSync(rig.machine.at(`/etc/${name}`));
  rig.open = rig.start();
  rig.loadPack();
  await rig.wait();
  expect(rig.files(...names).join('')).toHaveLength(10);
  await rig.wait(65);
  expect(rig.files(...names).join('')).toHaveLength(12);
});

test('a generator follows the cluster during a long installation', async () => {
  const script = `cd ${rig.machine.root}; touch begun; until grep -q v2 etc/b; do sleep 0.1; done; touch done`;
  const generators = { b: { text: RELEASE, command: rig.reload } };
  rig.deploy({ generators });
  await rig.wait();
  rig.deploy({
    generators,
    rules: { slow: [{ command: { run: ['sh', '-c', script], creates: '/done' } }] },
  });
  await rig.clock.advance(1_000);
  await expect.poll(() => rig.machine.text('/begun'), { timeout: 30_000 }).toBe('');
  rig.keyValues.store.put('release', 'v2');
  await rig.wait(10, 10);
  expect([rig.calls(), rig.outstanding()]).toEqual([['reload old v1', 'reload old v2'], {}]);
});

test.each([
  ['a rule still waits for a failing generator', "{{ service_members('db') | length }}", [], 'old'],
  ['a generator still waits for a new rule', 'new', ['slow'], 'new'],
])('during a long installation, %s', async (_, text, after, expected) => {
  const script = `cd ${rig.machine.root}; touch begun; until [ -e go ]; do sleep 0.1; done; sleep 0.5; cp etc/b done`;
  rig.deploy({
    generators: { b: { text, after } },
    rules: {
      slow: [{ command: { run: ['sh', '-c', script], creates: '/done' } }],
      last: { after: ['generators.b'], rules: [write('a', 'new')] },
    },
  });
  await rig.clock.advance(1_000);
  await expect.poll(() => rig.machine.text('/begun'), { timeout: 30_000 }).toBe('');
  await rig.clock.advance(10_000);
  rig.machine.put('/go', '');
  await rig.open.passes.settled();
  expect([rig.machine.text('/done'), ...rig.files('a', 'b')]).toEqual(['old', expected, expected]);
});

test('for_each repeats a rule and a generator, with one command', async () => {
  const items = [
    { name: 'c', port: 1 },
    { name: 'd', port: 2 },
  ];
  const own = { for_each: items, if: '{{item.port}} > 1', post_commands: [rig.reload] };
  rig.deploy({
    rules: { web: [write('{{item.name}}', '{{item.port}}', own)] },
    generators: {
      all: {
        for_each: ['a', 'b'],
        path: '/etc/{{ item.name }}',
        text: '{{ item.name | upper }}',
        command: rig.reload,
      },
    },
  });
  await rig.wait();
  expect([rig.files('c', 'd'), rig.calls()]).toEqual([[undefined, '2'], ['reload A B']]);
});

test.each([
  ['5', 'a', 'failed: for_each: expected a list or a mapping'],
  [[{ port: 1 }], 'a', 'failed: for_each, entry 1: expected a name'],
  [['x'], '{{item.port}}', 'failed: item x: item has no value'],
  [['../x'], '{{item.name}}', 'failed: expected an absolute path'],
])('for_each: %j with the path %s writes nothing', async (items, name, reason) => {
  rig.deploy({ rules: { web: [write(name, 'x', { for_each: items })] } });
  await rig.wait();
  expect(rig.outstanding()[name]).toContain(reason);
});

test.each([
  ['lacks a field', { name: 'c', mode: '600', isOn: true }],
  ['lacks the field of its condition', { name: 'c', text: 'x', mode: '600' }],
  ['has an invalid value', { name: 'c', text: 'x', mode: 'rw', isOn: true }],
  ['cannot be inspected', { name: '../c', text: 'x', mode: '600', isOn: true }],
  ['cannot be written', { name: 'absent/c', text: 'x', mode: '600', isOn: true }],
])('an item that %s fails the rule, but the others are applied', async (_, item) => {
  const content = {
    file: '/etc/{{item.name}}',
    content: '{{item.text}}',
    permissions: '{{item.mode}}',
  };
  const items = [item, { name: 'a', text: 'new', mode: '600', isOn: true }];
  rig.deploy({
    rules: { web: [{ for_each: items, if: '{{item.isOn}}', 'file-content': content }] },
  });
  for (let run = 0; run < 2; run++)
    expect(await rig.run('web')).toMatchObject([{ state: 'error', hold: 'failed' }]);
  expect(rig.files('a')).toEqual(['new']);
});

test.each([
  "kv_get('absent')",
  '{{collector.system.absent}}',
  '{{collector.absent.x}}',
  "kv_get('absent') + 'x'",
  "len(kv_get('absent'))",
])('a rule that lacks %s blocks only the rules that name it', async (value) => {
  const lacking = write('c', '{{variables.value}}', { variables: { value } });
  rig.deploy({ rules: { web: [lacking, write('d', 'x'), write('e', 'x', { after: ['c'] })] } });
  expect((await rig.run('web')).map(({ state }) => state)).toEqual(['unknown', 'fixed', 'drifted']);
  expect(rig.files('c', 'd', 'e')).toEqual([undefined, 'x', undefined]);
});
