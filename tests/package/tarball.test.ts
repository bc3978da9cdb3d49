// Covers: scripts/package, scripts/lib, scripts/prepare.mjs, package.json, package-lock.json
// Covers: agent/v8-flags.json, server/v8-flags.json
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, inject, test } from 'vitest';
import { installedServer } from './support/built-packages';
import { exec } from './support/commands';
import { ADMIN, liveNodes, testFirstRun, testRestore } from './support/first-run';

const MODULES = 'lib/node_modules';
const LICENCES = 'opsbro/dist/package/dist/server/LICENSES.txt';

const source = inject('tarball');
const copyOf = () => installedServer(inject('packages'), source);
/** Releases bundle Node.js 24. The system installation runs this tarball on the tests' own version. */
const node = process.env.OPSBRO_TEST_NODE_24;
const installed = testFirstRun({ source, isGlobal: true, copyOf, ...(node ? { node } : {}) });

test.runIf(node)('it runs on Node.js 24', async () => {
  expect(await installed().run('node', ['--version'])).toMatch(/^v24\./);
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
