import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, onTestFailed, test } from 'vitest';
import { AgentZone } from '../../agent/cli/agent-zone';
import { load } from '../support/browser';
import { consoleApi } from '../support/console-api';
import { ada } from '../support/dashboard';
import type { Launched } from '../support/launched';
import { personApi } from '../support/person-api';
import { secondAgent } from '../support/second-agent';
import { currentSite } from '../support/site';
import { expectAccessible, goTo, open, until } from '../support/visitor';

const NODES = ['web-1', 'web-2', 'web-3'];

let launched: Launched;
let browser: Browser;
let session: string;
let zone: AgentZone;
let page: Page;
let faults: string[];

const button = (name: string) => page.getByRole('button', { name, exact: true });
const link = (name: string) => page.getByRole('link', { name, exact: true }).first();
const region = (name: string) => page.getByRole('region', { name, exact: true });
const tab = (name: string) =>
  page.getByRole('navigation', { name: 'Node sections' }).getByText(name);

beforeAll(async () => {
  zone = new AgentZone();
  ({ launched, browser, session } = currentSite());
  await grantExec();
  await startNodes();
  // The page caches group names for a minute.
  await load(page, page.url());
});

afterAll(async () => {
  // The topology page would keep polling a stopped agent during the next test.
  await openAt('/nodes').finally(() => zone?.built.end());
});

afterEach(() => {
  // The browser logs error responses, such as the request to confirm the password.
  expect(faults.filter((fault) => !fault.includes('responded with a status'))).toEqual([]);
});

async function openAt(path: string): Promise<void> {
  ({ page, faults } = await goTo({ browser, launched, session }, path));
}

async function grantExec(): Promise<void> {
  await openAt('/exec');
  // A sign-in is recent enough for five minutes, which a loaded machine can exceed.
  await page.addLocatorHandler(page.getByLabel('Password', { exact: true }), async (field) => {
    await field.fill(ada.password);
    await field.press('Enter');
  });
  await open(button('Grant it to my account'), region('New run'));
}

/** All nodes can vote. web-1 has every module, and web-3 does not allow `echo`. */
async function startNodes(): Promise<void> {
  zone.built.check('orders', 'summary: Orders\ncritical_if: "True"\nattempts: 1\n');
  writeFileSync(zone.path('shop.log'), 'shop started\n<b>payment</b> timed out\n');
  writeFileSync(zone.path('token'), randomBytes(24).toString('hex'), { mode: 0o600 });
  const address = zone.address('web-1');
  const modules = {
    logs: { files: [zone.path('shop.log')] },
    dns: { enabled: true, address },
    websocket: { enabled: true, address, tokenFile: zone.path('token') },
    packSync: { enabled: true },
    nagios: { enabled: true, directory: zone.path('nagios'), commandFile: zone.path('absent.cmd') },
  };
  const { joinString } = await personApi(launched.url, session)<{ joinString: string }>(
    'enrolment.create',
    { usesMax: NODES.length, groups: ['shop'] },
  );
  for (const name of NODES) {
    await secondAgent(name, zone.path(name)).join(joinString);
    const allow = name === 'web-3' ? ['uptime'] : ['echo *', 'sh -c **'];
    await zone.add(name, {
      raft: { enabled: true },
      exec: { allow },
      ...(name === 'web-1' && modules),
    });
  }
  await zone.converged();
  await until(
    () => consoleApi(launched).nodes.list.query({ group: 'shop' }),
    ({ rows }) =>
      NODES.every((name) => rows.some((row) => row.name === name && row.lastReportMs !== null)),
  );
}

async function runCommand(command: string, batchSize: number): Promise<void> {
  await openAt('/nodes?group=shop&state=live');
  await link('Run a command').click();
  const groups = page.getByRole('combobox', { name: 'Target groups' });
  // Suggestions appear only after hydration.
  await until(async () => {
    await groups.blur();
    await groups.fill('');
    await groups.fill('sho');
    return page.getByRole('option', { name: /shop/ }).isVisible();
  }, Boolean);
  await groups.fill('shop');
  await page.getByLabel('Command', { exact: true }).fill(command);
  await page.getByText(`Matches 3 nodes: ${NODES.join(', ')}`).waitFor();
  await page.getByLabel('Nodes per batch').fill(String(batchSize));
  await page.getByLabel('Timeout per node').fill('300');
  await button('Review').click();
  await page.getByText('1 node will refuse this command: web-3.').waitFor();
  await button('Run on 3 nodes').click();
}

const shows = (name: string, pattern: RegExp) =>
  until(
    () => region(name).innerText(),
    (text) => pattern.test(text),
  );

test('a command runs where it is allowed, and identical results are grouped', async () => {
  await runCommand('echo hello', 3);
  await shows('Results', /web-1, web-2\s+hello/);
  await shows('Results', /refused\s+web-3/);
  await expectAccessible(page);
});

test('output appears while a command runs, and cancelling skips later batches', async () => {
  await runCommand('echo started; sleep 300', 1);
  await shows('Results', /running\s+web-1\s+started/);
  await button('Cancel run').click();
  await shows('Results', /cancelled.*\s+web-1/);
  await shows('Results', /skipped\s+web-2, web-3/);
});

test('a failing check links to the logs of its node, which are searched and shown as text', async () => {
  await openAt('/nodes');
  await link('web-1').click();
  await tab('Checks').click();
  // The summary has the same link, and stays visible until the next tab has loaded.
  const checks = region('Checks');
  const orders = (expanded: boolean) => checks.getByRole('button', { name: /\.orders/, expanded });
  await open(orders(false), orders(true));
  await checks.getByRole('link', { name: 'View logs' }).click();
  await shows('Logs', /shop started/);
  await region('Logs').getByLabel('Search').fill('TIMED');
  await button('Read').click();
  await shows('Logs', /Read\s+<b>payment<\/b> timed out/);
  await expectAccessible(page);
  await page.getByLabel('Unit, file or container').fill(zone.path('token'));
  await button('Read').click();
  await shows('Logs', /logs\.files/);
});

test('the log form keeps typed text and the focus while it loads, and follows the URL', async () => {
  await openAt('/nodes');
  const source = page.getByLabel('Unit, file or container');
  const search = region('Logs').getByLabel('Search');
  const values = () => Promise.all([source.inputValue(), search.inputValue()]);
  await link('web-1').click();
  await page.route(
    '**/api/trpc/*exec.logs*',
    async (route) => {
      await search.fill('TIMED');
      await route.continue();
    },
    { times: 1 },
  );
  await tab('Logs').click();
  await shows('Logs', /shop started/);
  expect(await values()).toEqual([zone.path('shop.log'), 'TIMED']);
  await source.fill(zone.path('token'));
  await source.press('Enter');
  await shows('Logs', /logs\.files/);
  expect(await source.evaluate((field) => field === document.activeElement)).toBe(true);
  await tab('Logs').click();
  await shows('Logs', /shop started/);
  expect(await values()).toEqual([zone.path('shop.log'), '']);
});

test('the Agent tab shows each module, and why one fails', async () => {
  await openAt('/nodes');
  await link('web-1').click();
  await link('Agent').click();
  await page.locator('summary', { hasText: 'Cluster membership' }).click();
  await shows('Raft', /No leader/);
  for (const name of ['DNS', 'WebSocket events', 'Pack sync']) {
    await page.getByRole('row', { name: new RegExp(`^${name}.*Running`) }).waitFor();
  }
  await page.getByRole('row', { name: /^Nagios export.*Error.*No process reads/ }).waitFor();
  await expectAccessible(page);
});

test('a DNS monitor compares the records that three nodes receive', async () => {
  const address = zone.address('web-1');
  await openAt('/monitors?add=dns');
  await open(page.getByText('Options', { exact: true }), page.getByLabel('DNS server'));
  await page.getByLabel('Domain name').fill('web-1.node.opsbro');
  await page.getByLabel('DNS server').fill(`${address}:6766`);
  await page.getByText('Probing nodes').click();
  await page.getByLabel('From group').fill('shop');
  await page.getByLabel('Number of nodes').selectOption('3');
  await page.getByLabel('Nodes that must agree').selectOption('2');
  for (const [records, state] of [
    [address, 'Up'],
    ['127.0.0.1', 'Down'],
  ] as const) {
    await page.getByLabel('Expected records').fill(records);
    await button('Test now').click();
    await page.getByRole('dialog').getByText(state, { exact: true }).nth(2).waitFor();
  }
});

test('the cluster page shows the Raft leader, the holder of a lock and the loss of a voter', async () => {
  await openAt('/nodes');
  await link('Cluster').click();
  await open(link('Raft status'), page.getByLabel('Reported by'));
  await page.getByLabel('Reported by').selectOption({ label: 'web-1 (default)' });
  await until(
    () => zone.run('web-1', 'raft', 'bootstrap', ...NODES),
    ({ code, stderr }) => code === 0 || stderr.includes('already has'),
    2_000,
  );
  await shows('Raft', /has been the leader.*tolerates 1 more voter failure/);
  await expectAccessible(page);
  const raftUrl = page.url();
  await link('Cluster').click();
  await shows('Held locks', /No locks are held/);
  const holding = zone.run('web-1', 'lock', 'migration', '--', 'sleep', '12');
  await page.getByRole('row', { name: /^migration .* pid \d+ .*1 of 1/ }).waitFor();
  await expectAccessible(page);
  expect((await holding).code).toBe(0);
  await load(page, raftUrl);
  await zone.kill('web-3');
  onTestFailed(() => zone.start('web-3'));
  await shows('Raft', /Degraded.*tolerates 0 more.*web-3\s+Not responding/s);
});
