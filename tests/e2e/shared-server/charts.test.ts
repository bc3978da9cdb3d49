// Covers: app/(dashboard)/dashboards, server/metrics/dashboards, server/metrics/explore
import { readFileSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { openBrowser } from '../support/browser';
import { goTo, until } from '../support/visitor';

const { launched, session, nodePath } = inject('sharedServer');
let browser: Browser;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser?.close());

const signedIn = (path: string) => goTo({ browser, launched, session }, path);

describe('charts', () => {
  test('have a table view and a linkable time range', async () => {
    const { page } = await signedIn(`${nodePath}?range=1h`);
    await page.locator('canvas').first().waitFor();
    const twin = page.getByRole('button', { name: /as a table/i }).first();
    await twin.click();
    await page.getByRole('table').first().waitFor();
    await page.getByText('15m', { exact: true }).first().click();
    await page.waitForURL(/range=15m|\/nodes\/[a-z0-9]+$/);
  });

  test('zoom together on drag, and the back button undoes it', async () => {
    const { page } = await signedIn(nodePath);
    const plot = page.locator('.u-over').first();
    await plot.waitFor();
    const box = await plot.boundingBox();
    if (box === null) throw new Error('the first chart has no place on the page');
    const y = box.y + box.height / 2;
    await page.mouse.move(box.x + box.width * 0.3, y);
    await page.mouse.down();
    await page.mouse.move(box.x + box.width * 0.7, y, { steps: 8 });
    await page.mouse.up();
    await page.waitForURL(/from=\d+.*to=\d+/);
    await page.goBack();
    await page.waitForURL((url) => !url.search.includes('from='));
  });

  test('lead from Explore to a custom dashboard with a shared crosshair and wall mode', async () => {
    for (const metric of ['load1', 'load5']) {
      const { page } = await signedIn(`/dashboards/explore?t=*.loadaverage.${metric}&range=15m`);
      await page.locator('figure canvas').waitFor();
      await page.getByRole('button', { name: 'Add to a dashboard' }).click();
      await page.getByLabel('Panel title').fill(metric);
      await page.getByRole('dialog').locator('input[name=name]').fill('Wall');
      await page.getByRole('button', { name: 'Add', exact: true }).click();
      await page.waitForURL(/dashboards\/wall/);
    }
    const { page } = await signedIn('/dashboards/wall?kiosk=true');
    const other = page.getByRole('figure', { name: 'load5' });
    await other.locator('canvas').waitFor();
    await page.getByRole('banner').waitFor({ state: 'hidden' });
    await page.getByRole('figure', { name: 'load1' }).locator('.u-over').hover();
    await other
      .locator('figcaption')
      .getByText(/\d\d:\d\d:\d\d/)
      .waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('banner').waitFor();
  });

  test('are found by metric name and export their numbers, by keyboard alone', async () => {
    const { page, faults } = await signedIn('/dashboards/explore');
    await page.getByRole('button', { name: 'Load', exact: true }).waitFor();
    await page.getByRole('searchbox', { name: 'Find a metric' }).fill('load5');
    await page.getByRole('button', { name: 'load5', exact: true }).press('Enter');
    await page.waitForURL(/loadaverage\.load5/);
    await page.getByRole('figure').locator('canvas').waitFor();
    await page.getByRole('button', { name: /^Actions for/ }).press('Enter');
    const saved = page.waitForEvent('download');
    await page.getByRole('menuitem', { name: 'Save as CSV' }).press('Enter');
    const csv = readFileSync(await (await saved).path(), 'utf8');
    expect(csv).toMatch(/^time,.*\r\n\d{4}-\d\d-\d\dT/);
    expect(faults).toEqual([]);
  });

  test('accept PromQL in Explore and in a panel, and show its warnings', async () => {
    const { page, faults } = await signedIn('/dashboards/explore?range=15m');
    await page.getByRole('button', { name: 'Load', exact: true }).waitFor();
    const run = page.getByRole('button', { name: 'Run', exact: true });
    await until(async () => {
      await page.getByLabel('New query').fill('max by (node) (changes(loadaverage_load1[30d]))');
      return run.isEnabled();
    }, Boolean);
    await run.click();
    await page.locator('figure canvas').waitFor();
    await page.getByText('The result is incomplete').waitFor();
    await page.getByRole('button', { name: 'Add to a dashboard' }).click();
    await page.getByLabel('Panel title').fill('Changes');
    await page.getByRole('dialog').locator('input[name=name]').fill('promql');
    await page.getByRole('button', { name: 'Add', exact: true }).click();
    await page.waitForURL(/dashboards\/promql/);
    const panel = page.getByRole('figure', { name: 'Changes' });
    await panel.locator('canvas').waitFor();
    await panel.getByText('The result is incomplete').waitFor();
    expect(faults).toEqual([]);
  });
});
