// Covers: scripts/package, scripts/lib, scripts/prepare.mjs, package.json, package-lock.json
// Covers: agent/v8-flags.json, server/v8-flags.json
import { readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, inject, onTestFinished, test } from 'vitest';
import { installedServer } from './support/built-packages';
import { exec, temporaryDirectory } from './support/commands';
import { ADMIN, liveNodes, testFirstRun, testRestore } from './support/first-run';

const MODULES = 'lib/node_modules';
const LICENCES = 'opsbro/dist/package/dist/server/LICENSES.txt';

const source = inject('tarball');
const copyOf = () => installedServer(inject('packages'), source);
const installed = testFirstRun({ source, isGlobal: true, copyOf });

// A signed upgrade keeps the Node.js that an earlier release was installed on.
const node20 = process.env.OPSBRO_TEST_NODE_20 ?? '';
const program = () =>
  join(installed().prefix, MODULES, 'opsbro/dist/package/dist/agent/opsbro.mjs');

test.runIf(node20)('on Node.js 20, the agent collects and checks', async () => {
  const data = temporaryDirectory();
  const run = (...words: string[]) => exec(node20, [program(), ...words, '--data', data]);
  onTestFinished(async () => {
    await run('agent', 'stop');
    rmSync(data, { recursive: true });
  });
  await run('agent', 'start', '--daemon', '--gossip-enabled', 'false');
  const state = async (of: string) => JSON.parse(await run(of, 'state', '--json'));
  const cpu = { id: 'linux.cpu', output: expect.stringMatching(/^CPU usage is \d/) };
  await expect
    .poll(() => state('monitoring'), { timeout: 180_000, interval: 3_000 })
    .toContainEqual(expect.objectContaining(cpu));
  const collectors = await state('collectors');
  expect(collectors).toContainEqual(expect.objectContaining({ collector: 'memory', state: 'ok' }));
  expect(JSON.stringify(collectors)).not.toMatch(
    /is not a (?:function|constructor)|is not defined/,
  );
});

test.runIf(node20)('on Node.js 20, the server names the version that it needs', async () => {
  const starting = exec(node20, [program(), 'start', '--port', '0', '--data', installed().home]);
  await expect(starting).rejects.toThrow('OpsBro requires Node.js 26.0 or newer, but found 20.');
});

test.each(['agent info', 'server status'])('"opsbro %s" prints no warning', async (words) => {
  expect(await installed().run('sh', ['-c', `opsbro ${words} 2>&1 >/dev/null`])).toBe('');
});

test('the package has no tests, sources or compilers, and installs no other package', async () => {
  const modules = join(installed().prefix, MODULES);
  expect(readdirSync(modules).filter((name) => !name.startsWith('.'))).toEqual(['opsbro']);
  expect(readdirSync(join(modules, 'opsbro'))).not.toContain('node_modules');
  const unwanted =
    /(^|\/)tests\/|(?<!\.d)\.tsx?$|node_modules\/(typescript|esbuild|prisma|vitest|@next\/swc[^/]*)\//;
  const files = readdirSync(modules, { recursive: true, encoding: 'utf8' });
  expect(files).toContain('opsbro/dist/package/examples/balanced/site/pack.yaml');
  expect(readFileSync(join(modules, LICENCES), 'utf8')).toMatch(/^better-auth .*Permission is/ms);
  expect(files.filter((file) => unwanted.test(file))).toEqual([]);
  expect(Number.parseInt(await exec('du', ['-sm', modules]), 10)).toBeLessThan(330);
});

test('a typed script uses opsbro/client with a token from the console', async () => {
  const installation = installed();
  const { home, prefix, url } = installation;
  const tokens = (...args: string[]) => installation.opsbro('server', 'tokens', ...args);
  const { id, token } = JSON.parse(
    await tokens('create', 'ci', '--user', ADMIN.email, '--scope', 'nodes:read', '--json'),
  );
  symlinkSync(join(prefix, MODULES), join(home, 'node_modules'));
  writeFileSync(
    join(home, 'script.mts'),
    `import { createClient } from 'opsbro/client';
const { rows } = await createClient(${JSON.stringify({ url, token })}).nodes.list.query({});
// @ts-expect-error: a name is a string
const name: number = rows[0].name;
console.log(name);`,
  );
  const tsc = resolve('node_modules/.bin/tsc');
  await exec(tsc, ['--strict', '--module', 'nodenext', '--target', 'esnext', 'script.mts'], {
    cwd: home,
  });
  expect(await installation.run('node', ['script.mjs'])).toBe(hostname());

  await tokens('revoke', id);
  expect(await tokens('list')).toMatch(/ci +Admin +nodes:read .* revoked/);
  await expect(installation.run('node', ['script.mjs'])).rejects.toThrow('UNAUTHORIZED');
});

test.each([
  ['server users create-admin second@example.org', 'already has an account'],
  ['server users create-admin second@example.org --password-file none', 'Cannot read none'],
  ['server tokens create ci --user none@example.org --scope nodes:read', 'users list'],
  ['server tokens create ci --user admin@example.org --scope nodes:read --days 0', '1 to 365'],
  ['server service-install', 'sudo opsbro server service-install'],
  ['start --port http', 'Usage: opsbro start'],
])('opsbro %s fails with an explanation', async (command, message) => {
  await expect(installed().opsbro(...command.split(' '))).rejects.toMatchObject({
    stderr: expect.stringContaining(message),
  });
});

const call = async (procedure: string, input: object) =>
  JSON.parse(await installed().opsbro('server', 'call', procedure, JSON.stringify(input)));

test('a pack can be deployed', async () => {
  const changes = [{ path: 'own/pack.yaml', text: 'name: own\nversion: 1.0.0\nsummary: Ours.\n' }];
  const push = { scope: 'global', base: 0, reason: 'Add a pack', changes };
  expect(await call('packs.push', push)).toMatchObject({ revision: 1 });
});

testRestore(installed, '--demo', '2');

test('--demo starts additional agents', async () => {
  await expect.poll(() => liveNodes(installed())).toHaveLength(3);
});

test("--demo deploys no shop beside the server's own packs, and can still fail a check", async () => {
  expect(await call('packs.files', { scope: 'global' })).toMatchObject({ revision: 1 });
  await installed().opsbro('server', 'call', 'demo.trigger', '{"cause":"check"}');
  const failing = async () => (await call('alerts.list', {})).rows.map(({ check }) => check);
  await expect.poll(failing, { interval: 3_000, timeout: 60_000 }).toContain('demo.orders');
});
