import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startReceiver } from '../../common/node/delivery/receiver';
import { load, navigate } from '../support/browser';
import { ada } from '../support/dashboard';
import type { Launched } from '../support/launched';
import { type Mailbox, openMailbox } from '../support/mailbox';
import { PassiveCheck } from '../support/passive-check';
import { currentSite } from '../support/site';
import { closeWindows, faultsInEveryLook, goTo, until, wide } from '../support/visitor';

let launched: Launched;
let browser: Browser;
let session: string;
let backup: PassiveCheck;
let queue: PassiveCheck;
let receiver: Awaited<ReturnType<typeof startReceiver>>;
let mailbox: Mailbox;

beforeAll(async () => {
  ({ launched, browser, session } = currentSite());
  [receiver, mailbox] = await Promise.all([startReceiver(), openMailbox()]);
  backup = new PassiveCheck(launched, 'backup');
  queue = new PassiveCheck(launched, 'queue');
});

afterAll(async () => {
  await receiver?.[Symbol.asyncDispose]();
  await mailbox?.[Symbol.asyncDispose]();
});

const open = (path: string) => goTo({ browser, launched, session }, path);

/** Received notifications in order: `alert.problem box: no backup (own.backup)`. */
function told(): readonly string[] {
  return received().map(({ type, data }) => `${type} ${data.subject}`);
}

function received(): readonly {
  type: string;
  data: { subject: string; incidents: { title: string }[] };
}[] {
  return receiver.received.map(({ body }) => JSON.parse(body));
}

async function openWindow(page: Page, button: Locator): Promise<Locator> {
  const dialog = page.getByRole('dialog');
  await until(
    async () => {
      // The dialog may open during the next click and intercept it.
      if (!(await dialog.isVisible()))
        await button.click({ timeout: 2_000 }).catch(() => undefined);
      return dialog.isVisible();
    },
    (isOpen) => isOpen,
  );
  return dialog;
}

async function expectEveryLook(page: Page): Promise<void> {
  expect(await faultsInEveryLook(page)).toEqual([]);
  await page.setViewportSize(wide);
}

/** History links each entry of an alert to its page. */
const alertLink = (page) => page.locator('a[href^="/alerts/"]:not([href$="noise"])');

test('a channel is tested against a real receiver before saving, and missing fields are reported', async () => {
  const { page, faults } = await open('/alerts/channels');
  const dialog = await openWindow(page, page.getByRole('button', { name: 'New channel' }));
  await dialog.getByRole('button', { name: 'Webhook' }).click();
  await dialog.getByRole('button', { name: 'Save' }).click();
  await dialog.getByText('Enter a name').waitFor();
  await dialog.getByText(/expected a URL such as/i).waitFor();
  await dialog.getByLabel('Name').fill('Ops room');
  await dialog.getByLabel('URL', { exact: true }).fill(`http://127.0.0.1:${receiver.port}/alerts`);
  await dialog.getByRole('button', { name: 'Send a test' }).click();
  await dialog.getByText(/^Delivered after/).waitFor();
  expect(told()).toEqual([expect.stringMatching(/^alert\.test /)]);
  await dialog.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('row', { name: /Ops room/ }).waitFor();
  // The next dialog opens only after this one has closed.
  await dialog.waitFor({ state: 'hidden' });

  await openWindow(page, page.getByRole('button', { name: 'New channel' }));
  await dialog.getByRole('button', { name: /mail/i }).click();
  await dialog.getByLabel('Name').fill('On call');
  await dialog.getByLabel('To', { exact: true }).fill('ops@example.org');
  await dialog.getByLabel('From').fill('opsbro@example.org');
  await dialog.getByLabel('Server').fill('127.0.0.1');
  await dialog.getByLabel(/^Port/).fill(String(mailbox.port));
  await dialog.getByLabel('Security').selectOption('none');
  await dialog.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('row', { name: /On call/ }).waitFor();
  expect(faults).toEqual([]);
});

test('a route previews its matching alerts and recipients', async () => {
  const { page, faults } = await open('/alerts/routing');
  const dialog = await openWindow(page, page.getByRole('button', { name: 'New route' }));
  await dialog.getByLabel('Name').fill('Backups');
  await dialog.getByLabel('Checks').fill('own.*');
  await dialog.getByRole('button', { name: 'Save' }).click();
  await dialog.getByText('Select at least one channel.').waitFor();
  await dialog.getByRole('button', { name: 'On call' }).click();
  await dialog.getByRole('button', { name: 'Ops room' }).click();
  await dialog.getByText('Timing').click();
  await dialog.getByLabel('Group wait').fill('0s');
  await dialog.getByLabel('Group interval').fill('10s');
  await dialog.getByRole('button', { name: 'Save' }).click();
  const route = page.getByRole('listitem').filter({ hasText: 'Backups' });
  await route.getByText('On call, Ops room immediately').waitFor();
  await route.getByText('No current problems use this route').waitFor();

  await backup.tell('warning', 'the last backup is old');
  await route.getByText('1 current problem uses this route').waitFor();
  await openWindow(page, page.getByRole('button', { name: 'Edit Backups' }));
  await page.getByRole('combobox', { name: 'Alert to route' }).click();
  await page.getByRole('option', { name: /the last backup is old/ }).click();
  const byRoute = page.getByText('immediately, via “Backups”');
  await until(
    () => byRoute.count(),
    (channels) => channels === 2,
  );
  await page.getByText('“Backups” matches: applies to own.*').waitFor();
  expect(faults).toEqual([]);
});

test('the former address leads to the week, which shows a new rota and its override', async () => {
  const { page, faults } = await open('/alerts');
  await load(page, `${launched.url}/settings/routing?check=shop.cart#main`);
  expect(page.url()).toBe(`${launched.url}/alerts/routing?check=shop.cart#main`);
  const dialog = await openWindow(page, page.getByRole('button', { name: 'New route' }));
  await dialog.getByLabel('Name').fill('Shop');
  await dialog.getByLabel('Checks').fill('own.backup');
  await dialog.getByText(/“Shop” is unreachable, because “Backups”/).waitFor();
  await dialog.getByLabel('Checks').fill('shop.*');
  await dialog.getByText('Weekly rota').click();
  await dialog.getByRole('button', { name: 'Ops room', exact: true }).click();
  await dialog.getByRole('button', { name: 'On call', exact: true }).click();
  await dialog.getByRole('button', { name: 'Save' }).click();
  await page.getByText('Ops room is on call.').waitFor();
  await dialog.waitFor({ state: 'hidden' });

  await openWindow(page, page.getByRole('button', { name: 'Add override' }));
  await dialog.getByLabel('Channel on call').selectOption({ label: 'On call' });
  await dialog.getByRole('button', { name: 'Add override' }).click();
  const overridden = page.getByRole('list', { name: 'Days' }).getByText('On call (override)');
  await overridden.first().waitFor();
  await expectEveryLook(page);
  await page.getByRole('button', { name: /^Remove override/ }).click();
  await overridden.first().waitFor({ state: 'detached' });
  expect(faults).toEqual([]);
});

test('the week opens on critical alerts, and also says if others reach nobody', async () => {
  const { page, faults } = await open('/alerts/routing?check=other.check');
  const chooseSeverity = async (name: string) => {
    const dialog = await openWindow(page, page.getByRole('button', { name: 'Edit All alerts' }));
    await dialog.getByRole('button', { name, exact: true }).click();
    await dialog.getByRole('button', { name: 'Save' }).click();
    await dialog.waitFor({ state: 'hidden' });
  };
  const gap = page.getByText(/^Nobody is notified of/);
  await chooseSeverity('Critical');
  await gap.nth(1).waitFor();
  expect(await gap.allInnerTexts()).toEqual([
    'Nobody is notified of warning alerts in these seven days.',
    'Nobody is notified of unknown alerts in these seven days.',
  ]);
  await chooseSeverity('All');
  await gap.first().waitFor({ state: 'detached' });
  expect(faults).toEqual([]);
});

test('an alert opens live, notifies, is acknowledged and silenced, and moves to history when resolved', async () => {
  const title = `${hostname()}: no backup since Tuesday (${backup.id})`;
  const { page, faults } = await open(`/alerts?check=${backup.id}`);
  await backup.tell('critical', 'no backup since Tuesday');
  const link = page.getByRole('link', { name: title });
  await link.waitFor();
  await until(
    async () => told(),
    (titles) => titles.includes(`alert.update ${title}`),
  );

  await page.keyboard.press('j');
  await page.keyboard.press('e');
  await page.getByLabel('Comment').fill('starting it by hand');
  await page.keyboard.press('Enter');
  await page.getByRole('rowgroup').filter({ hasText: 'Acknowledged' }).getByText(title).waitFor();
  await expectEveryLook(page);

  await link.click();
  await page.getByRole('heading', { level: 1, name: title }).waitFor();
  await page.getByText(`Acknowledged by ${ada.name}`).first().waitFor();
  await page.getByText('Ops room received the alert').waitFor();
  await page.getByText('On call received the alert').waitFor();
  await expectEveryLook(page);
  await page.keyboard.press('s');
  await page.getByLabel('Reason').fill('the disk is being changed');
  await page.getByText(/Suppresses 1 current problem/).waitFor();
  const starts = page.getByLabel('Starts');
  await starts.pressSequentially('04312037');
  await page.keyboard.press('Tab');
  await page.keyboard.type('0200A');
  await page.getByRole('button', { name: 'Create silence' }).click();
  await page.getByText(/incomplete or does not exist/).waitFor();
  await starts.fill('2037-04-30T02:00');
  await starts.fill('');
  await page.getByRole('button', { name: 'Create silence' }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });

  await backup.tell('ok', 'done');
  await page.getByText(/^resolved/).waitFor();
  await page.getByText('Ops room received the resolved notification').waitFor();
  await navigate(page, `${launched.url}/history?kind=alerts&check=${backup.id}`);
  await page
    .getByRole('listitem')
    .filter({ has: alertLink(page), hasText: 'resolved' })
    .first()
    .waitFor();
  expect(faults).toEqual([]);
});

test("an item's incident opens on its chart and evidence, and silences only that item", async () => {
  writeFileSync(
    join(launched.data, 'agent/packs/local/own/checks/root.yaml'),
    `summary: The root file system
for_each: "{{collector.diskusage}}"
skip_if: "{{item.name}} != '/'"
critical_if: "{{item.pct_used}} >= 0 and {{collector.processes.count}} > 0"
critical_output: "{{item.name}} is in use"
interval: 5s
attempts: 1
`,
  );
  const { page, faults } = await open('/alerts?check=own.root');
  await page.getByRole('link', { name: `${hostname()}: / is in use` }).click();
  await page.getByRole('figure', { name: 'The root file system' }).waitFor();
  await page.getByRole('button', { name: 'Configure', exact: true }).waitFor();
  expect(await page.getByRole('button', { name: 'Edit thresholds' }).count()).toBe(0);
  const shown = await page.locator('main').innerText();
  expect(shown.match(/is in use/g)).toHaveLength(1);
  expect(shown).not.toContain('{{');
  expect(shown.indexOf('Likely cause')).toBeLessThan(shown.search(/notified/i));
  await page.getByText('How the check was evaluated').click();
  await page.getByText('critical_if', { exact: true }).waitFor();
  await page.getByRole('table', { name: 'Processes by memory' }).getByRole('row').nth(1).waitFor();
  const dialog = await openWindow(page, page.getByRole('button', { name: 'Silence', exact: true }));
  expect(await dialog.getByLabel('Items').inputValue()).toBe('/');
  await dialog.getByLabel('Reason').fill('expected');
  await dialog.getByText(/Suppresses 1 current problem/).waitFor();
  expect(faults).toEqual([]);
});

test('a search finds an inapplicable check, and a check opens with its chart', async () => {
  const { page, faults } = await open('/checks?q=cert');
  await page.getByRole('link', { name: 'tls.certificates' }).waitFor();
  await navigate(page, `${launched.url}/checks`);
  await page
    .getByRole('table', { name: 'Checks by check' })
    .getByRole('link', { name: 'linux.memory' })
    .click();
  await page.getByRole('figure').getByRole('rowheader', { name: 'warning threshold' }).waitFor();
  expect(await page.locator('main').innerText()).not.toContain('{{');
  await page.getByText('How the check was evaluated').click();
  await page.getByText('critical_if', { exact: true }).first().waitFor();
  expect(faults).toEqual([]);
});

test('a recurring silence is planned maintenance, unless the user clears that', async () => {
  const { page, faults } = await open('/alerts/silences');
  const dialog = await openWindow(page, page.getByRole('button', { name: 'New silence' }));
  const planned = dialog.getByLabel('Planned maintenance');
  expect(await planned.isChecked()).toBe(false);
  await dialog.getByRole('button', { name: 'every week' }).click();
  expect(await planned.isChecked()).toBe(true);
  await planned.uncheck();
  await dialog.getByRole('button', { name: 'every day' }).click();
  expect(await planned.isChecked()).toBe(false);
  expect(faults).toEqual([]);
});

test('each alert page can be copied as an API call', async () => {
  const { page, faults } = await open(`/history?kind=alerts&check=${backup.id}`);
  const link = alertLink(page).first();
  const alert = (await link.getAttribute('href')) ?? 'the history has no alert';
  const asked = {
    '/alerts': 'alerts.list',
    [alert]: 'alerts.one',
    '/alerts/silences': 'silences.list',
    '/history?kind=alerts': 'history.entries',
    '/alerts/noise': 'alerts.noise',
    '/alerts/channels': 'channels.list',
    '/alerts/routing': 'routes.list',
  };
  for (const [path, call] of Object.entries(asked)) {
    await navigate(page, `${launched.url}${path}`);
    const copy = await openWindow(page, page.getByRole('button', { name: 'Copy this page' }));
    await copy.getByText(`opsbro server call ${call}`).waitFor();
    await page.keyboard.press('Escape');
    await copy.waitFor({ state: 'detached' });
  }
  expect(faults).toEqual([]);
});

test('a notification pending at a server kill is sent once after restart, as is its resolution', async () => {
  const about = (titles: readonly string[]) => titles.filter((one) => one.includes(queue.id));
  await closeWindows(browser);
  // A notification that is still pending from the item's alert would share the message.
  await until(
    async () => mailbox.subjects,
    (subjects) => subjects.some((one) => one.includes('/ is in use')),
  );
  await queue.tell('critical', '10,000 wait');
  process.kill(launched.processId('dist/server/main.mjs'), 'SIGKILL');
  const { restart = expect.unreachable } = currentSite();
  await restart();
  await until(
    async () => about(mailbox.subjects),
    (subjects) => subjects.length > 0,
  );
  await queue.tell('ok', 'none waits');
  await until(
    async () => about(mailbox.subjects),
    (subjects) => subjects.some((one) => one.startsWith('Resolved')),
  );
  const problem = `${hostname()}: 10,000 wait (${queue.id})`;
  const recovery = `Resolved on ${hostname()}: none waits (${queue.id})`;
  expect(about(mailbox.subjects)).toEqual([problem, recovery]);
  // The webhook also receives this host's real alerts, which may share a message.
  const titles = () => received().flatMap(({ data }) => data.incidents.map(({ title }) => title));
  await until(
    async () => titles(),
    (all) => all.includes(recovery),
  );
  expect(about(titles())).toEqual([problem, recovery]);
});
