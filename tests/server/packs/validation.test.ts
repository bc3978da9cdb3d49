import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { runHere } from '../../agent/cli/run-here';
import { type ConsoleRig, startConsoleRig, type Texts } from '../../support/console-rig';
import { addNodes } from '../fleet/nodes/fleet';

const PACKS = join(process.cwd(), 'packs');
const check = (condition: string, more = '') =>
  `summary: Ours\ncritical_if: "${condition}"\n${more}`;
const pack = (name: string, files: Texts): Texts => ({
  [`${name}/pack.yaml`]: `name: ${name}\nversion: 1.0.0\nsummary: Ours.\n`,
  ...Object.fromEntries(Object.entries(files).map(([path, text]) => [`${name}/${path}`, text])),
});
const withCheck = (name: string, text: string) => pack(name, { 'checks/a.yaml': text });

/** Each has its own pack, so that one run of `packs check` covers all. */
const BAD: readonly [what: string, files: Texts, error: RegExp][] = [
  [
    'a value path after an unknown collector',
    withCheck('b1', check('{{collector.queue.depth}} > {{collector.memory.phys_usd}}')),
    /b1\/checks\/a\.yaml:2/,
  ],
  [
    'a value path',
    withCheck('b2', check('{{collector.memory.phys_usd}} > 1')),
    /b2\/.*has no field phys_usd/,
  ],
  [
    'a value path in an output',
    withCheck('b3', check('True', 'critical_output: "{{collector.memory.phys_usd}}"\n')),
    /b3\/.*has no field phys_usd/,
  ],
  ['the syntax', withCheck('b5', check('1 <')), /b5\/checks\/a\.yaml:2/],
  ['a key', withCheck('b6', check('True', 'atempts: 3\n')), /b6\/.*atempts/],
  [
    'a rule type',
    pack('b8', { 'compliance/a.yaml': 'summary: A\nrules:\n  - { name: a, type: fille }\n' }),
    /b8\/.*fille/,
  ],
  [
    'a parameter name',
    { 'linux/parameters.yaml': 'memory_warnin: 80\n' },
    /linux\/.*memory_warnin/,
  ],
  [
    'a parameter value',
    { 'redis/parameters.yaml': 'port: many\n' },
    /redis\/parameters\.yaml:1.*port/,
  ],
  [
    'a value path in a detector',
    pack('b9', {
      'detectors/a.yaml': 'summary: A\nif: "{{collector.memory.phys_usd}} > 1"\ngroups: [a]\n',
    }),
    /b9\/.*has no field phys_usd/,
  ],
  [
    'a manifest',
    { 'b11/pack.yaml': 'name: other\nversion: 1.0.0\nsummary: A\n' },
    /b11\/pack\.yaml:1/,
  ],
  ['the YAML', withCheck('b10', 'a: [1'), /b10\/checks\/a\.yaml:1/],
  ['a monitor', { 'monitors/targets/a.yaml': 'type: htp\n' }, /monitors\/targets\/a\.yaml/],
  ['a rule file', { 'prometheus/rules/a.yaml': 'groups: 5\n' }, /prometheus\/rules\/a\.yaml/],
];

/** Names that a host may have, including some that resemble built-in ones. */
const ON_HOSTS: readonly [files: Texts, warning: RegExp][] = [
  [withCheck('h1', check('{{collector.queue.depth}} > 1')), /collector queue not found\. Correct/],
  [withCheck('h2', check('{{collector.mssql.a}} > 1')), /mssql not found; did you mean mysql/],
  [withCheck('h3', check('{{parameters.limit}} > 1')), /has no parameter limit/],
  [withCheck('h4', check('twice(1) > 1')), /unknown function twice/],
  [{ 'nfs/checks/a.yaml': check('True') }, /no pack nfs to override/],
  [
    pack('h5', {
      'roles/a.yaml': 'summary: A\ngroup: a\nhealthy_if: "{{checks.site.port.state}} == 1"',
    }),
    /check site.port not found/,
  ],
  [
    pack('h6', { 'generators/a.yaml': 'summary: A\nif: "True"\npath: /etc/a\ntemplate: site.tpl' }),
    /site\.tpl/,
  ],
  [
    {
      'linux/parameters.yaml':
        'check_overrides: { type: strings, help: A., default: [own enabled=false] }',
    },
    /check own not found/,
  ],
];

const GOOD: readonly [what: string, files: Texts][] = [
  ['known values', withCheck('g1', check('{{collector.memory.phys_used}} > 1'))],
  ['an override', { 'linux/parameters.yaml': 'memory_warning: 80\n' }],
  ['Windows line ends', withCheck('g2', `\ufeff${check('True').replaceAll('\n', '\r\n')}`)],
  ['a monitor without a manifest', { 'monitors/targets/a.yaml': 'type: heartbeat\nperiod: 1d\n' }],
  [
    'code that is installed on the hosts',
    pack('g3', {
      'checks/a.yaml': check('twice(value={{collector.orders.open}}) > 1'),
      'collectors/orders.mjs': `export default { name: 'orders', summary: 'A', intervalMs: 1000, shape: { node: { is: 'fact' } }, collect() {} };`,
      'functions/twice.mjs': `export default { name: 'twice', summary: 'A', returns: 'A', parameters: [{ name: 'value', kind: 'number', help: 'A' }], run: () => 2 };`,
    }),
  ],
  [
    'a Python collector',
    pack('g4', {
      'checks/a.yaml': check('{{collector.vmware.a}} > 1'),
      'collectors/collector_vmware.py': '',
    }),
  ],
];

let rig: ConsoleRig;
beforeAll(async () => {
  rig = await startConsoleRig();
});
afterAll(() => rig[Symbol.asyncDispose]());
beforeEach(() => rig.clear());

const checkFolder = (folder: string, ...flags: string[]) =>
  runHere(['packs', 'check', '--folder', folder, '--data', rig.folder(), ...flags], PACKS);
const merged = (rows: readonly (readonly [string, Texts, ...unknown[]])[]) =>
  rig.folder(Object.assign({}, ...rows.map(([, files]) => files)));
const push = (folder: string, ...flags: string[]) =>
  rig.run('packs', 'push', folder, '--reason', 'Test', '--replace', ...flags);

/** Runs the preview, then the push, and expects the same result. */
async function outcome(folder: string, ...flags: string[]): Promise<string> {
  const before = await rig.revision();
  const preview = await rig.run('packs', 'preview', folder, ...flags);
  expect(await rig.revision()).toBe(before);
  const pushed = await push(folder, ...flags);
  expect([preview.code, preview.stderr]).toEqual([
    pushed.code,
    expect.stringContaining(pushed.stderr.split('\n')[0] ?? ''),
  ]);
  if (pushed.code !== 0) expect(await rig.revision()).toBe(before);
  return pushed.code === 0 ? 'accepted' : pushed.stderr;
}

describe('check, preview, push and the editor agree', () => {
  let checked: Awaited<ReturnType<typeof checkFolder>>;
  beforeAll(async () => {
    checked = await checkFolder(merged(BAD));
  });

  test.each(BAD)('on an error in %s', async (_, files, error) => {
    expect([checked.code, checked.stdout]).toEqual([1, expect.stringMatching(error)]);
    expect(await outcome(rig.folder(files))).toMatch(error);
    const changes = Object.entries(files).map(([path, text]) => ({ path, text }));
    const { faults } = await rig.api.packs.check({
      scope: 'global',
      base: await rig.revision(),
      changes,
    });
    expect(faults.join('\n')).toMatch(error);
  });

  test('on valid files', async () => {
    expect(await checkFolder(merged(GOOD), '--for-push')).toMatchObject({ code: 0 });
    for (const [what, files] of GOOD)
      expect([what, await outcome(rig.folder(files))]).toEqual([what, 'accepted']);
  });

  test('on a check that runs a program, which only a host accepts', async () => {
    const folder = rig.folder(withCheck('ours', 'summary: Ours\nrun: [/bin/true]\n'));
    const error = /not accepted from a server/;
    expect(await checkFolder(folder)).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(error),
    });
    expect(await checkFolder(folder, '--for-push')).toMatchObject({ code: 1 });
    expect(await outcome(folder)).toMatch(error);
  });
});

async function expectWarning(files: Texts, warning: RegExp): Promise<void> {
  const changes = Object.entries(files).map(([path, text]) => ({ path, text }));
  expect(
    await rig.api.packs.check({ scope: 'global', base: await rig.revision(), changes }),
  ).toMatchObject({ faults: [], warnings: [expect.stringMatching(warning)] });
  const folder = rig.folder(files);
  for (const result of [await rig.run('packs', 'preview', folder), await push(folder)])
    expect(result).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(`Warning: .*${warning.source}`),
    });
}

test.each(ON_HOSTS)('before hosts enrol, %j is pushed with a warning', expectWarning);

test.each<[Texts, RegExp]>([
  [
    withCheck('w2', 'summary: A\nlog:\n  source: /a\n  pattern: a #1'),
    /a.yaml:4.*starts a comment/,
  ],
  [withCheck('w3', 'summary: A\nlog: { source: /a, pattern: \\<a }'), /a.yaml:2.*word boundaries/],
  [{ 'redis/parameters.yaml': 'user: !unsafe "a"' }, /parameters.yaml:1.*YAML tag/],
  [withCheck('w1', 'check: { critical_if: "False", owner: bob }'), /w1.checks.a.yaml.*owner/],
  [
    {
      'monitors/targets/a.yaml':
        'type: http\ntarget: http://127.0.0.1:1\npaused: true\ntimeout: 2s\nslow: 5s',
    },
    /a.yaml: slow/,
  ],
])('the warning for %j fails only a strict check', async (files, warning) => {
  await expectWarning(files, warning);
  const folder = rig.folder(files);
  const stdout = expect.stringMatching(warning);
  expect(await checkFolder(folder, '--for-push')).toMatchObject({ code: 0, stdout });
  expect(await checkFolder(folder, '--strict')).toMatchObject({ code: 1, stdout });
});

test('a log alert with one dead alternative is saved and listed with a warning', async () => {
  const definition = { summary: 'A', log: { source: '/a', pattern: 'ERROR|a$b' } };
  const warnings = [expect.stringContaining('"a$b" can never match')];
  expect(await rig.api.packs.saveWatch({ name: 'a', definition })).toMatchObject({ warnings });
  expect(await rig.api.checks.watches()).toMatchObject([{ warnings }]);
});

test('values for a group raise no warning', async () => {
  const folder = rig.folder({
    'linux/parameter-overrides.yaml': 'groups: { a: { memory_warning: 80 } }',
  });
  expect(await checkFolder(folder, '--strict')).toMatchObject({ code: 0 });
  expect(JSON.parse((await push(folder, '--json')).stdout)).not.toHaveProperty('warnings');
});

test('check, preview and push name the same files that no node loads', async () => {
  const paths = ['check/a.yaml', 'Checks/b.yaml', 'c.yaml', 'parameter.yaml', 'monitors/d.yml'];
  const folder = rig.folder(
    pack('ours', { ...Object.fromEntries(paths.map((path) => [path, 'a: 1\n'])), 'a.md': '' }),
  );
  for (const { code, stdout } of [
    await checkFolder(folder),
    await rig.run('packs', 'preview', folder),
    await push(folder),
  ]) {
    const named = [...stdout.matchAll(/ours\/(\S+): not loaded/g)].map(([, path]) => path);
    expect([code, named.sort()]).toEqual([0, paths.toSorted()]);
  }
});

test('a preview finds a missing parent, as the push does', async () => {
  const monitor = 'type: heartbeat\nperiod: 1d\nparents: ["monitor:none"]\n';
  expect(await outcome(rig.folder({ 'monitors/targets/a.yaml': monitor }))).toMatch(/parents: /);
});

test('a push that is too large for a node to preview is still previewed', async () => {
  const text = 'a\n'.repeat(100_000);
  expect(await outcome(rig.folder({ 'linux/a.md': text, 'linux/b.md': text }))).toBe('accepted');
});

test.each([
  'examples/packs',
  'examples/balanced',
  'tests/fixtures/release-3/deployed',
  'tests/fixtures/release-3/packs',
])('%s can be pushed', async (folder) => {
  expect(await push(folder)).toMatchObject({ code: 0, stderr: '' });
});

test('copies of all built-in checks, rules and dashboards can be pushed', async () => {
  const folder = rig.folder();
  // Parameter files define programs and secrets, which a server cannot define again.
  const filter = (path: string) => !/\.ts$|parameters\.yaml$/.test(path);
  for (const name of readdirSync(PACKS))
    cpSync(join(PACKS, name), join(folder, name), { recursive: true, filter });
  expect(await push(folder)).toMatchObject({ code: 0, stderr: '' });
});

test('a stored error blocks neither other edits nor a rollback, and hides no new one', async () => {
  const faulty = withCheck('old', check('{{collector.memory.phys_usd}} > 1'));
  expect(await outcome(rig.folder(faulty), '--skip-validation')).toBe('accepted');
  const revision = await rig.revision();
  const definition = { summary: 'Cron', running: { processes: ['cron'] } };
  await rig.api.packs.saveWatch({ name: 'cron', definition });
  const moved = { ...faulty, 'old/checks/a.yaml': `# Moved\n${faulty['old/checks/a.yaml']}` };
  expect((await rig.run('packs', 'preview', rig.folder(moved))).stdout).toMatch(
    /already deployed: .*phys_usd/,
  );
  expect(await outcome(rig.folder(moved))).toBe('accepted');
  const again = { ...moved, 'old/checks/b.yaml': faulty['old/checks/a.yaml'] ?? '' };
  expect(await outcome(rig.folder(again))).toMatch(/^old\/checks\/b\.yaml/);
  await rig.clear();
  expect(await rig.run('packs', 'rollback', String(revision), '--reason', 'Back')).toMatchObject({
    code: 0,
  });
});

test('a zone is validated on top of the global files, which may use its parameters', async () => {
  const zone = ['--scope', 'zone:default'];
  const limit = { 'shop/parameters.yaml': 'limit: { type: int, default: 1, help: A. }\n' };
  await push(rig.folder(pack('shop', {})));
  expect(await outcome(rig.folder({ 'shop/parameters.yaml': 'limit: 1\n' }), ...zone)).toMatch(
    /shop defines no parameters/,
  );
  expect(await outcome(rig.folder(limit), ...zone)).toBe('accepted');
  expect(await outcome(rig.folder(withCheck('shop', check('{{parameters.limit}} > 1'))))).toBe(
    'accepted',
  );
});

test('what a node has installed can be used without a flag', async () => {
  const files = {
    ...withCheck('shop', check('twice({{collector.orders.open}}) > {{collector.memory.own}}')),
    'depot/parameters.yaml': 'limit: 5\n',
    'linux/checks/own.yaml': check('{{parameters.own}} > 1'),
  };
  await addNodes(rig.server, [{ id: 'n1', name: 'db-1' }], Date.now());
  const local = { level: 'local', path: '/etc/opsbro/packs/a', place: '/etc/opsbro/packs/a:1:1' };
  const own = ['orders', 'memory'].map((name) => ({ ...local, kind: 'collectors', name }));
  const pushed = { level: 'global', path: '/var/lib/opsbro/packs/pushed/global/packs/ngnix' };
  const documents = {
    depot: { ...local, directories: [local], files: own, parameters: [] },
    linux: { ...local, directories: [local], files: [], parameters: [{ ...local, name: 'own' }] },
    ngnix: { ...pushed, directories: [pushed], files: [], parameters: [] },
  };
  for (const [key, json] of Object.entries(documents))
    await rig.server.database.query(
      `INSERT INTO "NodeDocument" VALUES ('n1', 'pack', $1, $2::jsonb, now(), '', 0)`,
      [key, JSON.stringify(json)],
    );
  // The node is offline, so its functions are unknown.
  await expectWarning(files, /unknown function twice/);
  await rig.clear();
  const { 'shop/checks/a.yaml': text = '' } = files as Texts;
  expect(
    await outcome(rig.folder({ ...files, 'shop/checks/a.yaml': text.replace('twice', 'abs') })),
  ).toBe('accepted');
  expect(await outcome(rig.folder({ 'ngnix/notes.md': '' }))).toMatch(/no pack ngnix/);

  expect(await outcome(rig.folder({ 'other/notes.md': '' }))).toMatch(/no pack other/);

  const twice = {
    name: 'twice',
    group: 'pack',
    summary: 'A',
    signature: 'twice(a)',
    returns: 'A',
    parameters: [],
    needsHost: false,
    examples: [],
  };
  const changes = Object.entries(files).map(([path, text]) => ({ path, text }));
  const { validateDraft } = await import('@/server/packs/validation/validate-draft');
  const { createDeploymentValidator } = await import('@/agent/runtime/validate-deployment');
  const ask = vi.fn(async () => [twice]);
  const deps = {
    database: rig.server.database,
    clock: { wallMs: Date.now },
    requests: { ask },
    validateDeployment: createDeploymentValidator(PACKS),
  };
  expect(await validateDraft(deps as never, { scope: 'global', base: 0, changes })).toMatchObject({
    faults: [],
    warnings: [],
  });
  ask.mockResolvedValue([]);
  expect(await validateDraft(deps as never, { scope: 'global', base: 0, changes })).toMatchObject({
    faults: [expect.stringContaining('unknown function twice')],
  });
  expect(ask).toHaveBeenCalledWith('n1', { ask: 'functions' });
});
