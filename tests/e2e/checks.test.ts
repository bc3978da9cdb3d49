// Covers: app/(dashboard)/checks, server/monitoring/checks
import { execFileSync } from 'node:child_process';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openBrowser } from './support/browser';
import { signUp } from './support/dashboard';
import { type Launched, launch } from './support/launched';
import { personApi } from './support/person-api';
import { revisit, until } from './support/visitor';

let launched: Launched;
let browser: Browser;
let session: string;

beforeAll(async () => {
  [launched, browser] = await Promise.all([launch(), openBrowser()]);
  ({ session } = await signUp(browser, launched));
});

afterAll(async () => {
  await browser?.close();
  await launched?.[Symbol.asyncDispose]();
});

/** Changes a threshold at the local level of the host, as a user would. */
function setParameter(name: string, value: number): void {
  const words = ['packs', 'parameters', 'set', 'linux', name, String(value)];
  const data = ['--data', join(launched.data, 'agent')];
  execFileSync(process.execPath, ['dist/agent/opsbro.mjs', ...words, ...data]);
}

/** A failure is confirmed after three attempts, 30 seconds apart. */
const LIVE_MS_MAX = 180_000;

test(
  'a check fails live, its page shows the value and source, and it recovers',
  async () => {
    const { page, faults } = await revisit({ browser, launched, session }, '/checks?state=any');
    const row = page.getByRole('row').filter({ hasText: 'linux.memory' });
    await row.getByText('OK', { exact: true }).waitFor({ timeout: LIVE_MS_MAX });

    setParameter('memory_critical', 1);
    setParameter('memory_warning', 1);
    await row.getByText('Critical', { exact: true }).waitFor({ timeout: LIVE_MS_MAX });
    await page
      .getByRole('navigation', { name: 'Main' })
      .getByText(/\d failing/)
      .waitFor();

    await row.getByRole('link', { name: 'linux.memory' }).click();
    await page.getByRole('heading', { level: 1, name: 'linux.memory' }).waitFor();
    const why = page.getByRole('region', { name: `Explanation on ${hostname()}` });
    const sentence = why.getByText(/^Critical because .*collector\.memory.*level local/);
    await sentence.waitFor({ timeout: LIVE_MS_MAX });
    const parameters = page.getByRole('region', { name: 'Effective parameters' });
    await parameters.getByText('memory_critical', { exact: true }).waitFor();
    await parameters
      .getByTitle(/parameters\.yaml:\d+/)
      .first()
      .waitFor();
    await page.getByRole('region', { name: 'History' }).getByText('Critical').first().waitFor();

    setParameter('memory_critical', 97);
    setParameter('memory_warning', 92);
    await why.getByText(/^OK because/).waitFor({ timeout: LIVE_MS_MAX });
    await page.goto(`${launched.url}/`);
    const needsYou = page.getByRole('region', { name: 'Needs attention' });
    await until(
      () => needsYou.textContent(),
      (text) => text?.includes('linux.memory') === false,
    );
    expect(faults).toEqual([]);
  },
  5 * LIVE_MS_MAX,
);

test('a numeric alert charts the value and the threshold it crossed', async () => {
  const check = `summary: More than nothing
interval: 5s
critical_if: "{{collector.memory.phys_used}} >= 0.1"
`;
  const changes = [{ path: 'linux/checks/shown.yaml', text: check }];
  const push = { scope: 'global', base: 0, changes, reason: 'to see its alert' };
  await personApi(launched.url, session)('packs.push', push);
  const { page, faults } = await revisit(
    { browser, launched, session },
    '/alerts?check=linux.shown',
  );
  await page.getByRole('link', { name: /is true: .*\(linux\.shown\)/ }).click();
  const chart = page.getByRole('figure').filter({ hasText: 'memory.phys_used' });
  await chart.getByRole('rowheader', { name: 'critical threshold' }).waitFor();
  await chart.locator('canvas').first().waitFor();
  expect(faults).toEqual([]);
});

test('each item has its own threshold and history, and a missing one can be forgotten', async () => {
  let revision = 1;
  const define = (names: string) =>
    personApi(launched.url, session)('packs.push', {
      scope: 'global',
      base: revision++,
      reason: 'to see its items',
      changes: [
        {
          path: 'linux/checks/queues.yaml',
          text: `summary: Queues\ninterval: 1s\nfor_each: [${names}]\nwhen_missing: critical\nwarning_if: "{{parameters.load_warning}} < 5"\nwarning_output: too long\n`,
        },
      ],
    });
  await define('mail, "<b>pdf</b>"');
  const { page, faults } = await revisit({ browser, launched, session }, '/checks');
  await page.getByRole('link', { name: 'linux.queues' }).click();
  const items = page.getByRole('list', { name: 'Items' }).getByRole('listitem');
  await items.getByText('<b>pdf</b>: too long').waitFor();
  await define('mail');
  await items.getByText('<b>pdf</b> is missing').waitFor();

  await page.getByRole('button', { name: 'Thresholds of mail' }).click();
  await page.locator('input[name=load_warning]').fill('9');
  await page.getByRole('button', { name: 'Save' }).click();
  await items.filter({ hasText: 'mail' }).getByText('OK', { exact: true }).waitFor();
  await page.getByRole('button', { name: 'History of mail' }).click();
  await page.getByRole('dialog').getByText('mail: too long').waitFor();
  expect(await page.getByRole('dialog').textContent()).not.toContain('pdf');
  await page.keyboard.press('Escape');

  await page.getByRole('button', { name: 'Forget <b>pdf</b>' }).click();
  const confirmation = page.getByRole('dialog', { name: 'Forget <b>pdf</b>' });
  await confirmation.getByText('<b>pdf</b> will no longer be monitored').waitFor();
  expect(await items.count()).toBe(2);
  await confirmation.getByRole('button', { name: 'Forget' }).click();
  await until(
    () => items.count(),
    (count) => count === 1,
  );
  expect(faults).toEqual([]);
});
