import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTcpServer } from 'node:net';
import { json } from 'node:stream/consumers';
import { createServer as createTlsServer } from 'node:tls';
import packet from 'dns-packet';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { kumaDatabase } from '../../support/kuma-database';
import { makeCertificate } from '../../support/test-certificate';
import { load, navigate } from '../support/browser';
import { consoleApi } from '../support/console-api';
import { ada } from '../support/dashboard';
import type { Launched } from '../support/launched';
import { currentSite } from '../support/site';
import { expectAccessible, open, revisit, until } from '../support/visitor';

const TOKEN = 'hush-7Qe';
const DAY_MS = 86_400_000;
const WAIT = { timeout: 150_000, interval: 250 };

let launched: Launched;
let page: Page;
let faults: string[];
let nodeId: string;
let api: ReturnType<typeof consoleApi>;
let isHealthy = true;
let heartbeatUrl = '';
const messages = [];

const certificate = (days: number) =>
  makeCertificate({
    name: 'localhost',
    validFromMs: Date.now() - 30 * DAY_MS,
    validToMs: Date.now() + days * DAY_MS,
  });
const site = createServer(async (request, response) => {
  if (request.url === '/hook') messages.push((await json(request)).data);
  if (request.url === '/health' && request.headers.authorization !== `Bearer ${TOKEN}`)
    response.statusCode = 401;
  response.end(JSON.stringify({ status: isHealthy ? 'UP' : 'DOWN' }));
});
const ssh = createTcpServer((socket) =>
  socket.on('error', () => {}).end(isHealthy ? 'SSH-2.0' : 'busy'),
);
const mail = createTlsServer(await certificate(90), (socket) => socket.on('error', () => {}));
const dns = createSocket('udp4', (bytes, { port, address }) => {
  const query = packet.decode(bytes);
  const answers = [
    { type: 'A', name: 'shop.example', data: isHealthy ? '192.0.2.1' : '192.0.2.9' },
  ];
  dns.send(packet.encode({ ...query, type: 'response', answers, additionals: [] }), port, address);
});
for (const server of [site, ssh, mail]) await once(server.listen(0, '127.0.0.1'), 'listening');
await once(dns.bind(0, '127.0.0.1'), 'listening');
const at = (server) => `127.0.0.1:${server.address().port}`;

const MONITORS = [
  {
    type: 'HTTP',
    title: 'Shop',
    target: `http://${at(site)}/health`,
    fields: { URL: `http://${at(site)}/health`, Token: TOKEN, 'JSON assertions': 'status = UP' },
    cause: 'the response does not satisfy status = UP',
  },
  {
    type: 'TCP',
    title: 'Bastion',
    target: at(ssh),
    fields: { 'Host and port': at(ssh), 'Banner must contain': 'SSH-2.0' },
    cause: `the response from ${at(ssh)} does not contain "SSH-2.0"`,
  },
  {
    type: 'TLS',
    title: 'Mail',
    target: at(mail),
    fields: { 'Host and port': at(mail) },
    cause: 'the certificate has expired',
  },
  {
    type: 'DNS',
    title: 'Domain',
    target: 'shop.example',
    fields: {
      'Domain name': 'shop.example',
      'DNS server': at(dns),
      'Expected records': '192.0.2.1',
    },
    cause: 'no 192.0.2.1 among the answers: 192.0.2.9',
  },
  {
    type: 'Ping',
    title: 'Gateway',
    target: 'gateway..invalid',
    fields: { Host: '127.0.0.1' },
    cause: 'ping: gateway..invalid',
  },
  {
    type: 'Heartbeat',
    title: 'Backup',
    target: 'every 1d',
    fields: {},
    cause: 'the job reported a failure',
  },
];

const dialog = () => page.getByRole('dialog');
const field = (label: string) => dialog().getByLabel(label, { exact: true });
const button = (name: string) => page.getByRole('button', { name, exact: true }).last();
const opener = (name: string) => page.getByRole('button', { name, exact: true }).first();
const region = (name: string) => page.getByRole('region', { name, exact: true });
const go = (path: string) => navigate(page, `${launched.url}${path}`);
const show = (title: string) => go(`/monitors/${title.toLowerCase()}`);
const state = (word: string) => region('Status').getByText(word, { exact: true }).waitFor();

async function notification(start: string) {
  const find = () =>
    messages
      .flatMap(({ incidents, text }) => incidents.map((one) => ({ ...one, text })))
      .find(({ title }) => title.startsWith(start));
  await expect.poll(find, { ...WAIT, message: start }).toBeDefined();
  return find();
}

async function setHealthy(healthy: boolean) {
  isHealthy = healthy;
  mail.setSecureContext(await certificate(healthy ? 90 : -1));
  await fetch(`${heartbeatUrl}/${healthy ? 0 : 1}`);
  // Dropping ICMP needs root and is in the game day suite. This name fails without a DNS query.
  const target = healthy ? '127.0.0.1' : 'gateway..invalid';
  const definition = { type: 'ping', title: 'Gateway', target, interval: '5s' } as const;
  await api.monitors.save.mutate({ name: 'gateway', replace: true, definition });
}

beforeAll(async () => {
  ({ launched, nodeId } = currentSite());
  ({ page, faults } = await revisit(currentSite(), '/settings/account'));
  api = consoleApi(launched);
  await api.channels.save.mutate({
    name: 'ops',
    kind: 'webhook',
    terms: {},
    values: { address: `http://${at(site)}/hook` },
  });
});

afterAll(() => {
  for (const server of [site, ssh, mail, dns]) server.close();
});

test.each(MONITORS)('a $type monitor is created and is up', async ({ type, title, fields }) => {
  await go('/monitors');
  await open(button('Add monitor'), dialog());
  await dialog().getByText(type, { exact: true }).click();
  for (const section of await dialog().locator('summary').all()) await section.click();
  if (type === 'HTTP') await field('Authentication').selectOption('bearer');
  if (type === 'TLS') await field('Verify the certificate').uncheck();
  if (type !== 'Heartbeat') await field('Interval').fill('5s');
  for (const [label, value] of Object.entries({ ...fields, Name: title }))
    await field(label).fill(value);
  await button('Save').click();
  if (type === 'Heartbeat') {
    heartbeatUrl = (await page.getByText(/^curl /).innerText()).split(' ').at(-1);
    await fetch(heartbeatUrl);
  }
  await state('Up');
});

test('a stored token is not shown, and another URL needs it again', async () => {
  // A document includes the data that the server rendered it from.
  await load(page, `${launched.url}/monitors/shop`);
  await page.getByRole('figure', { name: 'Latency' }).locator('canvas').waitFor();
  await open(button('Edit'), dialog());
  await dialog().getByRole('button', { name: 'Test now' }).click();
  await dialog().getByText('HTTP 200').waitFor();
  await field('URL').fill(`http://${at(site)}/other`);
  await button('Save').click();
  await dialog().getByText('Enter the secret TOKEN again.').waitFor();
  expect(await page.content()).not.toContain(TOKEN);
});

test('failing monitors are counted as down', async () => {
  await setHealthy(false);
  await go('/monitors');
  await page.getByRole('button', { name: 'down 6' }).waitFor();
  await expectAccessible(page);
});

test.each(MONITORS)('a $type monitor notifies with its cause', async ({ title, target, cause }) => {
  const { text, changes } = await notification(`${title} is down: ${cause}`);
  expect(text).toContain(`${title} (${target}): down since`);
  expect(changes[0].url).toBe(`${launched.url}/monitors/${title.toLowerCase()}`);
});

/** The pages differ only between monitors that probe and those that are called. */
const KINDS = MONITORS.filter(({ type }) => type === 'HTTP' || type === 'Heartbeat');

test.each(KINDS)(
  'the notification of a $type monitor leads to its cause, and is acknowledged',
  async ({ title, target, cause }) => {
    const { url } = await notification(`${title} is down: ${cause}`);
    await navigate(page, url);
    await page.getByRole('heading', { level: 1, name: `${title} is down: ${cause}` }).waitFor();
    await page.locator('main').getByText(target, { exact: true }).waitFor();
    await open(opener('Acknowledge'), dialog());
    await dialog().getByRole('button', { name: 'Acknowledge' }).click();
    await button('Unacknowledge').waitFor();
    await page.locator('main').getByRole('link', { name: title, exact: true }).click();
    await state('Acknowledged');
    await region('Status').getByText(`is open, acknowledged by ${ada.name}`).waitFor();
    await region('Outages')
      .getByRole('row', { name: `ongoing ${cause}` })
      .waitFor();
  },
);

test('no recovery is sent while the targets are down', async () => {
  await expectAccessible(page);
  expect(JSON.stringify(messages)).not.toMatch(/up again|no longer monitored|hush/);
  await setHealthy(true);
});

test('pasted CSV is previewed with errors by line, then filtered, paused and cloned', async () => {
  const rows = Array.from(
    { length: 30 },
    (_, n) => `Page <b>${n},http://${at(site)}/${n},${n < 3 ? 'blog' : 'docs'}`,
  );
  await go('/monitors');
  await open(button('Import'), dialog());
  await field('Targets').fill(['name,url,tags', ...rows, 'Files,ftp://127.0.0.1'].join('\n'));
  await button('Preview').click();
  await dialog().getByRole('row', { name: '32 target: expected a URL' }).waitFor();
  await dialog().getByText('30 new, 0 skipped, 1 invalid.').waitFor();
  await expectAccessible(page);
  await field('Targets').fill(['name,url,tags', ...rows.slice(0, 4)].join('\n'));
  await button('Preview').click();
  await button('Add 4 monitors').click();
  await page.getByLabel('Tag', { exact: true }).selectOption('blog');
  await page.getByLabel('Select all 3 monitors').check();
  await button('Pause').click();
  await page.getByRole('button', { name: 'paused 3' }).waitFor();

  await page.getByRole('link', { name: 'Page <b>1' }).click();
  await state('Paused');
  await button('Resume').click();
  await state('Up');
  await button('Clone').click();
  await button('Save').click();
  await page.getByRole('heading', { name: 'Copy of Page <b>1' }).waitFor();
  await state('Up');
});

test('a kuma.db is read in the browser, and its push URL survives an edit but not a clone', async () => {
  const buffer = await kumaDatabase(2, {
    monitor: [
      { name: 'Kuma <b>sync', type: 'push', push_token: 'Ab3dEf7hIj', interval: 3_600 },
      { name: 'Kuma queue', type: 'mqtt' },
    ],
  });
  const choose = (content: Buffer) =>
    field('File').setInputFiles({ name: 'kuma.db', mimeType: '', buffer: content });
  const push = async () => (await fetch(new URL('/api/push/Ab3dEf7hIj', page.url()))).status;
  await go('/monitors');
  await open(button('Import'), dialog());
  await choose(buffer.subarray(0, 8_192));
  await dialog().getByText('kuma.db is damaged').waitFor();
  await choose(buffer);
  await dialog().getByRole('row', { name: 'Kuma queue Not imported: the type mqtt' }).waitFor();
  await expectAccessible(page);
  await button('Add 1 monitor').click();
  await dialog().waitFor({ state: 'hidden' });

  await go('/monitors/kuma-b-sync');
  await open(button('Edit'), dialog());
  await field('Grace time').fill('10m');
  await button('Save').click();
  await dialog().waitFor({ state: 'hidden' });
  await button('Clone').click();
  await button('Save').click();
  await page.getByRole('heading', { name: 'Copy of Kuma <b>sync' }).waitFor();
  expect(await push()).toBe(200);
});

test('removing a node names the monitors that need it', async () => {
  await go(`/nodes/${nodeId}`);
  await open(button('Node actions'), page.getByRole('menu'));
  await page.getByRole('menuitem', { name: 'Remove' }).click();
  await dialog().getByText('Without this node, 10 monitors cannot be probed').waitFor();
  await dialog().getByRole('link', { name: 'Bastion' }).waitFor();
  // The next tests only wait, and the node's charts use CPU.
  await go('/settings/account');
});

test.each(MONITORS)('a $type monitor recovers', async ({ title }) => {
  expect(await notification(`${title} is up again`)).toMatchObject({ severity: 'ok' });
});

test.each(KINDS)(
  'a $type monitor shows its ended outage and is removed',
  async ({ title, cause }) => {
    await show(title);
    await state('Up');
    expect(await region('Outages').getByRole('row', { name: cause }).innerText()).not.toContain(
      'ongoing',
    );
    await open(opener('Remove'), dialog());
    await dialog().getByRole('button', { name: 'Remove' }).click();
    await page.getByRole('heading', { name: 'Monitors' }).waitFor();
    await page.getByRole('link', { name: title, exact: true }).waitFor({ state: 'hidden' });
    if (title === 'Backup') expect((await fetch(heartbeatUrl)).status).toBe(404);
    expect(JSON.stringify(messages)).not.toContain('no longer monitored');
    expect(faults.filter((fault) => !/status of 40[04]/.test(fault))).toEqual([]);
  },
);

test('parents are set in the browser and the CLI, and a failed one makes children unreachable', async () => {
  const heartbeat = { type: 'heartbeat', period: '1d' } as const;
  await api.monitors.save.mutate({ name: 'router', definition: { ...heartbeat, title: 'Router' } });
  await api.monitors.save.mutate({ name: 'job', definition: { ...heartbeat, title: 'Job' } });
  faults.length = 0;
  const addParent = async (name: string) => {
    await dialog().getByLabel('Add a parent').fill(name);
    await dialog().getByRole('option', { name }).click();
  };
  const cli = (...words: string[]) =>
    execFileSync(
      process.execPath,
      ['dist/agent/opsbro.mjs', 'server', 'parents', ...words, '--data', launched.data],
      { encoding: 'utf8' },
    );

  await show('Job');
  await open(button('Edit'), dialog());
  await dialog().locator('summary', { hasText: 'Parents' }).click();
  await addParent('Router');
  await expectAccessible(page);
  await button('Save').click();
  await page.getByText('Reached through:Router').waitFor();

  await show('Router');
  await open(button('Set parents'), dialog());
  await addParent('Job');
  await button('Save').click();
  await dialog().getByText('Parents must not form a cycle').waitFor();

  await go('/nodes?state=live');
  await open(button('Set parents'), dialog());
  await addParent('Router');
  await expectAccessible(page);
  await button('Save').click();
  await dialog().waitFor({ state: 'hidden' });
  const { name } = (await api.nodes.list.query({})).rows[0] ?? expect.unreachable();
  expect(cli('list')).toMatch(new RegExp(`node:${name} +monitor:router`));
  expect(cli('clear', `node:${name}`, 'monitor:job')).toContain('of 2 children');
  expect(await api.parents.list.query()).toEqual([]);
  cli('set', `node:${name}`, 'monitor:job', '--parent', 'monitor:router');

  const late = { type: 'heartbeat', period: '1s', grace: '0s' } as const;
  await api.monitors.save.mutate({
    name: 'router',
    replace: true,
    definition: { ...late, title: 'Router' },
  });
  await until(
    () => api.monitors.get.query({ name: 'router' }),
    ({ status }) => status?.state === 'critical',
  );
  await api.monitors.save.mutate({
    name: 'job',
    replace: true,
    definition: { ...late, title: 'Job', parents: ['monitor:router'] },
  });
  await until(
    () => api.monitors.get.query({ name: 'job' }),
    ({ unreachableBehind }) => unreachableBehind === 'Router',
  );
  const [incident] = (await api.alerts.list.query({ check: 'monitors.router' })).rows;
  await load(page, `${launched.url}/alerts/${incident?.id}`);
  await page.getByText('Unreachable', { exact: true }).waitFor();
  await expectAccessible(page);
  // The refused cycle is logged as a failed request.
  expect(faults.filter((fault) => !fault.includes('400'))).toEqual([]);
});
