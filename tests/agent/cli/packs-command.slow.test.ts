import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { systemClock } from '@/common/node/system-clock';
import { NO_HOST_DEFINITIONS } from '@/common/packs/pack-validation';
import { ValidationThread } from '@/server/packs/validation/validation-thread';
import { AgentWithCli } from './agent-with-cli';
import { runHere } from './run-here';

const MEMORY_CHECK = '# Full?\nsummary: Memory of redis\nwarning_if: 1 > 2\n';

let built: AgentWithCli;
beforeAll(async () => {
  built = new AgentWithCli().build();
  write(join(built.packs, 'redis/pack.yaml'), 'name: redis\nversion: 1.2.0\nsummary: A store.\n');
  write(
    join(built.packs, 'redis/parameters.yaml'),
    [
      'port: { type: int, default: 6379, help: Where it listens., min: 1, max: 65535 }',
      'hosts: { type: strings, default: [localhost], help: Which. }',
      'password: { type: string, default: "", help: Of the server., secret: true }\n',
    ].join('\n'),
  );
  write(join(built.packs, 'redis/checks/memory.yaml'), MEMORY_CHECK);
  // Warm up, so that compilation does not count towards a test timeout.
  await packs('list');
});
afterAll(() => built.end());

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

const local = (path: string) => join(built.data, 'packs/local', path);
const packs = (...words: string[]) =>
  runHere(['packs', ...words, '--packs', built.packs, '--data', built.data], built.packs);
const get = async (...words: string[]) =>
  JSON.parse((await packs('parameters', 'get', ...words, '--json')).stdout);

test('a parameter is set at one level, and comments in the file survive', async () => {
  write(local('redis/parameters.yaml'), '# ours\nhosts: [a] # the first\n');
  const set = await packs('parameters', 'set', 'redis', 'port', '6380');
  expect(set).toMatchObject({ code: 0, stderr: '' });
  expect(set.stdout).toContain('within five seconds');
  expect(readFileSync(local('redis/parameters.yaml'), 'utf8')).toBe(
    '# ours\nhosts: [ a ] # the first\nport: 6380\n',
  );
  expect(await get('redis', 'port')).toMatchObject({
    value: 6380,
    level: 'local',
    place: `${local('redis/parameters.yaml')}:3:1`,
    hides: [{ level: 'core', value: 6379 }],
  });
  const weaker = await packs('parameters', 'set', 'redis', 'port', '1', '--level', 'zone');
  expect(weaker.stdout).toContain('overridden by level local');
  const { stdout } = await packs('show', 'redis');
  expect(stdout).toContain('port = 6380  local, overrides zone 1, core 6379');
});

test('a parameter is not set at a level below the one that defines it', async () => {
  write(local('shop/pack.yaml'), 'name: shop\nversion: 1.0.0\nsummary: Ours.\n');
  write(local('shop/parameters.yaml'), 'full: { type: int, default: 5, help: How many. }\n');
  const refused = await packs('parameters', 'set', 'shop', 'full', '6', '--level', 'global');
  expect(refused).toMatchObject({ code: 2, stdout: '' });
  expect(refused.stderr).toContain('full is defined at level local, which overrides global');
  expect(await packs('check')).toMatchObject({ code: 0 });
  rmSync(local('shop'), { recursive: true });
});

test.each([
  [['redis', 'port', '70000'], 'port: expected an integer from 1 to 65535, found "70000".'],
  [['redis', 'prot', '1'], 'has no parameter prot; did you mean port.'],
  [['rediss', 'port', '1'], 'Pack rediss not found; did you mean redis.'],
])('%j is rejected with a message', async (words, sentence) => {
  const { code, stderr } = await packs('parameters', 'set', ...words);
  expect(code).toBe(1);
  expect(stderr).toContain(sentence);
});

test('the npm start data folder resolves to its agent subdirectory', async () => {
  const parent = join(built.directory, 'started');
  mkdirSync(join(parent, 'agent/identity'), { recursive: true });
  const words = ['packs', 'parameters', 'set', 'redis', 'port', '6390', '--packs', built.packs];
  const { stdout } = await runHere([...words, '--data', parent], built.packs);
  expect(stdout).toContain(join(parent, 'agent/packs/local/redis/parameters.yaml'));
});

test('a command prefix lists only matching commands', async () => {
  const { code, stdout } = await built.run(['packs', 'parameters']);
  expect(code).toBe(0);
  expect(stdout).toContain('packs parameters set PACK');
  expect(stdout).not.toContain('packs list');
});

test('a secret is rejected on the command line and never shown', async () => {
  const refused = await packs('parameters', 'set', 'redis', 'password', 'hunter2');
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('is secret') });
  write(local('redis/parameters.yaml'), 'password: hunter2\n');
  for (const words of [
    ['show', 'redis'],
    ['show', 'redis', '--json'],
    ['parameters', 'get', 'redis'],
  ]) {
    const { code, stdout } = await packs(...words);
    expect(code).toBe(0);
    expect(stdout).toContain('password');
    expect(stdout).not.toContain('hunter2');
  }
});

test('a file is copied once to a higher level with comments; the default is commented parameters', async () => {
  const copy = await packs('overload', 'redis', 'checks/memory.yaml', '--level', 'zone');
  const path = join(built.data, 'packs/zone/redis/checks/memory.yaml');
  expect(copy).toMatchObject({ code: 0, stdout: `${path}\n` });
  expect(readFileSync(path, 'utf8')).toBe(MEMORY_CHECK);
  const again = await packs('overload', 'redis', 'checks/memory.yaml', '--level', 'zone');
  expect(again).toMatchObject({ code: 1, stderr: expect.stringContaining('already exists') });

  const { stdout } = await packs('overload', 'redis', '--level', 'global');
  expect(readFileSync(stdout.trim(), 'utf8')).toContain('# Where it listens.\n#port: ');
  expect((await packs('check')).code).toBe(0);
});

test('a pack is copied, promoted to a lower level and removed', async () => {
  const copy = await packs('copy', 'redis', 'cache');
  expect(copy).toMatchObject({ code: 0, stderr: '' });
  expect(readFileSync(local('cache/pack.yaml'), 'utf8')).toContain('name: cache\n');
  expect(await get('cache', 'port')).toMatchObject({ level: 'local' });
  write(local('redis/checks/ours.yaml'), 'summary: Ours\nwarning_if: 1 > 2\n');
  expect(await packs('promote', 'redis', '--to', 'zone')).toMatchObject({ code: 0, stderr: '' });
  const given = join(built.data, 'packs/zone/redis/checks/ours.yaml');
  expect(readFileSync(given, 'utf8')).toContain('Ours');
  const gone = await packs('delete', 'cache');
  expect(gone.stdout).toContain(`Removed ${local('cache/pack.yaml')}.`);
  expect((await packs('list', '--names')).stdout).toBe('redis\n');
  const twice = await packs('delete', 'cache');
  expect(twice).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Pack cache not found'),
  });
});

test('a modified file merges updates from the bundled one', async () => {
  const shipped = join(built.packs, 'redis/checks/clients.yaml');
  write(shipped, 'summary: Clients\nwarning_if: 1 > 2\ninterval: 30s\n');
  await packs('overload', 'redis', 'checks/clients.yaml');
  write(local('redis/checks/clients.yaml'), 'summary: Clients\nwarning_if: 1 > 9\ninterval: 30s\n');
  write(shipped, 'summary: Clients\nwarning_if: 1 > 2\ninterval: 30s\nattempts: 2\n');
  expect(await packs('update', 'redis')).toMatchObject({ code: 0, stderr: '' });
  expect(readFileSync(local('redis/checks/clients.yaml'), 'utf8')).toBe(
    'summary: Clients\nwarning_if: 1 > 9\ninterval: 30s\nattempts: 2\n',
  );
  expect((await packs('update', 'redis')).stdout).toContain('No changes.');
  rmSync(shipped);
  rmSync(local('redis/checks/clients.yaml'));
});

test('a recording is replayed, and the exit code gives the result', async () => {
  write(
    join(built.packs, 'redis/recordings/a.yaml'),
    'summary: A\nmoments:\n  - expect: { checks: { memory: critical } }\n',
  );
  const wrong = await packs('test', 'redis');
  expect(wrong).toMatchObject({ code: 1, stderr: '' });
  expect(wrong.stdout).toContain('a.yaml:3:25: memory: expected critical after 5 min, found ok.');
  expect(await packs('test', 'redis', '--accept')).toMatchObject({ code: 0 });
  expect(await packs('test')).toMatchObject({ code: 0 });
});

test('a link is not followed', async () => {
  mkdirSync(local('.'), { recursive: true });
  symlinkSync('/nowhere', local('test'));
  write(join(built.packs, 'test/pack.yaml'), 'name: test\nversion: 1.0.0\nsummary: x\n');
  const { code, stderr } = await packs('overload', 'test');
  expect(code).toBe(1);
  expect(stderr).toContain('is a link, which is not followed');
  expect((await packs('check')).stdout).toContain(local('test'));
  rmSync(local('test'));
});

test('errors include file, line and column, in human and machine output', async () => {
  write(local('redis/parameters.yaml'), '\nprot: 1\n');
  const { code, stdout } = await packs('check');
  expect(code).toBe(1);
  expect(stdout).toContain(
    `${local('redis/parameters.yaml')}:2:1: prot is not a parameter of the pack redis; did you mean port.`,
  );
  const { faults } = JSON.parse((await packs('check', '--json')).stdout);
  expect(faults).toHaveLength(1);
  expect((await packs('list')).stdout).toMatch(/redis +1\.2\.0 +local > zone > global > core/);
  expect((await packs('list', '--names')).stdout).toBe('redis\ntest\n');
});

test('commands that skip an invalid file warn about it, and its pack fails its tests', async () => {
  write(local('redis/parameters.yaml'), '\nprot: 1\n');
  const stderr = 'opsbro: The packs have 1 error. Run "opsbro packs check" for details.\n';
  for (const words of ['show redis', 'list --json', 'parameters get redis port --value'])
    expect(await packs(...words.split(' '))).toMatchObject({ code: 0, stderr });
  expect(await packs('test', 'redis')).toMatchObject({ code: 1, stderr });
  expect(await packs('test', 'test')).toMatchObject({ code: 0 });
});

test('SIGHUP reloads packs, keeps collector state and exposes parameters to expressions', async () => {
  built.collector('fine', `return { kind: 'data', data: { value: 1 } };`);
  const child = await built.start();
  await built.on('collectors', 'wait-ok', 'fine');
  const sinceMs = async () =>
    JSON.parse((await built.on('collectors', 'show', 'fine', '--json')).stdout).sinceMs;
  const before = await sinceMs();
  built.collector('second', `return { kind: 'data', data: { value: 2 } };`);
  child.kill('SIGHUP');
  // The command fails at once until the reload has added the collector.
  await expect
    .poll(() => built.on('collectors', 'wait-ok', 'second'), { timeout: 4_500 })
    .toMatchObject({ code: 0 });
  expect(before).toBeGreaterThan(0);
  expect(await sinceMs()).toBe(before);

  const port = (...words: string[]) =>
    built.on('evaluator', 'eval', '{{parameters.port}}', ...words);
  expect(await port('--pack', 'redis')).toMatchObject({ code: 0, stdout: '1\n' });
  expect((await port('--pack', 'rediss')).stderr).toContain('did you mean redis.');
});

test('a server validates packs in a thread of the built agent, and reports a missing build', async () => {
  const files = (value: string) => ({
    global: [
      {
        path: 'linux/checks/a.yaml',
        text: `summary: A\ncritical_if: "{{collector.memory.${value}}} > 1"\n`,
      },
    ],
    hosts: NO_HOST_DEFINITIONS,
    codeFiles: [],
  });
  const thread = new ValidationThread(systemClock, dirname(built.program));
  const results = await Promise.all(
    ['phys_usd', 'phys_used'].map((one) => thread.validate(files(one))),
  );
  await thread.stop();
  expect(results.map(({ faults }) => faults)).toEqual([
    [expect.stringMatching(/^linux\/checks\/a\.yaml:2:.*phys_usd/)],
    [],
  ]);
  const missing = new ValidationThread(systemClock, built.packs);
  await expect(missing.validate(files('phys_used'))).rejects.toThrow(
    /Failed to validate.*--skip-validation/,
  );
});
