// Covers: app/(dashboard)/packs, server/packs, agent/packs
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createConsoleClient } from '@/server/api/console/console-client';
import { openBrowser, WAIT_MS_MAX } from './support/browser';
import { signUp } from './support/dashboard';
import { type Launched, launch } from './support/launched';
import { RELOAD_MS, revisit } from './support/visitor';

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

const CHECK = 'summary: Ours\ncritical_if: "{{collector.memory.memtotal}} < 0"\n';

test('a file is edited in the UI, runs on the node, is rejected when invalid and is restored', async () => {
  const { page, faults } = await revisit({ browser, launched, session }, '/packs/revisions');
  await page.getByText('Nothing deployed yet').waitFor();
  await page.getByRole('button', { name: 'New file' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('File').fill('linux/checks/ours.yaml');
  await dialog.getByLabel('Content').fill(CHECK);
  await dialog.getByLabel('Reason').fill('We want it');
  await dialog.getByLabel('Gradual rollout').fill('');
  await dialog.getByRole('button', { name: 'Deploy' }).click();
  await page.getByText('Revision 1', { exact: true }).waitFor();
  await page.getByText('All nodes run the deployed revision.').waitFor();

  await page.getByRole('button', { name: 'Edit' }).click();
  await dialog.getByLabel('Content').fill(CHECK.replace('< 0', '<'));
  // The error is reported while typing, and again by the node.
  await dialog.getByText(/^linux\/checks\/ours\.yaml:2:/).waitFor();
  await dialog.getByLabel('Reason').fill('A slip');
  await dialog.getByLabel('Gradual rollout').fill('');
  await dialog.getByRole('button', { name: 'Deploy' }).click();
  await page.getByText(/Rejected revision 2 of global: linux\/checks\/ours\.yaml:2:/).waitFor();

  await page.getByRole('button', { name: 'Compare' }).nth(1).click();
  await dialog.getByText(/^\+ critical_if: .* < 0"$/).waitFor();
  await dialog.getByRole('button', { name: 'Redeploy' }).click();
  await page.getByText('Revision 3', { exact: true }).waitFor();
  await page.getByText('All nodes run the deployed revision.').waitFor();

  await page.getByRole('button', { name: 'Edit' }).click();
  await dialog.getByLabel('Content').fill(CHECK.replace('Ours', 'Ours, in waves'));
  await dialog.getByRole('button', { name: 'Preview changes' }).click();
  await dialog.getByText('No status changes').waitFor();
  await dialog.getByLabel('Content').fill(CHECK.replace('Ours', 'In waves').replace('<', '>'));
  await dialog.getByRole('button', { name: 'Preview changes' }).click();
  await dialog.getByText(/Check linux\.ours: ok → critical/).waitFor();
  const here = dialog.getByRole('region', { name: 'Test on node' });
  await here.getByRole('button', { name: 'Evaluate' }).click();
  await here.getByText('critical_if').waitFor();
  await here.getByText('{{collector.memory.memtotal}}', { exact: true }).waitFor();
  await dialog.getByLabel('Content').fill(CHECK.replace('Ours', 'In waves'));
  await dialog.getByLabel('Reason').fill('Step by step');
  // A monitoring change is deployed at once unless waves are requested.
  expect(await dialog.getByLabel('Gradual rollout').inputValue()).toBe('');
  await dialog.getByLabel('Gradual rollout').fill('1, 10%, all');
  await dialog.getByRole('button', { name: 'Deploy' }).click();
  const board = page.getByRole('region', { name: 'Rollout of revision 4' });
  await board.getByText('Applied', { exact: true }).waitFor();
  await board.getByRole('button', { name: 'Pause' }).click();
  await board.getByText(/^paused by/).waitFor();
  await board.getByRole('button', { name: 'Roll back' }).click();
  await dialog.getByLabel('Reason').fill('Enough seen');
  await dialog.getByRole('button', { name: 'Roll back' }).click();
  await board.getByText(/^aborted by .*: Enough seen$/).waitFor();
  await page.getByText('Revision 5', { exact: true }).waitFor();
  expect(faults).toEqual([]);
});

test('UI edits are compared with the source folder', async () => {
  const { api } = createConsoleClient(join(launched.data, 'server'), 'ci');
  const scope = 'global';
  const [newest] = await api.packs.history.query({ scope });
  const path = 'linux/notes.md';
  await api.packs.push.mutate({
    ...{ scope, base: newest?.number ?? 0, reason: 'From git' },
    ...{ source: 'a1b2c3d4e5f6 of our-packs', changes: [{ path, text: 'As in git.\n' }] },
  });
  const { page, faults } = await revisit({ browser, launched, session }, '/packs/revisions');
  const card = page.getByRole('region', { name: 'From a1b2c3d4e5f6 of our-packs' });
  await card.getByText('matches the source').waitFor();
  await page.getByRole('row', { name: path }).getByRole('button', { name: 'Edit' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Content').fill('As we want it.\n');
  await dialog.getByLabel('Reason').fill('It was wrong');
  await dialog.getByLabel('Gradual rollout').fill('');
  await dialog.getByRole('button', { name: 'Deploy' }).click();
  await card.getByText('1 file modified on this server').waitFor();
  await card.getByText('− As in git.').waitFor();
  await card.getByText('+ As we want it.').waitFor();
  expect(faults).toEqual([]);
});

test('a parameter is set in a typed form and applied on the node', async () => {
  const { page, faults } = await revisit({ browser, launched, session }, '/packs/linux');
  await page.getByRole('button', { name: 'Set parameters' }).click();
  const dialog = page.getByRole('dialog');
  const field = dialog.getByLabel('cpu_warning');
  await field.fill('150');
  await dialog.getByText('Expected a number from 0 to 100.').waitFor();
  await field.fill('42');
  await dialog.getByRole('button', { name: 'Continue' }).click();
  await dialog.getByText('+ cpu_warning: 42').waitFor();
  await dialog.getByLabel('Reason').fill('We want to know sooner');
  await dialog.getByLabel('Gradual rollout').fill('');
  await dialog.getByRole('button', { name: 'Deploy' }).click();
  await page.getByText('linux/parameters.yaml').first().waitFor();
  const rows = async () => {
    await page.reload();
    return page.getByRole('row', { name: /^cpu_warning.*42/ }).count();
  };
  await expect.poll(rows, { timeout: WAIT_MS_MAX, interval: RELOAD_MS }).toBe(1);
  expect(faults).toEqual([]);
});

test('backtested values are deployed to all nodes', async () => {
  const { page, faults } = await revisit({ browser, launched, session }, '/checks/linux.memory');
  await page.getByLabel('memory_warning', { exact: true }).fill('91.5');
  await page.getByRole('button', { name: 'Run backtest' }).click();
  await page.getByRole('link', { name: 'Use these values' }).click();
  const dialog = page.getByRole('dialog', { name: 'Parameters: linux' });
  await dialog.getByText(/^\+ memory_warning: 91\.5$/).waitFor();
  await dialog.getByLabel('Reason').fill('Tried on a week');
  await dialog.getByLabel('Gradual rollout').fill('');
  await dialog.getByRole('button', { name: 'Deploy' }).click();
  await dialog.waitFor({ state: 'detached' });
  // The node applies and reports them within seconds.
  const rows = async () => {
    await page.reload();
    return page.getByRole('row', { name: /^memory_warning.*91\.5/ }).count();
  };
  await expect.poll(rows, { timeout: WAIT_MS_MAX, interval: RELOAD_MS }).toBe(1);
  expect(faults).toEqual([]);
});

test('a multi-line secret is stored with its target, withheld from another, and removed', async () => {
  const { page, faults } = await revisit({ browser, launched, session }, '/packs/http');
  const dialog = page.getByRole('dialog');
  const secrets = page.getByRole('list', { name: 'Secrets' });
  const click = (name: string) => dialog.getByRole('button', { name, exact: true }).click();
  const fill = (name: string, text: string) => dialog.getByLabel(name, { exact: true }).fill(text);
  await page.getByRole('button', { name: 'Set parameters' }).click();
  await dialog.getByLabel('Apply to').selectOption('A group');
  await dialog.getByLabel('Group', { exact: true }).selectOption('linux');
  await fill('targets', `${launched.url}/a bearer=\${B}`);
  await fill('secrets', 'A=hunter1\nB=hunter2');
  await click('Continue');
  await dialog.getByText('is encrypted and stored separately').waitFor();
  expect(await page.content()).not.toContain('hunter');
  await click('Deploy');
  await secrets.getByText(/^Sent to/).waitFor();

  await secrets.getByRole('button', { name: 'Replace' }).click();
  await fill('targets', `${launched.url}/b bearer=\${B}`);
  await click('Continue');
  await click('Deploy');
  await secrets.getByText(/entered for a different value of targets/).waitFor();
  await secrets.getByRole('button', { name: 'Replace' }).click();
  await fill('secrets', 'B=hunter2');
  await click('Save');
  await secrets.getByText(/^Sent to/).waitFor();
  await secrets.getByRole('button', { name: 'Remove' }).click();
  await click('Remove');
  await secrets.waitFor({ state: 'detached' });
  expect(faults).toEqual([]);
});
