import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { packLocations } from '@/agent/packs/pack-locations';
import { packDescriptorOf } from '@/agent/reporting/pack-descriptor';
import { runHere } from '../../agent/cli/run-here';
import {
  type ConsoleRig,
  startConsoleRig,
  type Texts,
  writeTexts,
} from '../../support/console-rig';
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
beforeEach(async () => {
  await rig.server.database.query('DELETE FROM "Node"');
  await rig.clear();
});

/** Enrols an offline node in the group web that has these files in its pack directories. */
async function enrol(files: Texts = {}): Promise<void> {
  const { database } = rig.server;
  const dataDirectory = rig.folder();
  writeTexts(join(dataDirectory, 'packs'), files);
  const packsDirectory = rig.folder(pack('linux', {}));
  const places = packLocations({ dataDirectory, packsDirectory });
  const { packs } = loadPackTree({ places, memory: new LastGoodCache(), validators: {} });
  await addNodes(rig.server, [{ id: 'n1', groups: ['web'] }], Date.now());
  for (const each of packs)
    await database.query(
      `INSERT INTO "NodeDocument" VALUES ('n1', 'pack', $1, $2::jsonb, now(), '', 0)`,
      [each.name, JSON.stringify(packDescriptorOf(each))],
    );
  await database.query(
    `INSERT INTO "NodeCollector" ("nodeId", collector, status, state, "statusAt")
     VALUES ('n1', 'memory', '{}', 'ok', now()), ('n1', 'zfs', '{}', 'not-eligible', now())`,
  );
}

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
    await enrol();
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

describe('an override of what a host adds to a known pack', () => {
  const SET = { 'linux/parameters.yaml': 'own: 5%\nmemory_warning: 80' };
  const DISABLE = { 'linux/checks/own.yaml': 'enabled: false' };
  const OVERRIDES: [Texts, RegExp][] = [
    [SET, /own is not a parameter/],
    [DISABLE, /cannot enable or disable own/],
    [{ 'linux/detectors/site.yaml': 'enabled: true' }, /cannot enable or disable site/],
  ];
  const DEFINITION = 'own: { type: int, unit: percent, default: 1, help: A. }';
  const addedAt = (level: string): Texts => ({
    [`${level}/linux/parameters.yaml`]: DEFINITION,
    [`${level}/linux/checks/own.yaml`]: check('True'),
    [`${level}/linux/detectors/site.yaml`]: 'summary: A\nif: "True"\ngroups: [a]',
  });

  test.each(OVERRIDES)('warns before hosts enrol: %j', expectWarning);

  test.each(OVERRIDES)('warns once the host has reported it: %j', async (files, warning) => {
    await enrol(addedAt('global'));
    await expectWarning(files, warning);
  });

  test('warns while the host reports a deployed version', async () => {
    await enrol({ ...addedAt('global'), ...addedAt('pushed/global/packs') });
    for (const [files, warning] of OVERRIDES) await expectWarning(files, warning);
  });

  test('warns for a group, whose value applies to a definition at any level', async () => {
    await enrol({
      'pushed/global/packs/shop/pack.yaml': pack('shop', {})['shop/pack.yaml'] ?? '',
      'local/shop/parameters.yaml': DEFINITION,
    });
    const files = pack('shop', { 'parameter-overrides.yaml': 'groups: { web: { own: 5 } }' });
    await expectWarning(files, /shop defines no parameters/);
  });

  test.each(['zone', 'local', 'pushed/global/packs'])(
    'is refused if the definition is only in %s',
    async (level) => {
      await enrol(addedAt(level));
      for (const [files, error] of OVERRIDES)
        expect(await outcome(rig.folder(files))).toMatch(error);
    },
  );

  test('is accepted for the zone of a definition at that level', async () => {
    await enrol(addedAt('zone'));
    expect(await outcome(rig.folder({ ...SET, ...DISABLE }), '--scope', 'zone:default')).toBe(
      'accepted',
    );
  });

  test.each([
    ['linux/parameters.yaml', 'own: many'],
    ['linux/parameters.yaml', 'own: 5\nother: 5'],
    ['linux/parameters.yaml', 'own: 5\nmemory_warning: many'],
    ['redis/parameters.yaml', 'own: 5'],
    ['linux/checks/site.yaml', 'enabled: false'],
  ])('is refused if the host would reject %s with %j', async (path, text) => {
    await enrol(addedAt('global'));
    expect(await outcome(rig.folder({ [path]: text }))).toContain(path);
  });

  test.each(['own: 5\nmemory_warning: many', 'own:', 'own: [[1]]'])(
    'is refused before hosts enrol if none could accept %j',
    async (text) => {
      expect(await outcome(rig.folder({ 'linux/parameters.yaml': text }))).toMatch(/^linux/);
    },
  );
});

describe('a field that only a replacement of a built-in collector has', () => {
  const reading = (path: string, more = ''): Texts =>
    withCheck('shop', check(`{{collector.${path}}} > 1`, more));

  test.each([
    reading('memory.phys_own'),
    reading('memory.phys_used.own'),
    pack('shop', {
      'detectors/a.yaml': 'summary: A\nif: "{{collector.memory.phys_own}} > 1"\ngroups: [a]',
    }),
  ])('warns before hosts enrol: %j', (files) => expectWarning(files, /has no field/));

  test.each([
    ['zfs.own', ''],
    ['proxmox.own', ''],
    ['memory.phys_own', 'if_group: db'],
    ['memory.phys_own', `if: "is_in_group('db')"`],
  ])('warns if no node is known to read it: %s %s', async (path, more) => {
    await enrol();
    await expectWarning(reading(path, more), /has no field/);
  });

  test.each(['', 'if_group: web'])('is refused if a node would read it: %j', async (more) => {
    await enrol();
    expect(await outcome(rig.folder(reading('memory.phys_own', more)))).toMatch(/has no field/);
  });
});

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
  'examples/website',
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
  await enrol();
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
  await enrol();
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

test('packs check and a push both warn of a script that runs without a drain', async () => {
  const folder = rig.folder(
    pack('listed', {
      'generators/a.yaml': 'summary: A\npath: /etc/a\ntemplate: a.tpl\ncommand: /opt/restart\n',
      'generators/templates/a.tpl': '{{ nodes | length }}',
    }),
  );
  for (const result of [await checkFolder(folder), await push(folder)])
    expect(JSON.stringify(result).match(/without a drain/g)).toHaveLength(1);
});
