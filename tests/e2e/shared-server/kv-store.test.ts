// Covers: app/(dashboard)/cluster, app/(dashboard)/settings/users, server/fleet/kv
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { openBrowser, overflowPx, seriousFaults } from '../support/browser';
import { consoleApi } from '../support/console-api';
import { ada } from '../support/dashboard';
import { personApi } from '../support/person-api';
import { phone, revisit } from '../support/visitor';

const { launched, session, nodePath } = inject('sharedServer');
const nodeId = nodePath.replace('/nodes/', '');
const call = personApi(launched.url, session);
let browser: Browser;

beforeAll(async () => {
  browser = await openBrowser();
  // Editing users and values needs a recent sign-in, and other files may have run since.
  await call('account.reauthenticate', { password: ada.password });
});

afterAll(async () => {
  await browser?.close();
  // The permission adds controls to pages that other files check.
  const api = consoleApi(launched);
  for (const { id, role } of await api.users.list.query())
    await api.users.edit.mutate({ userId: id, role, grants: [], disabled: false });
});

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
  const { page, faults } = await open('/cluster?part=keys&key=');
  const writing = page.getByRole('dialog', { name: 'New value' });
  await writing.getByLabel('Key').fill('web/weight');
  await writing.getByLabel('Value').fill('10');
  await writing.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('button', { name: 'web/weight' }).click();
  const dialog = page.getByRole('dialog', { name: 'web/weight' });
  await dialog.getByLabel('Value').fill('30');

  await call('kv.put', { nodeId, key: 'web/weight', value: '20' });
  await dialog.getByRole('button', { name: 'Save' }).click();
  await dialog.getByText(`${ada.name} changed this value while you were editing`).waitFor();
  expect(await dialog.locator('pre').first().innerText()).toBe('20');
  expect(await dialog.getByLabel('Your value').inputValue()).toBe('30');
  expect(await seriousFaults(page)).toEqual([]);
  await page.setViewportSize(phone);
  expect(await overflowPx(page)).toBeLessThanOrEqual(0);
  await dialog.getByRole('button', { name: 'Overwrite' }).click();
  await page.getByRole('cell', { name: '30', exact: true }).waitFor();
  await page.getByRole('button', { name: 'web/weight' }).click();
  expect(await dialog.getByLabel('Value').inputValue()).toBe('30');
  await dialog.getByRole('button', { name: 'Delete' }).click();
  await dialog.getByRole('button', { name: 'Confirm deletion' }).click();
  await dialog.waitFor({ state: 'detached' });
  expect(await consoleApi(launched).kv.get.query({ nodeId, key: 'web/weight' })).toBeNull();
  // The browser also logs the conflict response.
  expect(faults.filter((fault) => !fault.includes('409'))).toEqual([]);
});
