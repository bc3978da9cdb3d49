// Covers: examples/client, server/api/client, scripts/build-client.mjs

import { execFile } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { version } from '@/package.json';
import { packClient } from '@/scripts/package/client-tarball.mjs';
import { apiToken } from '../../../support/api-token';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';
import { addNodes } from '../../fleet/nodes/fleet';

const run = promisify(execFile);
const WEB = 'w'.repeat(26);

let directory: string;
let tarball: string;
let project: string;
let server: TestServer;

async function install(name: string, specifier: string): Promise<string> {
  const cwd = join(directory, name);
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{"type":"module"}');
  const cache = `--cache=${join(directory, 'cache')}`;
  await run('npm', ['install', '--offline', '--no-audit', cache, specifier], { cwd });
  return cwd;
}

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-test-client-'));
  tarball = join(directory, `opsbro-client-${version}.tgz`);
  await packClient(directory);
  project = await install('project', tarball);
  cpSync(join(project, 'node_modules/opsbro-client/examples'), project, { recursive: true });
  server = await startTestServer();
  await addNodes(server, [{ id: WEB, name: 'web-1', ageMs: 0 }], Date.now());
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

/** Runs an example in the project, with a token that has only these scopes. */
async function example(name: string, ...scopes: string[]) {
  const env = { OPSBRO_URL: server.url, OPSBRO_TOKEN: await apiToken(server, scopes) };
  return (words: string[] = [], more: object = {}) =>
    run(process.execPath, [`${name}.mjs`, ...words], {
      cwd: project,
      env: { ...process.env, ...env, ...more },
    });
}

const failure = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) });
const report = (collectorsFailing = 0) =>
  server.database.prisma.node.update({
    where: { id: WEB },
    data: { lastReportAt: new Date(), collectorsFailing },
  });

test('the package is under 1 MiB, has its licences and needs no other', () => {
  const modules = join(project, 'node_modules');
  expect(readdirSync(modules)).toEqual(['.package-lock.json', 'opsbro-client']);
  const files = readdirSync(modules, { recursive: true, encoding: 'utf8' });
  expect(files).toContain('opsbro-client/LICENSE');
  expect(files).toContain('opsbro-client/LICENSES.txt');
  const sizeBytes = files.reduce((sum, file) => sum + statSync(join(modules, file)).size, 0);
  expect(sizeBytes).toBeLessThan(1_048_576);
});

test('the examples and a TypeScript consumer pass a strict type check', async () => {
  writeFileSync(
    join(project, 'consumer.ts'),
    `import { createClient, type NodeRow } from 'opsbro-client';
    const client = createClient({ url: '', token: '' });
    export const node: NodeRow = await client.nodes.find.query({ nodeId: 'web-1' });
    // @ts-expect-error a node is named by text
    await client.nodes.find.query({ nodeId: 1 });`,
  );
  const compilerOptions = {
    ...{ strict: true, checkJs: true, noEmit: true, module: 'nodenext', lib: ['es2022'] },
    ...{ typeRoots: [resolve('node_modules/@types')], types: ['node'] },
  };
  const files = ['consumer.ts', ...readdirSync('examples/client')];
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
  const compiled = run(process.execPath, ['node_modules/typescript/bin/tsc', '-p', project]);
  await expect(compiled).resolves.toMatchObject({ stdout: '' });
});

test('under the alias opsbro, it runs scripts that import opsbro/client', async () => {
  const cwd = await install('alias', `opsbro@file:${tarball}`);
  cpSync('tests/server/api/client/example.ts', join(cwd, 'script.mjs'));
  const script = await example('../alias/script', 'nodes:read');
  expect((await script()).stdout).toBe('web-1 null\n');
});

test('unhealthy-nodes fails for an unhealthy node beyond the first page', async () => {
  const script = await example('unhealthy-nodes', 'nodes:read');
  const others = Array.from({ length: 200 }, (_, at) => ({ id: `app-${at}`, ageMs: 0 }));
  await addNodes(server, others, Date.now());
  await report();
  expect((await script()).stdout).toBe('');
  await report(1);
  await expect(script()).rejects.toMatchObject({ code: 1, stdout: 'web-1: collector-failing\n' });
  await server.database.prisma.node.deleteMany({ where: { id: { not: WEB } } });
});

test('silence-and-wait needs a new healthy report, and always ends its silence', async () => {
  const script = await example('silence-and-wait', 'nodes:read', 'silences:write');
  const briefly = () => script(['web-1', 'true'], { WAIT_SECONDS: '1' });
  await expect(script(['web-9', 'true'])).rejects.toMatchObject(failure('web-9 not found'));
  await expect(script(['web-1', 'false'])).rejects.toMatchObject(failure('false failed with 1'));
  await report();
  await expect(briefly()).rejects.toMatchObject(failure('No new healthy report from web-1'));

  let failing = 1;
  const reporting = setInterval(async () => await report(failing), 200);
  onTestFinished(() => clearInterval(reporting));
  await expect(briefly()).rejects.toMatchObject(failure('Status: collector-failing'));
  failing = 0;
  expect((await script(['web-1', 'echo', 'done'])).stdout).toBe('done\nweb-1 is healthy.\n');
  expect(await server.as(admin).silences.list({ all: true })).toMatchObject(
    Array(4).fill({ state: 'over', matcher: { nodeIds: [WEB] } }),
  );
});

test('save-monitors creates a revision only for a change', async () => {
  const script = await example('save-monitors', 'monitors:write');
  const revisions = () => server.database.prisma.packRevision.count();
  await script([`shop=${server.url}/healthz`]);
  await script([`shop=${server.url}/healthz`]);
  expect(await revisions()).toBe(1);
  await script([`shop=${server.url}/readyz?a=b`]);
  expect(await revisions()).toBe(2);
  await expect.poll(() => server.as(admin).monitors.list()).toMatchObject([{ name: 'shop' }]);
});

test('query-metric prints values, and fails without data', async () => {
  const script = await example('query-metric', 'metrics:read');
  await server.as(admin).metrics.write({
    series: [{ labels: { __name__: 'loadaverage_load1' }, samples: [[Date.now() - 1_000, 1.5]] }],
  });
  expect((await script()).stdout).toBe('{"node":"Ada"} 1.50\n');
  expect((await script(['vector(0) / 0'])).stdout).toBe('{} no value\n');
  await expect(script(['nothing'])).rejects.toMatchObject(failure('No data for nothing.'));
});

test('watch-alerts prints new alerts, and exits with 0 on SIGINT', async () => {
  const running = (await example('watch-alerts', 'alerts:read'))();
  onTestFinished(() => void running.child.kill());
  let output = '';
  running.child.stdout?.on('data', (text) => {
    output += text;
  });
  let count = 0;
  const fire = async (): Promise<string> => {
    count += 1;
    const labels = { alertname: `QueueFull${count}`, severity: 'critical' };
    await server.as(admin).alertmanager.receive({
      alerts: [
        {
          status: 'firing',
          labels,
          startsAt: new Date().toISOString(),
          fingerprint: `a${count}`,
        },
      ],
    });
    return output;
  };
  await expect
    .poll(fire, { interval: 500, timeout: 20_000 })
    .toMatch(/^#\d+ critical: .*QueueFull/m);
  running.child.kill('SIGINT');
  await expect(running).resolves.toMatchObject({ stderr: '' });
  // The server's subscription ends after its pause between two batches.
  await setTimeout(1_000);
});
