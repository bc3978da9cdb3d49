// Covers: app, public, next.config.ts
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { animationsFinished, openBrowser, openPage, seriousFaults } from '../support/browser';
import { ada } from '../support/dashboard';
import { weighPage } from '../support/page-weight';
import { faultsInEveryLook, goTo, open, phone, revisit, wide } from '../support/visitor';

const { launched, session, nodePath } = inject('sharedServer');
let browser: Browser;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser?.close());

/** By page, the button that opens its dialog. */
const DIALOGS: Readonly<Record<string, string>> = {
  '/nodes': 'Add a node',
  '/nodes/groups/linux': 'Add nodes',
  '/monitors': 'Add monitor',
  '{node}': 'Edit',
  '/settings/users': 'Invite',
  '/settings/tokens': 'New token',
  '/settings/enrolment': 'New key',
  '/alerts/silences': 'New silence',
  '/alerts/channels': 'New channel',
  '/alerts/routing': 'New route',
  '/cluster': 'New zone',
  '/cluster/services': 'New service',
  '/settings/account': 'Turn on',
};

/** The dialogs with controls of their own, which axe also checks. */
const AUDITED_DIALOGS = ['Add a node', 'New silence', 'New channel'];

/** By page, the button that opens its menu. */
const MENUS: Readonly<Record<string, string>> = {
  '/nodes': 'View',
  '{node}': 'Node actions',
  '/': ada.name,
};

/** Other tests check that these load as documents without errors, so a link is enough here. */
const LOADED_ELSEWHERE = [
  // hostile.test.ts
  ...['/', '/nodes', '{node}/agent?part=collectors', '{node}/agent?part=facts', '{node}/history'],
  ...['account', 'tokens', 'enrolment', 'users', 'audit', 'backups', 'health'].map(
    (name) => `/settings/${name}`,
  ),
  // kv-store.test.ts, parts/pushed-packs.ts and parts/alerts.ts
  ...['/cluster?part=keys', '/packs/linux', '/alerts/routing'],
];

const SMALL_PHONE = { width: 375, height: 667 };

/** Whether the last button can be clicked without scrolling. */
function hasButtonInView(dialog: Element): boolean {
  const button = [...dialog.querySelectorAll('button')].at(-1);
  button?.closest('.overflow-y-auto')?.scrollTo(0, 0);
  const { left = 0, bottom = 0 } = button?.getBoundingClientRect() ?? {};
  return document.elementFromPoint(left + 8, bottom - 4) === button;
}

async function footerFaults(page: Page): Promise<string[]> {
  const found: string[] = [];
  for (const size of [wide, SMALL_PHONE]) {
    await page.setViewportSize(size);
    if (!(await page.getByRole('dialog').evaluate(hasButtonInView)))
      found.push(`hides its main button at ${size.width}x${size.height}`);
  }
  await page.setViewportSize(phone);
  return found;
}

/** A dialog must fit a phone, show its main button, close on Escape and return the focus. */
async function dialogFaults(page: Page, name: string): Promise<string[]> {
  const button = page.getByRole('button', { name, exact: true }).first();
  const dialog = page.getByRole('dialog');
  await open(button, dialog);
  // The content of a dialog may load after its frame.
  await page.waitForTimeout(500);
  await animationsFinished(page);
  const found = AUDITED_DIALOGS.includes(name) ? await seriousFaults(page) : [];
  const box = await dialog.evaluate((element) => {
    const { left, top, right, bottom } = element.getBoundingClientRect();
    const inner = [...element.querySelectorAll('*')].filter((one) => {
      return one.scrollWidth > one.clientWidth && getComputedStyle(one).overflowX === 'auto';
    });
    return { left, top, right, bottom, sideways: inner.length };
  });
  const isWithin =
    box.left >= 0 && box.top >= 0 && box.right <= phone.width && box.bottom <= phone.height;
  if (!isWithin || box.sideways > 0) found.push(`does not fit: ${JSON.stringify(box)}`);
  found.push(...(await footerFaults(page)));
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  const hasFocus = await button.evaluate((element) => element === document.activeElement);
  if (!hasFocus) found.push('did not return the focus');
  return found.map((fault) => `dialog ${name}: ${fault}`);
}

/** A menu must fit a phone. */
async function menuFaults(page: Page, name: string): Promise<string[]> {
  const menu = page.getByRole('menu');
  await open(page.getByRole('button', { name }).first(), menu);
  const box = await menu.boundingBox();
  await page.keyboard.press('Escape');
  const isWithin = box !== null && box.x >= 0 && box.x + box.width <= phone.width;
  return isWithin ? [] : [`menu ${name}: does not fit: ${JSON.stringify(box)}`];
}

test('a form is not submitted while its group expression is invalid', async () => {
  const { page } = await revisit({ browser, launched, session }, '/alerts/silences');
  const dialog = page.getByRole('dialog');
  await open(page.getByRole('button', { name: 'New silence' }).first(), dialog);
  const field = dialog.getByRole('combobox', { name: 'In groups' });
  await field.fill('web &');
  const isRefused = await field.evaluate((input: HTMLInputElement) => {
    let hasReachedPage = false;
    document.addEventListener('submit', () => {
      hasReachedPage = true;
    });
    input.form?.dispatchEvent(new SubmitEvent('submit', { bubbles: true, cancelable: true }));
    return !hasReachedPage;
  });
  expect(isRefused).toBe(true);
  await field.and(page.locator('[aria-invalid=true]')).waitFor();
});

describe('every page', () => {
  /** Node pages use the host that runs the test. */
  const paths = [
    '/',
    '/nodes',
    '{node}',
    '/alerts',
    '/alerts/silences',
    '/history?kind=alerts',
    '/alerts/noise',
    '/checks?state=any',
    '/checks?view=node',
    '/checks?group=no%20%26',
    '/checks/linux.memory',
    '/checks/rules',
    '/compliance',
    '/compliance?view=matrix',
    '/compliance?view=group',
    '/compliance/waivers',
    '/compliance/access',
    '/compliance/access?view=keys',
    '/compliance/access/remove?account=nobody',
    '{node}/compliance',
    '{node}/checks',
    '{node}/agent?part=collectors',
    '{node}/agent?part=facts',
    '{node}/history',
    '{node}/agent?part=config',
    '/nodes/groups',
    '/nodes/groups/linux',
    '/cluster/services',
    '/updates',
    '/cluster?part=topology&view=raft',
    '/monitors',
    '/reports/availability',
    '/status-page',
    '/dashboards',
    '/dashboards/linux.linux',
    '{node}/workloads',
    '/dashboards/explore',
    '/disks',
    '/compliance/new',
    '/compliance/new?job=file-line',
    '/dashboards/explore?t=*.loadaverage.load1;threshold(4)&compare=period',
    '/packs',
    '/cluster?part=keys',
    '/cluster?part=locks',
    '/cluster?part=files',
    '/deployments',
    '/packs/linux',
    '/packs/editor',
    '/packs/editor?file=linux/checks/memory.yaml',
    '/?at=1',
    '/history',
    '/history?view=compare',
    '/history?check=linux.memory',
    '/nodes/inventory?kind=certificates',
    '/lab',
    '/lab/functions',
    '/settings/account',
    '/settings/tokens',
    '/settings/enrolment',
    '/alerts/channels',
    '/alerts/routing',
    '/cluster',
    '/settings/users',
    '/settings/audit',
    '/settings/backups',
    '/settings/health',
  ];

  test.each(paths)(
    '%s has no errors, serious axe violations or horizontal overflow, and its dialog and menu fit a phone',
    async (path) => {
      const { page, faults } = await (LOADED_ELSEWHERE.includes(path) ? goTo : revisit)(
        { browser, launched, session },
        path.replace('{node}', nodePath),
      );
      await page.getByRole('heading', { level: 1 }).first().waitFor();
      const found = await faultsInEveryLook(page);
      await page.setViewportSize(phone);
      if (DIALOGS[path]) found.push(...(await dialogFaults(page, DIALOGS[path])));
      if (MENUS[path]) found.push(...(await menuFaults(page, MENUS[path])));
      expect([...faults, ...found]).toEqual([]);
    },
  );

  test.each(['{node}', '/dashboards/linux.linux', '/dashboards/explore?t=*.loadaverage.load1'])(
    '%s draws its charts with less than 250 kB of script, compressed',
    async (path) => {
      const { page } = await openPage(browser, launched.url, { storageState: session });
      const weigh = await weighPage(page);
      await page.goto(`${launched.url}${path.replace('{node}', nodePath)}`);
      await page.locator('figure canvas').first().waitFor();
      const { Script = 0 } = weigh();
      await page.context().close();
      expect(Script).toBeGreaterThan(100_000);
      expect(Script).toBeLessThan(250_000);
    },
  );

  test('the Overview loads with less than 250 kB of script, compressed', async () => {
    const { page } = await openPage(browser, launched.url, { storageState: session });
    const weigh = await weighPage(page);
    await page.goto(launched.url);
    await page.getByRole('heading', { level: 1, name: 'Overview' }).waitFor();
    const { Script = 0 } = weigh();
    await page.context().close();
    expect(Script).toBeGreaterThan(100_000);
    expect(Script).toBeLessThan(250_000);
  });

  test.each([
    ['/login', 'Sign in'],
    ['/invite', ''],
    ['/invite#no-such-code', 'This link is no longer valid'],
  ])('%s passes the same checks when signed out', async (path, name) => {
    const { page, faults } = await openPage(browser, launched.url);
    await page.goto(`${launched.url}${path}`);
    await page.getByRole('heading', { level: 1, name }).first().waitFor();
    const found = await faultsInEveryLook(page);
    await page.context().close();
    expect([...faults, ...found]).toEqual([]);
  });
});

test.each([
  ['/nodes/roles', '/cluster/services'],
  ['/nodes/roles/shop.web?page=2', '/cluster/services/shop.web?page=2'],
  ['/nodes/topology?view=raft&zone=paris', '/cluster?view=raft&zone=paris&part=topology'],
  ['/settings/zones', '/cluster'],
  ['/packs/kv?prefix=web', '/cluster?prefix=web&part=keys'],
  ['/cluster/locks', '/cluster?part=locks'],
  ['/packs/revisions?scope=global', '/deployments?scope=global'],
  ['/timeline', '/history'],
  ['/nodes/web-1/services', '/nodes/web-1/workloads'],
  ['/nodes/web-1/facts', '/nodes/web-1/agent?part=facts'],
])('the former address %s redirects to %s', async (former, current) => {
  const response = await fetch(`${launched.url}${former}`, { redirect: 'manual' });
  const { pathname, search } = new URL(response.headers.get('location') ?? '', launched.url);
  expect([response.status, pathname + search]).toEqual([308, current]);
});

test('a group may have the name of a former node tab', async () => {
  const { page } = await revisit({ browser, launched, session }, '/nodes/groups/cluster');
  expect(new URL(page.url()).pathname).toBe('/nodes/groups/cluster');
});

test('the default icon path, which browsers request during navigation, serves the icon', async () => {
  const response = await fetch(`${launched.url}/favicon.ico`);
  expect([response.status, response.headers.get('content-type')]).toEqual([200, 'image/svg+xml']);
});
