import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hydrated, load, navigate, openPage } from '../support/browser';
import { consoleApi } from '../support/console-api';
import { ada } from '../support/dashboard';
import type { Launched } from '../support/launched';
import { currentSite } from '../support/site';
import { goTo, openPalette, revisit, until, visit } from '../support/visitor';

let launched: Launched;
let browser: Browser;
let session: string;
let nodeId: string;
let nodePath: string;

beforeAll(() => {
  ({ launched, browser, session, nodeId } = currentSite());
  nodePath = `/nodes/${nodeId}`;
});

afterAll(async () => {
  const edit = { nodeId, displayName: '', groups: [], collectorIntervalsMs: {} };
  await consoleApi(launched).nodes.edit.mutate(edit);
});

const loaded = (path: string) => revisit({ browser, launched, session }, path);
const signedIn = (path: string) => goTo({ browser, launched, session }, path);
const inNewWindow = (path: string) => visit({ browser, launched, session }, path);

describe('signing in', () => {
  test('replaces the used setup link, returns to the requested page and ends with signing out', async () => {
    const { page } = await openPage(browser, launched.url);
    await page.goto(launched.setUpLink ?? '');
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    await load(page, `${launched.url}/settings/health`);
    await page.getByLabel('Email').fill(ada.email);
    await page.getByLabel('Password', { exact: true }).fill('wrong horse battery');
    await page.keyboard.press('Enter');
    await page.getByText('Incorrect email or password.').waitFor();
    await page.getByLabel('Password', { exact: true }).fill(ada.password);
    await page.keyboard.press('Enter');
    await page.waitForURL(`${launched.url}/settings/health`);
    await hydrated(page);
    await page.getByRole('button', { name: ada.name }).click();
    await page.getByRole('menuitem', { name: 'Sign out' }).click();
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    await page.goto(`${launched.url}/`);
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    await page.context().close();
  });
});

describe('a page', () => {
  test('that does not exist shows an error inside the app shell', async () => {
    for (const path of ['/nowhere', '/nodes/aaaaaaaaaaaaaaaaaaaaaaaaaa']) {
      const { page } = await loaded(path);
      await page.getByRole('heading', { name: 'Page not found' }).waitFor();
      expect(await page.getByRole('link', { name: 'Overview' }).count()).toBeGreaterThan(0);
      await until(
        () => page.title(),
        (title) => /not found|no such/i.test(title),
      );
    }
  });
});

describe('displayed data', () => {
  test('matches what the host reports', async () => {
    const { page } = await signedIn(nodePath);
    await page.getByRole('button', { name: 'Host details' }).click();
    const body = await until(
      () => page.locator('main').innerText(),
      (text) => /Memory\n[\d.]+ GiB/.test(text),
    );
    const kernel = readFileSync('/proc/sys/kernel/osrelease', 'utf8').trim();
    const totalKib = Number(/MemTotal:\s+(\d+)/.exec(readFileSync('/proc/meminfo', 'utf8'))?.[1]);
    expect(body).toContain(kernel);
    expect(body).toContain(`${(totalKib / 1024 / 1024).toFixed(1)} GiB`);
  });

  test('on Overview includes the services and the audit, without an alarm', async () => {
    const { page } = await loaded('/');
    const services = page.getByRole('region', { name: 'Services' });
    await services
      .getByText(/No services found yet|\d+ of \d+ healthy/)
      .first()
      .waitFor();
    const all = services.getByRole('link', { name: 'All services' });
    expect(await all.getAttribute('href')).toBe('/cluster/services');
    const audit = page.getByRole('region', { name: 'Compliance audit' });
    await until(
      () => audit.innerText(),
      (text) => /[1-9]\d* rules audited\s+\d+ compliant\s+\d+ failing/.test(text),
    );
    expect(await audit.innerText()).toContain('The built-in rules only report');
    expect(await audit.locator('.text-warning, .text-critical').count()).toBe(0);
  });

  test('updates live, resetting the age of the last report, except while paused', async () => {
    const { page } = await signedIn('/nodes');
    const row = page.getByRole('row', { name: new RegExp(hostname()) });
    const ageOf = async () => Number(/(\d+) s\b/.exec(await row.innerText())?.[1] ?? '0');
    const before = await until(ageOf, (age) => age >= 3);
    await until(ageOf, (age) => age < before);

    await page.getByRole('button', { name: 'Live', exact: true }).click();
    const held = await row.innerText();
    // Longer than the report interval.
    await page.waitForTimeout(12_000);
    expect(await row.innerText()).toBe(held);
    await page.getByRole('button', { name: /^Paused/ }).click();
    await until(
      () => row.innerText(),
      (text) => text !== held,
    );
  });
});

describe('the shell', () => {
  test('finds a node from anywhere, by keyboard alone', async () => {
    const { page } = await signedIn('/settings/account');
    await page.getByRole('heading', { level: 1 }).first().waitFor();
    await openPalette(page);
    await page.getByRole('combobox').fill(hostname());
    await page.getByRole('option', { name: hostname(), selected: true }).waitFor();
    await page.keyboard.press('Enter');
    await page.waitForURL(`${launched.url}${nodePath}`);
  });

  test('copies a page as a link, a command, curl and TypeScript, by keyboard alone', async () => {
    const { page } = await signedIn('/nodes?q=web');
    await page.getByRole('heading', { level: 1 }).first().waitFor();
    await page.keyboard.press('.');
    const copy = page.getByRole('dialog', { name: 'Copy this page as' });
    await copy.getByText(`${launched.url}/nodes?q=web`).waitFor();
    await copy.getByText('opsbro server call nodes.list').waitFor();
    await copy.getByRole('radio', { name: 'Command' }).focus();
    await page.keyboard.press('ArrowRight');
    await copy.getByText('--data-urlencode').waitFor();
    await page.keyboard.press('ArrowRight');
    await copy.getByText('opsbro.nodes.list.query(').waitFor();
    await page.keyboard.press('Escape');
    await copy.waitFor({ state: 'detached' });
  });

  test('applies the selected theme from the first paint', async () => {
    const { page } = await signedIn('/settings/account');
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      await page.reload();
      expect(await page.evaluate(() => document.documentElement.dataset.theme)).toBe(colorScheme);
    }
    await hydrated(page);
  });
});

describe('the list of nodes', () => {
  test('keeps its filter and sort order in the URL', async () => {
    const { page } = await loaded('/nodes');
    await page.keyboard.press('/');
    await page.keyboard.type('no-such-node');
    await page.waitForURL(/q=no-such-node/);
    await page
      .getByText(/no matching nodes/i)
      .first()
      .waitFor();
    await page.reload();
    expect(await page.locator('[data-filter]').inputValue()).toBe('no-such-node');
    await page.goto(`${launched.url}/nodes?sort=cpu&dir=desc`);
    await page.locator('th[aria-sort="descending"]', { hasText: 'CPU' }).waitFor();
  });
});

describe('configuration', () => {
  test('reaches the agent, which applies and confirms it without a restart', async () => {
    const { page } = await signedIn(nodePath);
    await page.getByRole('button', { name: 'Edit' }).click();
    await page.getByLabel('Display name').fill('the machine here');
    await page.getByLabel('Groups').fill('web canary');
    await page.getByRole('button', { name: 'Save and apply' }).click();
    await page.getByText('The agent has applied the settings.').waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('heading', { name: 'the machine here' }).waitFor();
    await navigate(page, `${launched.url}/nodes?group=canary`);
    await page.getByRole('link', { name: 'the machine here' }).first().waitFor();
  });

  test('of groups is changed for selected nodes, and on the page of a group', async () => {
    const { page } = await signedIn('/nodes');
    const dialog = page.getByRole('dialog');
    const { name } = await consoleApi(launched).nodes.find.query({ nodeId });
    const isAssigned = async (): Promise<boolean> =>
      (await consoleApi(launched).nodes.find.query({ nodeId })).groups.includes('shop');
    async function submit(label: string): Promise<void> {
      await dialog.getByRole('button', { name: label }).click();
      await dialog.waitFor({ state: 'detached' });
    }
    async function changeSelected(action: string, label: string): Promise<void> {
      await page.getByRole('checkbox', { name: `Select ${name}`, exact: true }).check();
      await page.getByRole('button', { name: action }).click();
      await dialog.getByLabel('Group', { exact: true }).fill('shop');
      await submit(label);
    }
    await changeSelected('Add to group', 'Add 1 node');
    expect(await isAssigned()).toBe(true);

    await navigate(page, `${launched.url}/nodes/groups/shop`);
    await page.getByRole('button', { name: `Remove ${name} from shop` }).click();
    await submit('Remove 1 node');
    await page.getByText('No nodes in shop').waitFor();
    await page.getByRole('button', { name: 'Add nodes' }).click();
    await dialog.getByRole('checkbox', { name, exact: true }).check();
    await submit('Add 1 node');
    expect(await isAssigned()).toBe(true);

    await navigate(page, `${launched.url}/nodes`);
    await changeSelected('Remove from group', 'Remove 1 node');
    expect(await isAssigned()).toBe(false);
  });
});

describe('when live updates stop', () => {
  test('the page shows a notice, keeps its data and reconnects', async () => {
    const { page } = await signedIn('/');
    await page
      .getByText(/\d %|\d%/)
      .first()
      .waitFor();
    const server = launched.processId('dist/server/main.mjs');
    process.kill(server, 'SIGSTOP');
    try {
      await page.getByText(/Live updates lost/).waitFor();
      expect(await page.getByText(/\d %|\d%/).count()).toBeGreaterThan(0);
    } finally {
      process.kill(server, 'SIGCONT');
    }
    await page.getByText(/Live updates lost/).waitFor({ state: 'detached' });
  });
});

describe('when the server does not answer', () => {
  test('a list shows an error and keeps its data', async () => {
    const { page } = await loaded('/nodes');
    await page.getByRole('row', { name: /GiB/ }).waitFor();
    await page.route('**/api/trpc/**', (route) => route.abort());
    await page.getByRole('columnheader', { name: 'CPU' }).getByRole('button').click();
    await page
      .getByText(/The server is not responding\. .* Showing the last loaded data/)
      .waitFor();
    expect(await page.getByText('Failed to fetch').count()).toBe(0);
    expect(await page.getByRole('row', { name: /GiB/ }).count()).toBe(1);
    await page.unroute('**/api/trpc/**');
  });

  test('a dialog whose code fails to load shows an error page that recovers', async () => {
    const { page } = await inNewWindow('/settings/users');
    const invite = page.getByRole('button', { name: 'Invite' });
    await invite.waitFor();
    await page.route('**/*', (route) => route.abort());
    await invite.click();
    await page.getByText('Part of this page failed to load').waitFor();
    const again = page.getByRole('button', { name: 'Reload page' });
    await again.click();
    await page.getByText('The server is still not responding.').waitFor();
    await page.unroute('**/*');
    await again.click();
    await invite.waitFor();
    await page.context().close();
  });
});

describe('a node that stops reporting', () => {
  test('is shown as stale with its last values and recovers automatically', async () => {
    const { page } = await signedIn('/nodes');
    const { page: timeline } = await inNewWindow(`${nodePath}/history`);
    const agent = launched.processId('dist/agent/opsbro.mjs');
    const row = page.getByRole('row', { name: /GiB/ });
    process.kill(agent, 'SIGSTOP');
    try {
      await until(
        () => row.innerText(),
        (text) => /no data/i.test(text) && /GiB/.test(text),
      );
      await timeline
        .getByText(/has not reported for/)
        .first()
        .waitFor();
    } finally {
      process.kill(agent, 'SIGCONT');
    }
    await until(
      () => row.innerText(),
      (text) => /live/i.test(text),
    );
    await timeline
      .getByText(/resumed reporting/)
      .first()
      .waitFor();
    await timeline.context().close();
  });
});
