// Covers: app/(dashboard)/nodes/groups, agent/monitoring/detection, server/fleet/groups
import { hostname } from 'node:os';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { openBrowser, openPage } from '../support/browser';
import { acceptCompletion, delayPaths, replaceText } from '../support/pack-editor';
import { goTo, openPalette } from '../support/visitor';

const { launched, session, nodePath } = inject('sharedServer');
let browser: Browser;

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser?.close());

const open = (path: string) => goTo({ browser, launched, session }, path);

test('detected groups are listed, and the node explains them', async () => {
  const { page, faults } = await open('/nodes/groups');
  await page.getByRole('link', { name: 'linux', exact: true }).click();
  await page.getByRole('heading', { level: 1, name: 'linux' }).waitFor();
  await page.getByRole('link', { name: hostname() }).first().waitFor();
  await page.getByRole('button', { name: 'Explain' }).first().click();
  await page.getByText('because').first().waitFor();
  expect(await page.getByText('{{collector.').count()).toBeGreaterThan(1);
  expect(faults).toEqual([]);
});

test('a group expression shows its node count and error position while typing', async () => {
  const { page } = await open('/nodes');
  const field = page.getByRole('combobox', { name: 'In groups' });
  await field.fill('linux & !nowhere');
  await page.getByText(`matches 1 of 1 node: ${hostname()}`).waitFor();
  await field.fill('linux nowhere');
  await page.getByText('column 7: expected & or | after linux, found nowhere.').waitFor();
  await field.fill('!linux');
  await page.getByText('matches 0 of 1 node').waitFor();
  await field.press('Enter');
  await page.getByText('No matching nodes').waitFor();
  await page.waitForURL(/group=!linux/);
});

test('the Lab evaluates on the node, offers completions and marks errors', async () => {
  const { page, faults } = await open('/lab');
  const field = page.locator('.cm-content[aria-label=Expression]');
  await field.pressSequentially('{{collector.memory.phys');
  await page
    .getByRole('option', { name: /^collector\.memory\.phys/ })
    .first()
    .waitFor();
  await acceptCompletion(field, '}}');
  await field.pressSequentially(' >= 0');
  await field.press('Enter');
  await page.getByText('True').first().waitFor();
  await page.getByText('collector memory').first().waitFor();
  await replaceText(field, '1 +');
  await field.press('Enter');
  const wrong = page.getByRole('main').getByRole('alert');
  await wrong.getByText('Invalid expression').waitFor();
  expect(await wrong.innerText()).toMatch(/\^/);
  expect(faults.filter((fault) => !/status of 400/.test(fault))).toEqual([]);
});

test('Tab on an outdated completion list keeps the focus, and further typing cancels it', async () => {
  const { page, faults } = await open('/lab');
  const field = page.locator('.cm-content[aria-label=Expression]');
  const option = page.getByRole('option', { name: /^collector\.system\.cpu_count/ });
  await field.pressSequentially('{{collector.system.c');
  await option.waitFor();
  const resume = await delayPaths(page);
  await page.keyboard.type('pu_co');
  await page.keyboard.press('Tab');
  await page.keyboard.type('u');
  resume();
  expect(await field.innerText()).toBe('{{collector.system.cpu_cou');
  await option.getByText('collector.system.cpu_cou', { exact: true }).waitFor();
  expect(await field.innerText()).toBe('{{collector.system.cpu_cou');
  await page.unrouteAll({ behavior: 'wait' });
  expect(faults).toEqual([]);
});

test('text that is typed before the language has loaded is completed', async () => {
  // In a new window, which has not loaded the language yet.
  const { page, faults } = await openPage(browser, launched.url, { storageState: session });
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => {
    resume = resolve;
  });
  await page.route(/\/chunks\/.*\.js/, async (route) => {
    const response = await route.fetch();
    // The language's script is the one that lists the keywords to highlight.
    if ((await response.text()).includes('|True|False|None)')) await resumed;
    await route.fulfill({ response });
  });
  await page.goto(`${launched.url}/lab`, { waitUntil: 'commit' });
  const field = page.locator('.cm-content[aria-label=Expression]');
  await field.pressSequentially('1 + roun');
  const highlighted = field.locator('span');
  expect(await highlighted.count()).toBe(0);
  resume();
  await highlighted.first().waitFor();
  await page.getByRole('option', { name: /^round/ }).waitFor();
  await page.unrouteAll({ behavior: 'wait' });
  await page.context().close();
  expect(faults).toEqual([]);
});

test('the palette finds a check by fuzzy match', async () => {
  const { page } = await open('/settings/account');
  await page.getByRole('heading', { level: 1 }).first().waitFor();
  await openPalette(page);
  await page.getByRole('combobox').fill('linmem');
  await page.getByRole('option', { name: 'linux.memory' }).first().waitFor();
  await page.keyboard.press('Enter');
  await page.waitForURL(/\/checks\/linux\.memory/);
});

test('the node shows its active packs and their parameters', async () => {
  const { page } = await open(`${nodePath}/agent?part=config`);
  await page.getByText('Active packs').waitFor();
  await page.locator('summary', { hasText: 'linux' }).first().click();
  await page.getByRole('columnheader', { name: 'Parameter' }).first().waitFor();
});
