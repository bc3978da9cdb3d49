// Covers: app/(dashboard)/packs, server/fleet/kv
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { openBrowser, overflowPx, seriousFaults } from '../support/browser';
import { ada } from '../support/dashboard';
import { phone, revisit, visit } from '../support/visitor';

const { launched, session } = inject('sharedServer');
let browser: Browser;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser?.close());

const open = (path: string) => revisit({ browser, launched, session }, path);

/** KV values can change hosts through generated files. */
async function allowToEnforce(): Promise<void> {
  const { page } = await open('/settings/users');
  await page.getByRole('button', { name: ada.name }).last().click();
  const dialog = page.getByRole('dialog', { name: ada.name });
  await dialog.getByLabel('Enforce rules').check();
  await dialog.getByRole('button', { name: 'Save' }).click();
  await dialog.waitFor({ state: 'detached' });
}

test('a value is written in the UI, and a conflicting write shows both versions', async () => {
  await allowToEnforce();
  const { page, faults } = await open('/packs/kv?key=');
  const writing = page.getByRole('dialog', { name: 'New value' });
  await writing.getByLabel('Key').fill('web/weight');
  await writing.getByLabel('Value').fill('10');
  await writing.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('button', { name: 'web/weight' }).click();
  const dialog = page.getByRole('dialog', { name: 'web/weight' });
  await dialog.getByLabel('Value').fill('30');

  const { page: other } = await visit({ browser, launched, session }, '/packs/kv?key=web%2Fweight');
  const faster = other.getByRole('dialog', { name: 'web/weight' });
  await faster.getByLabel('Value').fill('20');
  await faster.getByRole('button', { name: 'Save' }).click();
  await other.getByRole('cell', { name: '20', exact: true }).waitFor();
  await other.context().close();

  await dialog.getByRole('button', { name: 'Save' }).click();
  await dialog.getByText(/^\S+ changed this value while you were editing/).waitFor();
  expect(await dialog.locator('pre').first().innerText()).toBe('20');
  expect(await dialog.getByLabel('Your value').inputValue()).toBe('30');
  expect(await seriousFaults(page)).toEqual([]);
  await page.setViewportSize(phone);
  expect(await overflowPx(page)).toBeLessThanOrEqual(0);
  await dialog.getByRole('button', { name: 'Overwrite' }).click();
  await page.getByRole('cell', { name: '30', exact: true }).waitFor();
  // The browser also logs the conflict response.
  expect(faults.filter((fault) => !fault.includes('409'))).toEqual([]);
});
