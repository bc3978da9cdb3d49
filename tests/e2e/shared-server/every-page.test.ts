// Covers: app, public, next.config.ts
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { openBrowser, openPage, overflowPx, seriousFaults } from '../support/browser';
import { ada } from '../support/dashboard';
import { weighPage } from '../support/page-weight';
import { phone, until, visit, wide } from '../support/visitor';

const { launched, session, nodePath } = inject('sharedServer');
let browser: Browser;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser?.close());

/** Time for charts to redraw and colour transitions to finish. */
const SETTLED_MS = 400;

/** Each width and colour scheme once, since overflow does not depend on colours. */
const looks = [
  { name: 'wide and light', viewport: wide, colorScheme: 'light' as const },
  { name: '375 pixels and dark', viewport: phone, colorScheme: 'dark' as const },
];

/** Problems on an open page, each with its width and colour scheme. */
async function faultsInEveryLook(page: Page): Promise<string[]> {
  const found: string[] = [];
  for (const { name, viewport, colorScheme } of looks) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    // Contrast is too low in the middle of a colour transition.
    await page.waitForTimeout(SETTLED_MS);
    const overflow = await overflowPx(page);
    const all = await seriousFaults(page);
    if (overflow > 0) all.push(`${overflow} px too wide`);
    found.push(...all.map((fault) => `${name}: ${fault}`));
  }
  return found;
}

/** A click before hydration is lost. */
async function opened(button: Locator, what: Locator): Promise<void> {
  await until(
    async () => {
      if (!(await what.isVisible())) await button.click({ timeout: 5_000 }).catch(() => undefined);
      return what.isVisible();
    },
    (isOpen) => isOpen,
  );
}

describe('every page', () => {
  /** Node pages use the host that runs the test. */
  const paths = [
    '/',
    '/nodes',
    '/nodes?add=true',
    '{node}',
    '/alerts',
    '/alerts?group=no%20%26',
    '/alerts/silences',
    '/alerts/silences?new=true',
    '/alerts/history',
    '/alerts/noise',
    '/checks',
    '/checks?state=any',
    '/checks?view=node',
    '/checks?group=no%20%26',
    '/checks/linux.memory',
    '/checks/rules',
    '/compliance',
    '/compliance?view=matrix',
    '/compliance?view=group',
    '{node}/compliance',
    '{node}/checks',
    '{node}/collectors',
    '{node}/facts',
    '{node}/timeline',
    '{node}/config',
    '/nodes/groups',
    '/nodes/groups/linux',
    '/nodes/roles',
    '/updates',
    '/nodes/topology?view=raft',
    '/monitors',
    '/reports/availability',
    '/status-page',
    '/dashboards',
    '/dashboards/linux.linux',
    '{node}/dashboards',
    '/dashboards/explore',
    '/dashboards/explore?t=*.loadaverage.load1;threshold(4)&compare=period',
    '/packs',
    '/packs/kv',
    '/packs/kv?key=',
    '/packs/revisions',
    '/packs/linux',
    '/?at=1',
    '/timeline',
    '/timeline/changes',
    '/nodes/compare',
    '/timeline?kind=state,push&zone=default',
    '/lab',
    '/lab/functions',
    '/settings/account',
    '/settings/tokens',
    '/settings/enrolment',
    '/settings/channels',
    '/settings/routing',
    '/settings/zones',
    '/settings/users',
    '/settings/audit',
    '/settings/backups',
    '/settings/health',
    '/settings/about',
  ];

  test.each(paths)(
    '%s has no errors, serious axe violations or horizontal overflow across widths and themes',
    async (path) => {
      const { page, faults } = await visit(
        { browser, launched, session },
        path.replace('{node}', nodePath),
      );
      await page.getByRole('heading', { level: 1 }).first().waitFor();
      const found = await faultsInEveryLook(page);
      await page.context().close();
      expect([...faults, ...found]).toEqual([]);
    },
  );

  test.each([
    '{node}',
    '{node}/dashboards',
    '/dashboards/linux.linux',
    '/dashboards/explore?t=*.loadaverage.load1',
  ])('%s draws its charts with less than 250 kB of script, compressed', async (path) => {
    const { page } = await openPage(browser, launched.url, { storageState: session });
    const weigh = await weighPage(page);
    await page.goto(`${launched.url}${path.replace('{node}', nodePath)}`);
    await page.locator('figure canvas').first().waitFor();
    const { Script = 0 } = weigh();
    await page.context().close();
    expect(Script).toBeGreaterThan(100_000);
    expect(Script).toBeLessThan(250_000);
  });

  test('opens dialogs that fit a phone, close on Escape and give the focus back', async () => {
    const dialogs = [
      ['/nodes', 'Add a node'],
      [nodePath, 'Edit'],
      ['/settings/users', 'Invite'],
      ['/settings/tokens', 'New token'],
      ['/settings/enrolment', 'New key'],
      ['/alerts/silences', 'New silence'],
      ['/settings/channels', 'New channel'],
      ['/settings/routing', 'New route'],
      ['/settings/zones', 'New zone'],
      ['/settings/account', 'Turn on'],
    ] as const;
    const found: string[] = [];
    for (const [path, name] of dialogs) {
      const { page } = await visit({ browser, launched, session }, path, { viewport: phone });
      const button = page.getByRole('button', { name, exact: true }).first();
      const dialog = page.getByRole('dialog');
      await opened(button, dialog);
      // Wait for the slide-in animation.
      await page.waitForTimeout(500);
      const box = await dialog.evaluate((element) => {
        const { left, top, right, bottom } = element.getBoundingClientRect();
        const inner = [...element.querySelectorAll('*')].filter((one) => {
          return one.scrollWidth > one.clientWidth && getComputedStyle(one).overflowX === 'auto';
        });
        return { left, top, right, bottom, sideways: inner.length };
      });
      const isWithin = box.left >= 0 && box.top >= 0 && box.right <= 375 && box.bottom <= 812;
      if (!isWithin || box.sideways > 0) found.push(`${path}: ${name}: ${JSON.stringify(box)}`);
      await page.keyboard.press('Escape');
      await dialog.waitFor({ state: 'detached' });
      const hasFocus = await button.evaluate((element) => element === document.activeElement);
      if (!hasFocus) found.push(`${path}: ${name} did not get the focus back`);
      await page.context().close();
    }
    expect(found).toEqual([]);
  }, 180_000);

  test('opens menus that fit a phone', async () => {
    const menus = [
      ['/nodes', 'View'],
      [nodePath, 'Node actions'],
      ['/', ada.name],
    ] as const;
    for (const [path, name] of menus) {
      const { page } = await visit({ browser, launched, session }, path, { viewport: phone });
      const menu = page.getByRole('menu');
      await opened(page.getByRole('button', { name }).first(), menu);
      const box = await menu.boundingBox();
      expect(box?.x, name).toBeGreaterThanOrEqual(0);
      expect((box?.x ?? 0) + (box?.width ?? 0), name).toBeLessThanOrEqual(phone.width);
      await page.keyboard.press('Escape');
      await page.context().close();
    }
  });

  test.each(['/login', '/invite', '/invite#no-such-code'])(
    '%s passes the same checks when signed out',
    async (path) => {
      const { page, faults } = await openPage(browser, launched.url);
      await page.goto(`${launched.url}${path}`);
      await page.getByRole('heading', { level: 1 }).first().waitFor();
      const found = await faultsInEveryLook(page);
      await page.context().close();
      expect([...faults, ...found]).toEqual([]);
    },
  );
});
