import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { settings } from '@/agent/config/config';
import { PackStore } from '@/agent/packs/pack-store';
import { packValidators } from '@/agent/runtime/pack-validators';
import { createLanguage } from '@/common/expression/function-table';
import { createProgram } from '@/common/expression/program';
import { shown } from '../common/expression/evaluator';
import { apiToken } from '../support/api-token';
import { FakeClock } from '../support/fake-clock';
import { QuietLog } from '../support/quiet-log';
import { admin, startTestServer, type TestServer } from '../support/test-server';

const read = (path: string) => readFileSync(path, 'utf8');
const filesIn = (folder: string, ending: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith(ending),
  );

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());

function openPacks() {
  const places = [
    { level: 'core', path: `${process.cwd()}/packs` },
    { level: 'global', path: `${process.cwd()}/examples/packs` },
    { level: 'local', path: `${process.cwd()}/examples/host-packs` },
  ] as const;
  return new PackStore({
    clock: new FakeClock(),
    log: new QuietLog(),
    places,
    validators: packValidators,
  }).open();
}

test('the manual quotes the examples exactly', () => {
  const quotes = filesIn('docs', '.md').flatMap((page) => [
    ...read(`docs/${page}`).matchAll(/^(?:#|\/\/) (examples\/\S+)\n(.*?)^```/gms),
  ]);
  expect(quotes.length).toBeGreaterThan(10);
  for (const [, path = '', text] of quotes) expect(text, path).toBe(read(path));
});

test('an agent loads the packs and its settings', async () => {
  const packs = await openPacks();
  expect(packs.tree.faults).toEqual([]);
  expect(packs.handlers.map(({ handler }) => handler.name)).toContain('record');
  expect(settings.parse(parse(read('examples/agent.yaml'))).alerts?.routes).toHaveLength(2);
});

test('the server deploys the packs with their monitors', async () => {
  const api = server.as({ ...admin, grants: ['enforce'] });
  const changes = filesIn('examples/packs', '.yaml').map((path) => ({
    path,
    text: read(`examples/packs/${path}`),
  }));
  await api.packs.push({ scope: 'global', base: 0, reason: 'Examples', changes });
  await expect
    .poll(async () => (await api.monitors.list()).map(({ name }) => name).sort())
    .toEqual(['nightly-backup', 'orders-api', 'shop']);
});

test('the client script creates one channel and one route, however often it runs', async () => {
  const token = await apiToken(server, ['*:read', 'channels:write', 'routes:write']);
  const env = {
    ...process.env,
    OPSBRO_URL: server.url,
    OPSBRO_TOKEN: token,
    WEBHOOK_URL: `${server.url}/healthz`,
  };
  const run = () =>
    promisify(execFile)(process.execPath, ['--import=tsx', 'examples/routes.mjs'], { env });
  await server.as(admin).routes.save({ name: 'All alerts', matcher: {}, steps: [] });
  await run();
  await run();
  const channelIds = (await server.as(admin).channels.list()).map(({ id }) => id);
  expect(await server.as(admin).routes.list()).toMatchObject([
    { steps: [{ channelIds }], goesOn: true },
    { name: 'All alerts', steps: [] },
  ]);
});

test('the webhook receiver accepts only the right secret', async () => {
  const newSecret = () => `whsec_${randomBytes(32).toString('base64')}`;
  const env = { ...process.env, WEBHOOK_SECRET: newSecret(), PORT: '0' };
  const receiver = spawn(process.execPath, ['examples/webhook-receiver.mjs'], { env });
  onTestFinished(() => void receiver.kill());
  const lines = createInterface(receiver.stdout)[Symbol.asyncIterator]();
  const address = `http://127.0.0.1:${/\d+/.exec((await lines.next()).value)}/`;
  const send = (secret: string) =>
    server
      .as(admin)
      .channels.test({ name: 'signed', kind: 'webhook', values: { address, secret }, terms: {} });
  expect(await send(newSecret())).toMatchObject({ isDelivered: false });
  expect(await send(env.WEBHOOK_SECRET)).toMatchObject({ isDelivered: true });
  expect((await lines.next()).value).toMatch(/^alert\.test \S/);
});

test('the operators give the documented results, and the recipes compile', async () => {
  const [, operators = '', recipes = ''] = read('docs/reference/expressions.md').split('\n## ');
  const examples = [...operators.matchAll(/\| `([^`]+)` \| `([^`]+)` \|$/gm)];
  const expressions = recipes.match(/(?<=\| `).+(?=` \|$)/gm) ?? [];
  expect(Math.min(examples.length, expressions.length)).toBeGreaterThanOrEqual(10);
  for (const [, text = '', result] of examples) expect(shown(text), text).toBe(result);
  const language = createLanguage((await openPacks()).functions.map((each) => each.function));
  for (const text of expressions) expect(() => createProgram(text, language), text).not.toThrow();
});
