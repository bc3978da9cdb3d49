// Runs the real set-up and npm in a miniature checkout, whose builds only record that they ran.
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { tarOf } from '../../scripts/lib/tar.mjs';
import { bareEnvironment, isRunning, PROJECT, until } from './launched';

/** While the file `hold` exists, the dashboard build writes its process ID to `held` and hangs. */
const build = (name: string, output = '') => `import fs from 'node:fs';
fs.appendFileSync('built', '${name}\\n');
${output}
if ('${name}' === 'dashboard' && fs.existsSync('hold')) {
  fs.writeFileSync('held', String(process.pid));
  setInterval(() => {}, 1000);
}`;
const NEXT = build(
  'dashboard',
  `fs.rmSync('.next', { recursive: true, force: true });
fs.mkdirSync('.next/static/chunks', { recursive: true });
fs.writeFileSync('.next/static/chunks/page.js', 'page');`,
);
const AGENT = `fs.mkdirSync('dist/agent', { recursive: true });
fs.writeFileSync('dist/agent/manifest.json', '{"executables":[{}]}');`;

/** One package of each group. */
const PACKAGES = ['next', 'pg', 'vitest'].map((name) => {
  const files = {
    'package.json': JSON.stringify({ name, version: '1.0.0', type: 'module' }),
    'dist/bin/next': NEXT,
  };
  const entries = Object.entries(files).map(([path, text]) => ({
    path: `package/${path}`,
    content: Buffer.from(text),
    mode: 0o644,
  }));
  const tarball = gzipSync(tarOf(entries));
  const integrity = `sha512-${createHash('sha512').update(tarball).digest('base64')}`;
  return { name, tarball, integrity };
});

let root = '';
let registryUrl = '';
let requests: string[] = [];
let tarballPath: (name: string) => string;

const registry = createServer(({ url = '' }, response) => {
  requests.push(url);
  for (const { name, tarball, integrity } of PACKAGES) {
    if (url === tarballPath(name)) return void response.end(tarball);
    const dist = { tarball: registryUrl + tarballPath(name), integrity };
    const versions = { '1.0.0': { name, version: '1.0.0', dist } };
    if (url === `/${name}`) return void response.end(JSON.stringify({ name, versions }));
  }
  response.writeHead(404).end('{}');
});

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

beforeEach(async () => {
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  registryUrl = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
  requests = [];
  tarballPath = (name) => `/${name}/-/${name}-1.0.0.tgz`;
  root = mkdtempSync(join(tmpdir(), 'opsbro-set-up-'));
  const scripts = ['lib', 'start.mjs', 'compress-pages.mjs'].map((name) => `scripts/${name}`);
  for (const path of [...scripts, 'common/node/install-layout.mjs']) {
    cpSync(join(PROJECT, path), join(root, path), { recursive: true });
  }
  write('agent/main.ts', '');
  write('scripts/prisma-generate.mjs', build('database client'));
  write('scripts/build-agent.mjs', build('agent', AGENT));
  for (const name of ['server', 'client']) write(`scripts/build-${name}.mjs`, build(name));
  write('.npmrc', `registry=${registryUrl}\nupdate-notifier=false\n`);
  const devDependencies = Object.fromEntries(PACKAGES.map(({ name }) => [name, '1.0.0']));
  const locked = PACKAGES.map(({ name, integrity }) => [
    `node_modules/${name}`,
    { version: '1.0.0', integrity, dev: true },
  ]);
  const packages = { '': { devDependencies }, ...Object.fromEntries(locked) };
  write('package.json', JSON.stringify({ version: '1.0.0', devDependencies }));
  write('package-lock.json', JSON.stringify({ lockfileVersion: 3, packages }));
});

afterEach(async () => {
  await once(registry.close(), 'close');
  rmSync(root, { recursive: true });
});

function node(...words: string[]) {
  const env = { ...bareEnvironment(), HOME: root };
  return spawn(process.execPath, words, { cwd: root, env, stdio: ['ignore', 'ignore', 'inherit'] });
}

/** Calls an export of set-up.mjs, and returns the builds that it ran. */
async function call(name: string): Promise<string[]> {
  write('built', '');
  const child = node('-e', `import('./scripts/lib/set-up.mjs').then((all) => all.${name}())`);
  expect(await once(child, 'exit')).toEqual([0, null]);
  return readFileSync(join(root, 'built'), 'utf8').split('\n').filter(Boolean);
}

const installed = () =>
  readdirSync(join(root, 'node_modules')).filter((name) => !name.startsWith('.'));
const isCompressed = () => existsSync(join(root, '.next/static/chunks/page.js.br'));

test('a first start builds the programs and the client, and a full build adds only the rest', async () => {
  const first = await call('setUpForStart');
  expect(first.toSorted()).toEqual(['agent', 'client', 'dashboard', 'database client', 'server']);
  expect(first.indexOf('database client')).toBeLessThan(first.indexOf('server'));
  expect(installed()).toEqual(['next', 'pg']);
  expect(requests.splice(0).sort()).toEqual(['next', 'pg'].map(tarballPath));
  expect(isCompressed()).toBe(false);
  expect(await call('setUpForStart')).toEqual([]);

  write('node_modules/pg/kept', '');
  expect(await call('setUp')).toEqual([]);
  expect(installed()).toEqual(['next', 'pg', 'vitest']);
  expect(requests).toEqual([tarballPath('vitest')]);
  expect(isCompressed()).toBe(true);

  expect(await call('setUpForStart')).toEqual([]);
  expect(readdirSync(join(root, 'node_modules/pg'))).toContain('kept');
});

test('a start replaces packages of unknown origin, and keeps the test tools installed', async () => {
  for (const name of ['vitest', 'stray']) write(`node_modules/${name}/index.js`, '');
  await call('setUpForStart');
  expect(installed()).toEqual(['next', 'pg', 'vitest']);
  expect(readdirSync(join(root, 'node_modules/vitest'))).toEqual(['dist', 'package.json']);
});

test('packages are installed from a registry with its own file addresses', async () => {
  tarballPath = (name) => `/download/${name}`;
  await call('setUpForStart');
  expect(installed()).toEqual(['next', 'pg', 'vitest']);
});

test('a terminated first start stops its builds, and the next start repeats them', async () => {
  write('hold', '');
  write('held', '');
  const held = () => Number(readFileSync(join(root, 'held'), 'utf8'));
  const launcher = node('scripts/start.mjs');
  const exited = once(launcher, 'exit');
  try {
    await until('the dashboard is being built', () => held() > 0);
  } finally {
    launcher.kill('SIGTERM');
    await exited;
  }
  await until('the build has ended', () => !isRunning(held()));

  rmSync(join(root, 'hold'));
  expect(await call('setUpForStart')).toContain('dashboard');
  expect(await call('setUpForStart')).toEqual([]);
});
