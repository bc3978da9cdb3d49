import { execFileSync } from 'node:child_process';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { load, navigate } from '../support/browser';
import { consoleApi } from '../support/console-api';
import type { Launched } from '../support/launched';
import { deployDraft, editorOf, replaceText } from '../support/pack-editor';
import { currentSite } from '../support/site';
import { goTo, until } from '../support/visitor';

let launched: Launched;
let browser: Browser;
let session: string;
let nodeId: string;
let api: ReturnType<typeof consoleApi>;

beforeAll(() => {
  ({ launched, browser, session, nodeId } = currentSite());
  api = consoleApi(launched);
});

afterAll(async () => {
  const scope = 'global';
  const [newest] = await api.packs.history.query({ scope });
  if (newest !== undefined)
    await api.packs.restore.mutate({ scope, revision: 0, base: newest.number, reason: 'Clean up' });
});

const open = (path: string) => goTo({ browser, launched, session }, path);

/** Deploys a file to all nodes, as from a source folder if one is named. */
async function deploy(
  path: string,
  text: string,
  origin: { source?: string; skipValidation?: boolean } = {},
): Promise<void> {
  const scope = 'global';
  const [newest] = await api.packs.history.query({ scope });
  const base = newest?.number ?? 0;
  await api.packs.push.mutate({
    scope,
    base,
    reason: 'A test',
    changes: [{ path, text }],
    ...origin,
  });
}

/** Waits until the node reports a value of the `linux` pack, and the pack's page lists it. */
async function expectApplied(page: Page, name: string, value: number): Promise<void> {
  await until(
    async () => {
      const { parameters } = await api.configuration.pack.query({ pack: 'linux' });
      return parameters.find(({ parameter }) => parameter.name === name)?.parameter.value;
    },
    (reported) => Number(reported) === value,
  );
  await load(page, `${launched.url}/packs/linux`);
  await page.getByText('Effective parameters').click();
  expect(await page.getByRole('row', { name: new RegExp(`^${name}.*${value}`) }).count()).toBe(1);
}

const openInEditor = (page: Page, file: string) =>
  load(page, `${launched.url}/packs/editor?${new URLSearchParams({ file })}`);

const CHECK = 'summary: Ours\ncritical_if: "{{collector.memory.memtotal}} < 0"\n';

test('a file is edited in the UI, runs on the node, is rejected when invalid and is restored', async () => {
  const { page, faults } = await open('/deployments');
  await page.getByText('Nothing deployed yet').waitFor();
  await page.getByRole('link', { name: 'Edit packs' }).click();
  const dialog = page.getByRole('dialog');
  const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
  await page.getByLabel('Pack', { exact: true }).fill('linux');
  await page.getByLabel('Name', { exact: true }).fill('ours');
  await click('Add to draft');
  await replaceText(editorOf(page), CHECK);
  expect(await deployDraft(page, 'We want it')).toBe(1);
  await page.getByText('1 of 1 node converged').waitFor();

  await openInEditor(page, 'linux/checks/ours.yaml');
  await replaceText(editorOf(page), CHECK.replace('< 0', '<'));
  // The error is reported while typing, and by the node if validation is skipped.
  await page.getByRole('button', { name: 'linux/checks/ours.yaml:2' }).waitFor();
  await page.getByText('Fix the errors first.').waitFor();
  await click('Discard changes');
  await click('Discard');
  await page.getByRole('main').getByRole('link', { name: 'Deployments' }).click();
  await deploy('linux/checks/ours.yaml', CHECK.replace('< 0', '<'), { skipValidation: true });
  await page.getByText(/Rejected revision 2 of global: linux\/checks\/ours\.yaml:2:/).waitFor();

  await click('Roll back to 1');
  await dialog.getByText(/^\+ critical_if: .* < 0"$/).waitFor();
  await dialog.getByRole('button', { name: 'Roll back' }).click();
  await page.getByText('Revision 3', { exact: true }).waitFor();
  await page.getByText('1 of 1 node converged').waitFor();

  await openInEditor(page, 'linux/checks/ours.yaml');
  await replaceText(editorOf(page), CHECK.replace('Ours', 'Ours, in waves'));
  await click('Preview changes');
  await page.getByText('No status changes').waitFor();
  await replaceText(editorOf(page), CHECK.replace('Ours', 'In waves').replace('<', '>'));
  await click('Preview changes');
  await page.getByText(/^Check linux\.ours.*ok → critical/).waitFor();
  await page.getByText('Test on a node').click();
  const here = page.getByRole('region', { name: 'Test on node' });
  await here.getByRole('button', { name: 'Evaluate' }).click();
  await here.getByText('critical_if').waitFor();
  await here.getByText('{{collector.memory.memtotal}}', { exact: true }).waitFor();
  await replaceText(editorOf(page), CHECK.replace('Ours', 'In waves'));
  // A monitoring change is deployed at once unless waves are requested.
  expect(await page.getByLabel('Gradual rollout').inputValue()).toBe('');
  await deployDraft(page, 'Step by step', '1, 10%, all');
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
  const path = 'linux/notes.md';
  await deploy(path, 'As in git.\n', { source: 'a1b2c3d4e5f6 of our-packs' });
  const { page, faults } = await open('/deployments');
  const card = page.getByRole('region', { name: 'From a1b2c3d4e5f6 of our-packs' });
  await card.getByText('matches the source').waitFor();
  await openInEditor(page, path);
  await replaceText(editorOf(page), 'As we want it.\n');
  await deployDraft(page, 'It was wrong');
  await card.getByText('1 file modified on this server').waitFor();
  await card.getByText('− As in git.').waitFor();
  await card.getByText('+ As we want it.').waitFor();
  expect(faults).toEqual([]);
});

test('a parameter is set in a typed form and applied on the node', async () => {
  const { page, faults } = await open('/packs/linux');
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
  await expectApplied(page, 'cpu_warning', 42);
  expect(faults).toEqual([]);
});

test('backtested values are saved for all nodes', async () => {
  const { page, faults } = await open('/checks/linux.memory');
  await page.getByRole('button', { name: 'Edit thresholds' }).click();
  const dialog = page.getByRole('dialog', { name: 'Thresholds of linux.memory' });
  await dialog.locator('input[name=memory_warning]').fill('91.5');
  await dialog.getByRole('region', { name: 'With these values' }).waitFor();
  await dialog.getByRole('button', { name: 'Save' }).press('Enter');
  await dialog.waitFor({ state: 'detached' });
  await expectApplied(page, 'memory_warning', 91.5);
  expect(faults).toEqual([]);
});

test("a check's history names who changed its threshold, and undoes only that change", async () => {
  const set = (check: string, values: Record<string, number>) =>
    api.packs.setThresholds.mutate({ check, scope: { group: 'linux' }, values, enabled: null });
  const { revision } = await set('linux.memory', { memory_warning: 89 });
  await set('linux.disks', { disk_warning: 84 });
  const [{ author = '' } = {}] = await api.packs.history.query({ scope: 'global' });
  const { page, faults } = await open('/history?check=linux.memory');
  const entry = page.getByRole('listitem').filter({ hasText: `Revision ${revision}` });
  await entry.getByText(`by ${author}`).waitFor();
  await page.getByRole('figure', { name: 'Events over time' }).getByText('Deployments').waitFor();
  expect(await page.getByText('Edit linux.disks').count()).toBe(0);
  await entry.getByRole('button', { name: 'Undo this change' }).click();
  const dialog = page.getByRole('dialog', { name: `Undo revision ${revision}` });
  await dialog.getByText(/^− .*memory group=linux memory_warning=89/).waitFor();
  await dialog.getByLabel('Gradual rollout').fill('');
  await dialog.getByRole('button', { name: 'Deploy' }).click();
  await page.getByText(`Undo revision ${revision}: Edit linux.memory`).waitFor();
  const { files } = await api.packs.files.query({ scope: 'global' });
  const text = files.find(({ path }) => path === 'linux/parameters.yaml')?.text;
  expect(text).toContain('disk_warning=84');
  expect(text).not.toContain('memory_warning=89');
  await set('linux.disks', {});
  expect(faults).toEqual([]);
});

test('an open rollout shows a failing new check, is announced in forms, and can be finished', async () => {
  const scope = 'global';
  const [newest] = await api.packs.history.query({ scope });
  const text = 'summary: New\ncritical_if: 2 > 1\ninterval: 1s\nattempts: 1\n';
  const { revision } = await api.packs.push.mutate({
    ...{ scope, base: newest?.number ?? 0, reason: 'A new check' },
    changes: [{ path: 'linux/checks/always.yaml', text }],
    rollout: { waves: ['1', 'all'], holdMs: 3_600_000 },
  });
  const { page, faults } = await open('/cluster/services');
  await page.getByRole('button', { name: 'New service' }).first().click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText(`until the rollout of revision ${revision} ends`).waitFor();
  await dialog.getByRole('link', { name: 'Deployments' }).click();
  const board = page.getByRole('region', { name: `Rollout of revision ${revision}` });
  await board.getByText('Applied, with a new failure').waitFor();
  await board.getByText(/^linux\.always is critical/).waitFor();
  await board.getByRole('button', { name: 'Finish now' }).click();
  await dialog.getByRole('button', { name: 'Finish now' }).click();
  await board.getByText(/^finished early by/).waitFor();
  expect(faults).toEqual([]);
});

/** Changes a threshold at the local level of the host, as a user would. */
function setParameter(name: string, value: number): void {
  const words = ['packs', 'parameters', 'set', 'linux', name, String(value)];
  const data = ['--data', join(launched.data, 'agent')];
  execFileSync(process.execPath, ['dist/agent/opsbro.mjs', ...words, ...data]);
}

/** Runs the memory check until the page shows a result, because its interval is 30 seconds. */
async function runUntilShown(result: Locator): Promise<void> {
  const isShown = async () => {
    await api.checks.run.mutate({ nodeId, check: 'linux.memory' });
    return result.isVisible();
  };
  await until(isShown, Boolean, 1_000);
}

test('a check fails live, its page shows the value and source, and it recovers', async () => {
  const { page, faults } = await open('/checks?state=any');
  const row = page.getByRole('row').filter({ hasText: 'linux.memory' });
  await runUntilShown(row.getByText('OK', { exact: true }));

  setParameter('memory_critical', 1);
  setParameter('memory_warning', 1);
  await runUntilShown(row.getByText('Critical', { exact: true }));

  await row.getByRole('link', { name: 'linux.memory' }).click();
  await page.getByRole('heading', { level: 1, name: 'linux.memory' }).waitFor();
  const why = page.getByRole('region', { name: `Result on ${hostname()}` });
  await why.getByText('How the check was evaluated').click();
  const sentence = why.getByText(/^Critical because .*collector\.memory.*level local/);
  await runUntilShown(sentence);
  await page.getByRole('button', { name: 'Edit thresholds' }).click();
  const levels = page.getByRole('list', { name: 'Thresholds by scope' }).getByRole('listitem');
  await levels.filter({ hasText: /File on the host.*critical 1/ }).waitFor();
  await page.keyboard.press('Escape');

  setParameter('memory_critical', 97);
  setParameter('memory_warning', 92);
  await runUntilShown(why.getByText(/^OK because/));
  await navigate(page, `${launched.url}/`);
  const needsYou = page.getByRole('region', { name: 'Needs attention' });
  await until(
    () => needsYou.textContent(),
    (text) => text?.includes('linux.memory') === false,
  );
  expect(faults).toEqual([]);
});

test('an alert shows its chart and the diff of its cause, and its node starts with it', async () => {
  const check = `summary: More than nothing
interval: 5s
attempts: 1
critical_if: "{{collector.memory.phys_used}} >= 0.1"
`;
  await deploy('linux/checks/shown.yaml', check);
  const { page, faults } = await open('/alerts?check=linux.shown');
  await page.getByRole('link', { name: /memory phys used is [\d.]+ \(linux\.shown\)/ }).click();
  const chart = page.getByRole('figure').filter({ hasText: 'More than nothing' });
  await chart.getByRole('rowheader', { name: 'critical threshold' }).waitFor();
  await chart.locator('canvas').first().waitFor();
  const cause = page.getByRole('region', { name: 'Likely cause' }).getByRole('listitem').first();
  await cause.getByText('+ summary: More than nothing').waitFor();
  const notifications = page.getByRole('region', { name: 'Notifications' });
  await notifications.getByText('no channel yet').waitFor();
  await notifications.getByRole('link', { name: 'Add a channel' }).waitFor();

  await page.getByRole('link', { name: hostname(), exact: true }).first().click();
  const problems = page.getByRole('region', { name: 'Problems' }).getByRole('listitem');
  const problem = problems.filter({ hasText: 'linux.shown' });
  await problem.getByText('Nobody was notified. No channel yet').waitFor();
  await problem.getByRole('button', { name: 'Acknowledge' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Acknowledge' }).click();
  await problem.getByText('Acknowledged', { exact: true }).waitFor();
  expect(faults).toEqual([]);
});

test('each item has its own threshold and history, and a missing one can be forgotten', async () => {
  const define = (names: string) =>
    deploy(
      'linux/checks/queues.yaml',
      `summary: Queues\ninterval: 1s\nfor_each: [${names}]\nwhen_missing: critical\nwarning_if: "{{parameters.load_warning}} < 5"\nwarning_output: too long\n`,
    );
  await define('mail, "<b>pdf</b>"');
  const { page, faults } = await open('/checks');
  await page.getByRole('link', { name: 'linux.queues' }).first().click();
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

test('a multi-line secret is stored with its target, withheld from another, and removed', async () => {
  const { page, faults } = await open('/packs/http');
  const dialog = page.getByRole('dialog');
  const secrets = page.getByRole('list', { name: 'Secrets' });
  const click = (name: string) => dialog.getByRole('button', { name, exact: true }).click();
  const fill = (name: string, text: string) => dialog.getByLabel(name, { exact: true }).fill(text);
  await page.getByRole('button', { name: 'Set parameters' }).click();
  await dialog.getByLabel('Apply to').selectOption('A group');
  await dialog.getByLabel('Group', { exact: true }).fill('linux');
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

test('a secret is changed in waves, and its rollout is rolled back', async () => {
  const key = { pack: 'redis', name: 'password', scope: 'global' };
  await api.packs.setSecret.mutate({ ...key, value: 'hunter1' });
  const [stored] = await api.packs.secrets.query({ pack: 'redis' });
  const { page, faults } = await open('/packs/redis');
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'Replace' }).click();
  await dialog.getByLabel('password', { exact: true }).fill('hunter2');
  await dialog.getByLabel('Gradual rollout').fill('1, all');
  await dialog.getByRole('button', { name: 'Deploy' }).click();
  await dialog.waitFor({ state: 'detached' });

  await load(page, `${launched.url}/deployments`);
  const row = page.getByRole('listitem').filter({ hasText: 'Changed the secret redis.password' });
  await row.getByRole('button', { name: 'Changes' }).click();
  await dialog.getByText('changed secret redis.password for all nodes').waitFor();
  expect(await page.content()).not.toContain('hunter');
  await page.keyboard.press('Escape');
  // No node uses Redis, so the rollout needs no hold.
  await until(
    () => api.rollouts.list.query({ scope: 'global' }),
    ([rollout]) => rollout?.state === 'done',
  );
  await page
    .getByRole('button', { name: /^Roll back to/ })
    .first()
    .click();
  await dialog.getByText(/\+ \(before revision \d+\)/).waitFor();
  await dialog.getByRole('button', { name: 'Roll back' }).click();
  await dialog.waitFor({ state: 'detached' });
  const [restored] = await api.packs.secrets.query({ pack: 'redis' });
  expect(restored?.updatedBy).toBe(stored?.updatedBy);
  await api.packs.removeSecret.mutate(key);
  expect(faults).toEqual([]);
});
