import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { makeCertificate } from '../../support/test-certificate';
import { load, navigate, openPage } from '../support/browser';
import { consoleApi } from '../support/console-api';
import type { Launched } from '../support/launched';
import { currentSite } from '../support/site';
import { expectAccessible, goTo, open, openPalette, revisit, until } from '../support/visitor';

let launched: Launched;
let browser: Browser;
let session: string;
let nodeId: string;
let page: Page;
let faults: string[];
let status = 200;
const shop = createServer((_, response) => response.writeHead(status).end());
// It listens before the agent starts, so that the first inventory has its port.
await once(shop.listen(0, '127.0.0.1'), 'listening');
const { port } = shop.address() as AddressInfo;

beforeAll(() => {
  ({ launched, browser, session, nodeId } = currentSite());
});

afterAll(() => {
  shop.close();
});

async function openAt(path: string): Promise<void> {
  ({ page, faults } = await goTo({ browser, launched, session }, path));
}

afterEach(() => {
  // The browser logs the input errors that the tests provoke.
  expect(faults.filter((fault) => !fault.includes('status of 400'))).toEqual([]);
});

const dialog = () => page.getByRole('dialog');
const button = (name: string) => page.getByRole('button', { name, exact: true });
const link = (name: string | RegExp) => page.getByRole('link', { name, exact: true }).first();

const go = (path: string) => navigate(page, `${launched.url}${path}`);

test('a URL is tested, monitored and published, and its outage reaches the overview', async () => {
  await openAt('/');
  await page.getByText('0 of 3 done').waitFor();
  await open(link('Add monitor'), dialog());
  await open(button('Test now'), dialog().getByText('Expected a URL'));
  await dialog().getByLabel('URL').fill(`http://127.0.0.1:${port}/health`);
  await dialog().getByLabel('Name', { exact: true }).fill('Shop');
  await dialog().getByLabel('Interval').fill('5s');
  await button('Test now').click();
  await dialog().getByText('HTTP 200').waitFor();
  await expectAccessible(page);
  await button('Save').click();
  await page.getByRole('region', { name: 'Status' }).getByText('Up', { exact: true }).waitFor();
  await page.getByRole('figure', { name: 'Latency' }).waitFor();
  await expectAccessible(page);

  expect((await fetch(`${launched.url}/status`)).status).toBe(404);
  status = 503;
  await link('Monitors').click();
  await open(link('Status page'), button('Edit page'));
  await open(button('Edit page'), dialog());
  await dialog().getByLabel('Publish at /status').check();
  await dialog().getByLabel('Add a monitor or service').fill('sho');
  await dialog().getByRole('button', { name: 'Add Shop' }).click();
  await dialog().getByLabel('Public name of Shop').fill('Online <b>store</b>');
  await expectAccessible(page);
  await button('Save').click();
  await page.getByRole('img', { name: 'Badge preview' }).waitFor();
  await link('Monitors').click();
  await page.getByRole('row', { name: /Shop.*Down.*HTTP 503/ }).waitFor();
  await link('Overview').click();
  await page.getByText('1 of 3 done').waitFor();
  await openPalette(page);
  await page.keyboard.type('shop');
  await page.getByRole('group', { name: 'Monitors' }).getByRole('option').click();
  await page.waitForURL(/monitors\/shop$/);

  await until(
    async () => (await fetch(`${launched.url}/status`)).text(),
    (html) => html.includes('Some services are down') && html.includes('ongoing'),
    2_000,
  );
  const visitor = await openPage(browser, launched.url);
  await visitor.page.goto(`${launched.url}/status`);
  expect(await visitor.page.locator('main').innerText()).toMatch(
    /Some services are down.*Online <b>store<\/b>.*ongoing/s,
  );
  expect(await visitor.page.content()).not.toContain(`${port}/health`);
  expect(visitor.faults).toEqual([]);
  await visitor.page.context().close();
});

test('an incident is posted and resolved on the status page, and reaches the feed', async () => {
  await openAt('/status-page');
  await open(button('Post incident'), dialog());
  await dialog().getByLabel('Title').fill('Checkout fails');
  await dialog().getByLabel('Message').fill('We are <i>looking</i> into it.');
  await dialog().getByLabel('Online <b>store</b>').check();
  await expectAccessible(page);
  await button('Post').click();
  await button('Post update').click();
  await dialog().getByLabel('Status').selectOption('resolved');
  await dialog().getByLabel('Message').fill('We rolled back.');
  await button('Post').click();
  await page.getByRole('article').getByText('We rolled back.').waitFor();
  await page
    .getByRole('img', { name: 'Badge preview' })
    .evaluate((image: HTMLImageElement) => image.decode());

  await page.goto(`${launched.url}/status`);
  expect(await page.getByRole('region', { name: 'Resolved incidents' }).innerText()).toMatch(
    /Checkout fails.*Affected: Online <b>store.*We rolled back.*<i>looking<\/i>/s,
  );
  await expectAccessible(page);
  const titles = await link('Atom feed').evaluate(async ({ href }: HTMLAnchorElement) => {
    const feed = new DOMParser().parseFromString(await (await fetch(href)).text(), 'text/xml');
    return [...feed.querySelectorAll('entry > title')].map((title) => title.textContent);
  });
  expect(titles).toEqual([
    'Resolved: Checkout fails',
    'Investigating: Checkout fails',
    'Outage: Online <b>store</b>',
  ]);
});

test('the availability report has the outage, and can be downloaded and printed', async () => {
  await openAt('/monitors');
  await open(link('Availability'), page.getByText('Incomplete report. The month is not over.'));
  await page.getByRole('row', { name: /^Shop since .* UTC \d\d?(\.\d+)? %/ }).waitFor();
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    button('Download CSV').click(),
  ]);
  expect(readFileSync(await download.path(), 'utf8')).toMatch(
    /,UTC,monitor,shop,Shop,[\d.]+,[\d.]+,1,/,
  );
  await page.getByLabel('Time zone').fill('Europe/Paris');
  await page.getByText(', Europe/Paris').waitFor();
  await page.getByLabel('Month').selectOption({ index: 2 });
  await page.getByText('Nothing to report').waitFor();
  await page.emulateMedia({ media: 'print' });
  expect(await page.getByLabel('Month').isVisible()).toBe(false);
  expect(await page.getByText('How availability is calculated').isVisible()).toBe(true);
  await load(page, `${launched.url}/reports/availability?timeZone=Paris`);
  await page.getByText('Unknown time zone "Paris"').waitFor();
});

test('search opens the ping form, and a heartbeat accepts a cron schedule', async () => {
  await openAt('/settings/account');
  await openPalette(page);
  await page.keyboard.type('ping');
  await page.getByRole('option', { name: 'Add a ping monitor' }).click();
  await dialog().getByLabel('Host', { exact: true }).fill('127.0.0.1');
  await button('Test now').click();
  await dialog().getByText('reply received').waitFor();

  await dialog().getByText('Heartbeat', { exact: true }).click();
  await dialog().getByLabel('Name').fill('Nightly backup');
  await dialog().getByLabel('The job runs').selectOption('schedule');
  await dialog().getByLabel('Cron expression').fill('30 3 * * *');
  await button('Save').click();
  const url = (await page.getByText(/^curl /).innerText()).split(' ').at(-1) ?? '';
  const state = page.getByRole('region', { name: 'Status' });
  expect((await fetch(url)).status).toBe(200);
  await state.getByText('Up', { exact: true }).waitFor();
});

test('a threshold is edited beside its mount, and the node then shows its health', async () => {
  await openAt(`/nodes/${nodeId}`);
  await open(page.getByRole('button', { name: /^Thresholds of \// }).first(), dialog());
  await dialog().getByLabel('Critical', { exact: true }).fill('101');
  await button('Save').click();
  await dialog().getByText('Expected a number from 0 to 100').waitFor();
  await dialog().getByLabel('Critical', { exact: true }).fill('0');
  await dialog().getByRole('region', { name: 'Backtest' }).getByText('Actual').waitFor();
  await expectAccessible(page);
  await button('Save').click();
  await dialog().waitFor({ state: 'hidden' });
  await open(page.getByRole('button', { name: /^Thresholds of \// }).first(), dialog());
  await dialog()
    .getByRole('listitem')
    .filter({ hasText: 'mount /' })
    .getByLabel('In effect')
    .waitFor();

  await go('/checks/linux.disks');
  await open(button('Edit thresholds'), dialog());
  await page
    .getByRole('list', { name: 'Thresholds by scope' })
    .getByText(/Node .*, mount \//)
    .waitFor();
  await button('Cancel').click();
  await page.getByText('How the check was evaluated').click();
  // The second attempt would otherwise take a minute.
  await until(
    async () => {
      await button('Run now').click();
      return page.locator('main').innerText();
    },
    (text) => /Critical[\s\S]*threshold 0 %/.test(text) && /override for this node/.test(text),
    2_000,
  );
  await link('Overview').click();
  await page.getByRole('article').getByText('Critical', { exact: true }).first().waitFor();
  await page.getByRole('article').locator('rect.fill-critical').waitFor();
  await page.getByRole('button', { name: /account and theme/ }).click();
  await page.getByRole('menuitem', { name: 'Bro display' }).click();
  await page.getByRole('heading', { name: 'Bro, we need you.' }).waitFor();
  await expectAccessible(page);
  // The view is a preference, which only a new document resets.
  await revisit({ browser, launched, session }, '/settings/account');
});

test('a chart creates a check on each node, and a query alerts for the fleet', async () => {
  await openAt(`/nodes/${nodeId}`);
  await link('Create alert for CPU').click();
  expect(await page.getByLabel('Metric', { exact: true }).inputValue()).toBe('cpustats.%idle');
  expect(await page.getByLabel('Total CPU usage').isChecked()).toBe(true);
  expect(await page.getByLabel('Apply to').inputValue()).toBe('node');
  await page.getByLabel('Warning').fill('1GiB');
  await open(button('Create check'), page.getByText('Expected a percentage, such as 90.'));
  expect(await page.getByLabel('Limit to cpu').inputValue()).toBe('cpu_all');
  await page.goBack();
  await link('Create alert for Load').click();
  expect(await page.getByLabel('Metric', { exact: true }).inputValue()).toMatch(/^loadaverage\./);
  await page.getByText('enter a threshold to see which would alert').waitFor();
  await page.getByLabel('Warning').fill('100000');
  await page.getByText('0 of 1 would alert').waitFor();
  await page.getByLabel('Warning').fill('-1');
  await page.getByText('1 of 1 would alert').waitFor();
  await page.getByLabel('For at least').fill('0s');
  await page.getByLabel('Name').fill('Any load');
  await button('Create check').click();
  await link('custom.any-load').waitFor();

  await page.getByText('Fleet-wide query').click();
  await page.getByLabel('Name').fill('Fleet load');
  await button('Create check').click();
  await page.getByText('1 firing').waitFor();
  await expectAccessible(page);
  await page
    .getByRole('link', { name: /^Alerts/ })
    .first()
    .click();
  await page.getByText('rules.fleet-load').first().waitFor();
  await page.getByText('custom.any-load').first().waitFor();
});

test('a required process and a log alert are created, edited and removed in forms', async () => {
  await openAt('/checks/new');
  await open(button('Must be running'), dialog());
  await open(button('Save'), dialog().getByText('Enter at least one unit'));
  await dialog().getByLabel('Processes').fill('shop-worker');
  await dialog().getByLabel('Alert when down for').fill('0s');
  await dialog().getByLabel('Apply to').selectOption('node');
  await dialog().getByRole('combobox', { name: 'Node', exact: true }).click();
  await dialog().getByRole('option', { name: hostname() }).click();
  await expectAccessible(page);
  await button('Save').click();
  await page.getByText('shop-worker must be running · critical · 1 node').waitFor();

  await open(button('Log alert'), dialog());
  await dialog().getByLabel('File or systemd unit').fill('/var/log/shop.log');
  await dialog().getByLabel('Pattern').fill('(ERROR');
  await dialog().getByLabel('Name').fill('Shop errors');
  await open(button('Save'), dialog().getByText('Invalid pattern'));
  await expectAccessible(page);
  await dialog().getByLabel('Pattern').fill('ERROR');
  await button('Save').click();
  await dialog().waitFor({ state: 'detached' });
  await open(button('Edit shop-errors'), dialog());
  await dialog().getByLabel('Minimum matching lines').fill('3');
  await button('Save').click();
  await page.getByText('3 lines matching "ERROR" in /var/log/shop.log within 5m').waitFor();

  await page
    .getByRole('link', { name: /^Checks/ })
    .first()
    .click();
  await page.getByText('process shop-worker is not running').first().waitFor();
  await page.getByText('opsbro agent allow logs --log-file /var/log/shop.log').first().waitFor();
  await page.goBack();
  await open(button('Remove shop-errors'), dialog());
  await button('Remove').click();
  await link('custom.shop-errors').waitFor({ state: 'detached' });
});

test('a dashboard is built from live panels, which keep their order and width', async () => {
  await openAt('/dashboards');
  await open(button('New dashboard'), dialog());
  await dialog().getByLabel('Title').fill('Our hosts');
  await button('Create').click();
  for (const [metric, kind] of [
    ['loadaverage.load1', 'fleet'],
    ['diskusage.pct_used', 'bar'],
  ] as const) {
    await page.getByLabel('Metric', { exact: true }).fill(metric);
    await page.getByLabel('Show as').selectOption(kind);
    await button('Add panel').click();
  }
  const titles = page.locator('main h2');
  const [average, disk] = [/load average/i, /used/i];
  await titles.getByText(disk).waitFor();
  await page.getByText('Full', { exact: true }).first().click();
  await page.getByTitle('Drag to move').last().dragTo(page.getByLabel('Move later').first());
  await expectAccessible(page);
  await button('Save').click();
  await button('Edit').waitFor();
  await until(
    () => titles.allInnerTexts(),
    (texts) => texts.length === 2 && disk.test(texts[0] ?? '') && average.test(texts[1] ?? ''),
  );
  const bars = await page.getByRole('region', { name: disk }).boundingBox();
  expect((await page.getByRole('figure').boundingBox())?.width).toBeGreaterThan(
    1.9 * (bars?.width ?? Number.NaN),
  );
});

test('the inventory finds a package and a port, and exports CSV', async () => {
  await openAt('/nodes/inventory');
  await page.getByRole('table', { name: 'Inventory' }).waitFor();
  await page.getByLabel('Filter the inventory').fill('dpkg');
  await page.getByText(/^\d{1,2} entr(y|ies) on 1 node/).waitFor();
  const [download] = await Promise.all([page.waitForEvent('download'), button('CSV').click()]);
  expect(readFileSync(await download.path(), 'utf8')).toMatch(
    new RegExp(`^Node,Package,Version\r\n${hostname()},dpkg,\\d`),
  );
  await page.getByText('Ports', { exact: true }).click();
  await page.getByLabel('Filter the inventory', { exact: true }).fill(String(port));
  await page.getByRole('row', { name: `${port}/tcp` }).waitFor();
  await expectAccessible(page);
});

test('a node shows its processes now and in the past, and explains absent services', async () => {
  await openAt(`/nodes/${nodeId}/agent?part=facts`);
  await open(link('Workloads'), button('15 min earlier'));
  const processes = page.getByRole('table', { name: 'Processes by memory' });
  await processes.waitFor();
  const url = page.url();
  await button('15 min earlier').click();
  await page.getByText('No sample at this time').waitFor();
  const { history } = consoleApi(launched);
  await until(() => history.processes.query({ nodeId, atMs: Date.now() }), Boolean);
  await load(page, `${url}?moment=${Date.now()}`);
  await page.getByText(/^Sampled at/).waitFor();
  expect(await processes.getByRole('row').count()).toBeGreaterThan(1);
  await page
    .getByText(/^Units$|systemd is not running/)
    .first()
    .waitFor();
  await page
    .getByText('No container data')
    .or(page.getByRole('table', { name: 'Containers' }))
    .waitFor();
});

test('on a phone, a node opens on its problems and every section is reachable', async () => {
  await openAt(`/nodes/${nodeId}`);
  await page.getByRole('figure').first().waitFor();
  await page.setViewportSize({ width: 375, height: 800 });
  expect((await page.getByRole('region', { name: 'Problems' }).boundingBox())?.y).toBeLessThan(350);
  await load(page, `${page.url()}/history`);
  const tab = page
    .getByRole('navigation', { name: 'Node sections' })
    .getByRole('link', { name: 'History' });
  const box = await until(
    () => tab.boundingBox(),
    (found) => found !== null && found.x + found.width <= 375,
  );
  expect(box?.x).toBeGreaterThanOrEqual(0);
  await open(button('More'), dialog());
  await dialog().getByRole('link', { name: 'Packs' }).click();
  await page.getByRole('heading', { name: 'Packs', level: 1 }).waitFor();
});

test('a pack form rejects a foreign option, and a failing URL is deployed at once and alerts', async () => {
  status = 503;
  const targets = dialog().getByLabel('targets', { exact: true });
  await openAt('/packs/tls');
  await open(button('Set parameters'), dialog());
  await targets.fill(`127.0.0.1:${port} expect=200`);
  await button('Continue').click();
  await dialog().getByText('unknown option expect=').waitFor();
  expect(await targets.inputValue()).toContain('expect=200');

  await go('/packs/http');
  await open(button('Set parameters'), dialog());
  await targets.fill(`http://127.0.0.1:${port}/pack/${Date.now()}`);
  await button('Continue').click();
  expect(await dialog().getByLabel('Gradual rollout').inputValue()).toBe('');
  await button('Deploy').click();
  await dialog().waitFor({ state: 'hidden' });
  // The second attempt would otherwise take half a minute.
  const { checks } = consoleApi(launched);
  const check = { nodeId, check: 'http.answers' };
  await until(
    async () => {
      await checks.run.mutate(check).catch(() => undefined);
      return (await checks.list.query(check)).rows[0]?.state;
    },
    (state) => state === 'critical',
    2_000,
  );
  await link('Overview').click();
  await page.getByRole('region', { name: 'Needs attention' }).getByText('http.answers').waitFor();
  await load(page, `${launched.url}/packs/http`);
  await page.getByText(`127.0.0.1:${port}/pack`).first().waitFor();
});

test('a monitor warns of an expiring certificate, and an unnamed TCP monitor is named after its target', async () => {
  await openAt('/monitors');
  const validToMs = Date.now() + 3.5 * 86_400_000;
  const { cert, key } = await makeCertificate({ name: 'localhost', validFromMs: 0, validToMs });
  await using site = createHttpsServer({ cert, key }, (_, response) => response.end());
  await once(site.listen(0, '127.0.0.1'), 'listening');
  await open(button('Add monitor'), dialog());
  await open(
    dialog().getByText('Certificate', { exact: true }),
    dialog().getByLabel('Verify the certificate'),
  );
  await dialog()
    .getByLabel('URL')
    .fill(`127.0.0.1:${(site.address() as AddressInfo).port}`);
  await dialog().getByLabel('Verify the certificate').uncheck();
  await button('Test now').click();
  await dialog()
    .getByRole('listitem')
    .filter({ hasText: /Warning.*expires in 3 days/ })
    .waitFor();

  await dialog().getByText('TCP', { exact: true }).click();
  await dialog().getByLabel('Host and port').fill(`127.0.0.1:${port}`);
  await button('Save').click();
  await page.getByRole('heading', { name: `127.0.0.1:${port}` }).waitFor();
  await page.getByRole('region', { name: 'Status' }).getByText('Up', { exact: true }).waitFor();
});

test('search finds the threshold form, which disables a check for a group', async () => {
  await openAt('/');
  await page.getByRole('region', { name: 'Needs attention' }).waitFor();
  await openPalette(page);
  await page.keyboard.type('threshold');
  await page.getByRole('option', { name: 'Edit memory thresholds' }).click();
  await dialog().getByLabel('Apply to').selectOption({ label: 'A group' });
  await dialog().getByLabel('Group', { exact: true }).fill('linux');
  await dialog().getByLabel('Check state').selectOption({ label: 'Disabled' });
  // The group's node count and the backtest move the button, so a click could end beside it.
  await button('Save').press('Enter');
  await dialog().waitFor({ state: 'hidden' });
  await open(button('Edit thresholds'), dialog());
  await page
    .getByRole('listitem')
    .filter({ hasText: /Group linux.*disabled/ })
    .first()
    .waitFor();
  await page.getByText('Not applicable').first().waitFor();
});

test('the threshold form stays open when a second group disagrees, and names the winner', async () => {
  await openAt('/checks/linux.load-average');
  for (const [group, value] of [
    ['linux', '50'],
    ['zone::default', '60'],
  ]) {
    await dialog().waitFor({ state: 'hidden' });
    await open(button('Edit thresholds'), dialog());
    await dialog().getByLabel('Apply to').selectOption({ label: 'A group' });
    await dialog().getByLabel('Group', { exact: true }).fill(group);
    await dialog().getByLabel('Critical', { exact: true }).fill(value);
    await button('Save').press('Enter');
  }
  await dialog().getByText('Your change was saved.').waitFor();
  expect(await dialog().innerText()).toContain('The value of zone::default is used on');
});
