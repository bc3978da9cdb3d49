// Covers: app, public, next.config.ts
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { animationsFinished, openBrowser, openPage } from '../support/browser';
import { ada } from '../support/dashboard';
import { weighPage } from '../support/page-weight';
import { faultsInEveryLook, open, phone, revisit } from '../support/visitor';

const { launched, session, nodePath } = inject('sharedServer');
let browser: Browser;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser?.close());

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
      const { page, faults } = await revisit(
        { browser, launched, session },
        path.replace('{node}', nodePath),
      );
      await page.getByRole('heading', { level: 1 }).first().waitFor();
      const found = await faultsInEveryLook(page);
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
      const { page } = await revisit({ browser, launched, session }, path, { viewport: phone });
      const button = page.getByRole('button', { name, exact: true }).first();
      const dialog = page.getByRole('dialog');
      await open(button, dialog);
      // The content of a dialog may load after its frame.
      await page.waitForTimeout(500);
      await animationsFinished(page);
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
    }
    expect(found).toEqual([]);
  });

  test('opens menus that fit a phone', async () => {
    const menus = [
      ['/nodes', 'View'],
      [nodePath, 'Node actions'],
      ['/', ada.name],
    ] as const;
    for (const [path, name] of menus) {
      const { page } = await revisit({ browser, launched, session }, path, { viewport: phone });
      const menu = page.getByRole('menu');
      await open(page.getByRole('button', { name }).first(), menu);
      const box = await menu.boundingBox();
      expect(box?.x, name).toBeGreaterThanOrEqual(0);
      expect((box?.x ?? 0) + (box?.width ?? 0), name).toBeLessThanOrEqual(phone.width);
      await page.keyboard.press('Escape');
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
