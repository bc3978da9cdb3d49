import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { text as textOf } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { importText } from '@/common/monitoring/import-file';
import { kumaDatabase, notification } from '../support/kuma-database';
import { PUSHOVER_TOKEN, PUSHOVER_USER, startPushover } from '../support/pushover';
import { admin, startTestServer, type TestServer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 60_000, interval: 200 };
const TEST_MS = 180_000;
const UUID = '5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278';

let server: TestServer;
let fleet: SmallFleet;
let phone: Awaited<ReturnType<typeof startPushover>>;
let text: string;
let preview: object;
let asOperator: object;
const site = createServer(({ url, headers }, response) => {
  const isAllowed = headers.authorization === `Basic ${btoa('ops:hush')}`;
  response.writeHead(url === '/admin' && !isAllowed ? 401 : 200).end('{\n  "status": "ok"\n}');
});
const api = () => server.as(admin);
const statusOf = (name: string) =>
  expect.poll(async () => (await api().monitors.get({ name })).status, WAIT);
const configuration = async () => ({
  revision: (await api().monitors.setPaused({ names: ['old'], paused: true })).revision,
  channels: (await api().channels.list()).map(({ id, name }) => ({ id, name })),
  routes: (await api().routes.list()).map(({ matching: _, ...route }) => route),
});

/** As a job does, with the host name of the former tool. */
async function job(path: string, method = 'GET'): Promise<string> {
  const headers = { host: 'status.example', origin: 'null' };
  const [response] = await once(request(server.url + path, { method, headers }).end(), 'response');
  return `${await textOf(response)} ${response.statusCode}`;
}

beforeAll(async () => {
  await once(site.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${site.address().port}`;
  [server, phone] = await Promise.all([startTestServer(), startPushover()]);
  fleet = new SmallFleet(server);
  await fleet.add('web-1');
  // Without a live node, monitors of loopback addresses are imported paused.
  await vi.waitUntil(async () => (await api().nodes.list({ state: 'live' })).rows.length, WAIT);
  const login = { auth_method: 'basic', basic_auth_user: 'ops', basic_auth_pass: 'hush' };
  const pushover = {
    type: 'apprise',
    appriseURL: `pover://${PUSHOVER_USER}@${PUSHOVER_TOKEN}?server=http://127.0.0.1:${phone.port}`,
  };
  const database = await kumaDatabase(1, {
    monitor: [
      { name: 'Backup', type: 'push', push_token: 'Ab3dEf7hIj', interval: 86_400 },
      { name: 'Admin', type: 'http', url: `${url}/admin`, ...login },
      { name: 'Anonymous', type: 'http', url: `${url}/admin` },
      { name: 'API', type: 'keyword', url, keyword: '"status":"ok"' },
      { name: 'Old', type: 'http', url, active: 0 },
      { name: 'Queue', type: 'mqtt' },
    ],
    notification: [
      notification('Phone', pushover),
      notification('Signal', { type: 'signal' }),
      notification('Unused', { type: 'webhook', webhookURL: `${url}/unused` }),
    ],
    monitor_notification: [1, 2].map((id) => ({ monitor_id: id, notification_id: id })),
  });
  text = await importText(database, 'kuma.db');
  const values = { address: `${url}/ops` };
  await api().channels.save({ name: 'ops', kind: 'webhook', values, terms: {} });
  const result = await api().monitors.import({ text, dryRun: true });
  preview = { ...result, stored: [await api().monitors.list(), await api().routes.list()] };
  asOperator = await server.as({ ...admin, role: 'operator' }).monitors.import({ text });
  await api().monitors.import({ text });
  const checks = [{ name: 'Backup', timeout: 3_600, grace: 60, uuid: UUID }];
  await api().monitors.import({ text: JSON.stringify({ checks }) });
}, TEST_MS);

afterAll(async () => {
  site.close();
  for (const part of [fleet, server, phone]) await part?.[Symbol.asyncDispose]();
});

test('the preview changes nothing, and names what is left out', () => {
  expect(preview).toMatchObject({
    stored: [[], []],
    lines: [
      { outcome: 'add' },
      { notes: expect.arrayContaining([expect.stringMatching(/None of its notifications/)]) },
      {},
      {},
      {},
      { title: 'Queue', outcome: 'unsupported' },
    ],
    channels: [{ outcome: 'add', routed: 1 }, { outcome: 'unsupported' }, { routed: 0 }],
  });
  expect(JSON.stringify(preview)).not.toMatch(/hush|Ab3dEf7hIj|t{30}/);
});

test('only an admin adds the channels', () => {
  const refused = { outcome: 'unsupported', error: expect.stringMatching(/role admin/) };
  expect(asOperator).toMatchObject({ channels: [refused, refused, refused] });
});

test('each channel gets its monitors, and an existing one still gets everything', async () => {
  const { channels, routes } = await configuration();
  const idOf = (wanted: string) => channels.find(({ name }) => name === wanted).id;
  expect(routes.map(({ matcher, steps, goesOn }) => [matcher.checks, steps, goesOn])).toEqual([
    [['monitors.backup'], [{ afterMs: 0, channelIds: [idOf('Phone')] }], true],
    [[], [{ afterMs: 0, channelIds: [idOf('ops')] }], true],
  ]);
});

test('importing again changes nothing', async () => {
  const before = await configuration();
  const { lines } = await api().monitors.import({ text });
  expect(lines.filter(({ outcome }) => outcome === 'exists')).toHaveLength(5);
  expect(await configuration()).toEqual(before);
});

test(
  'the monitors reach their states',
  async () => {
    const { definition } = await api().monitors.get({ name: 'admin' });
    expect(definition).toMatchObject({ nodes: ['web-1'], paused: false });
    await statusOf('admin').toMatchObject({ state: 'ok' });
    await statusOf('api').toMatchObject({ state: 'ok' });
    await statusOf('anonymous').toMatchObject({ state: 'critical' });
    await statusOf('old').toMatchObject({ output: 'paused' });
  },
  TEST_MS,
);

test(
  'an unchanged Kuma job reports a failure that rings the phone',
  async () => {
    expect(await job('/api/push/Ab3dEf7hIj?status=up&msg=OK&ping=')).toBe('{"ok":true} 200');
    await statusOf('backup').toMatchObject({ state: 'ok' });
    expect(await job('/api/push/Ab3dEf7hIj?status=down&msg=disk+full')).toBe('{"ok":true} 200');
    await expect
      .poll(phone.ringing, WAIT)
      .toMatchObject([{ title: expect.stringMatching(/Backup.*disk full/) }]);
    expect(await job('/api/push/Ab3dEf7hIX')).toMatch(/^\{"ok":false,"msg":".*"\} 404$/);
  },
  TEST_MS,
);

test(
  'a Healthchecks URL keeps its signals, until it is ambiguous or revoked',
  async () => {
    const { definition } = await api().monitors.get({ name: 'backup-2' });
    for (const signal of ['/start', '/log', '/'])
      expect(await job(`/ping/${UUID}${signal}`, 'POST')).toBe('OK 200');
    await statusOf('backup-2').toMatchObject({ state: 'ok' });
    expect(await job(`/ping/${UUID}/3`, 'HEAD')).toBe(' 200');
    await statusOf('backup-2').toMatchObject({ state: 'critical' });

    await api().monitors.save({ name: 'copy', definition });
    expect(await job(`/ping/${UUID}`)).toMatch(/ 409$/);
    await api().monitors.removeMany({ names: ['copy', 'backup-2'] });
    expect(await job(`/ping/${UUID}`)).toMatch(/ 404$/);
  },
  TEST_MS,
);
