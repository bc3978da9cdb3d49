// Covers: app, scripts/lib/demo
import { readdirSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { NODE_TABS } from '@/app/_components/node-sections';
import { load, openBrowser } from './support/browser';
import { consoleApi } from './support/console-api';
import { createAdminSession } from './support/first-admin';
import { type Launched, launch } from './support/launched';
import { visit } from './support/visitor';

const WORDS_MAX = 400;
const TABS_MAX = 30;
/** The demo's agents report this machine's load, so parallel tests would add alerts to every node. */
const LOAD_CHECKS = ['linux.cpu', 'linux.load-average'];

/** Every page without a parameter, so that a new one is checked too. */
const FIXED_PAGES = readdirSync('app/(dashboard)', { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('page.tsx') && !file.includes('['))
  .map((file) => `/${file.replace(/\/?page\.tsx$/, '')}`)
  // These need a query that names their subject.
  .filter((path) => !path.startsWith('/compliance/access/'));

const SUBJECT_PAGES = [
  ...['web-2', 'ops-1'].flatMap((node) => NODE_TABS.map(({ path }) => `/nodes/${node}${path}`)),
  ...['/checks/linux.memory', '/checks/shop.availability', '/cluster/services/shop'],
  ...['/packs/linux', '/packs/shop', '/nodes/groups/linux', '/dashboards/linux.linux'],
];

let launched: Launched;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  launched = await launch({
    options: ['--demo', '--agent', 'on', '--name', 'ops-1'],
    hasOwnData: true,
  });
  for (const check of LOAD_CHECKS) {
    const edit = { check, scope: {}, enabled: false };
    // The server knows a check once an agent has reported it.
    await vi.waitFor(() => consoleApi(launched).packs.setThresholds.mutate(edit), {
      timeout: 300_000,
      interval: 1_000,
    });
  }
  browser = await openBrowser();
  ({ page } = await visit({ browser, launched, session: await createAdminSession(launched) }, '/'));
});

afterAll(async () => {
  await browser?.close();
  await launched?.stop();
});

/** Numbers count as words. */
async function wordsOf(path: string): Promise<number> {
  await load(page, `${launched.url}${path}`);
  // Cards and charts load after the page.
  await page.waitForTimeout(1_000);
  const text = await page.getByRole('main').innerText();
  return text.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
}

test('no page of the demo opens with more than 400 words, and there are at most 30 tabs', async () => {
  const { rows } = await consoleApi(launched).alerts.list.query({});
  const tooLong: Record<string, number> = {};
  const tabs = new Set<string>();
  for (const path of [...FIXED_PAGES, ...SUBJECT_PAGES, `/alerts/${rows[0]?.id}`]) {
    const words = await wordsOf(path);
    if (words > WORDS_MAX) tooLong[path] = words;
    const links = await page
      .locator('main nav > ul a')
      .evaluateAll((all) =>
        all.map((link) => `${link.closest('nav')?.ariaLabel}: ${link.textContent}`),
      );
    for (const link of links) tabs.add(link);
  }
  expect(tooLong).toEqual({});
  expect(tabs).toContain('Node sections: Summary');
  expect(tabs.size, [...tabs].join(', ')).toBeLessThanOrEqual(TABS_MAX);
});
