import { hostname } from 'node:os';
import type { Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { load, openPage } from '../support/browser';
import { consoleApi } from '../support/console-api';
import { ada } from '../support/dashboard';
import {
  acceptCompletion,
  delayPaths,
  deployDraft,
  editorOf,
  editorText,
  replaceText,
} from '../support/pack-editor';
import { weighPage } from '../support/page-weight';
import { currentSite } from '../support/site';
import { faultsInEveryLook, until, wide } from '../support/visitor';

const scope = 'global';
const CHECK = 'store/checks/memory.yaml';

let api: ReturnType<typeof consoleApi>;
let page: Page;
let faults: string[];
let url: string;

/** In a session of its own, which has a recent password and can be ended. */
beforeAll(async () => {
  const { launched, browser } = currentSite();
  url = launched.url;
  api = consoleApi(launched);
  const userId = (await api.users.list.query()).find(({ email }) => email === ada.email)?.id ?? '';
  await api.users.edit.mutate({ userId, role: 'admin', grants: ['enforce'], disabled: false });
  ({ page, faults } = await openPage(browser, url, { viewport: wide }));
  await load(page, `${url}/packs/editor?new=check`);
  await signIn();
});
afterAll(() => page?.context().close());

async function signIn(): Promise<void> {
  await page.getByLabel('Email').fill(ada.email);
  await page.getByLabel('Password', { exact: true }).fill(ada.password);
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'Pack editor' }).waitFor();
}

const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
const problems = (): Locator => page.getByRole('status', { name: 'Problems' });
const completion = (name: RegExp): Locator => page.getByRole('option', { name }).first();
const draftSaved = () => page.getByText('Draft saved.').waitFor();

async function addStarter(kind: RegExp): Promise<void> {
  await click('New file');
  await page.getByRole('radio', { name: kind }).check();
  await page.getByLabel('Pack', { exact: true }).fill('store');
  await click('Add to draft');
  await editorOf(page).waitFor();
}

async function deployedText(path: string): Promise<string | undefined> {
  return (await api.packs.files.query({ scope })).files.find((file) => file.path === path)?.text;
}

test('keys, paths and functions are completed, and each error is shown at its line', async () => {
  await addStarter(/^Check/);
  await problems().getByText('No errors.').waitFor();
  const starter = await editorText(page);
  await replaceText(editorOf(page), 'summary: Ours\n');
  await page.keyboard.type('critical_i');
  await completion(/^critical_if.*is critical while/).waitFor();
  await acceptCompletion(editorOf(page), 'critical_if: ');
  await page.keyboard.type('"roun');
  await completion(/^round/).waitFor();
  await acceptCompletion(editorOf(page), '"round(');
  await page.keyboard.type('{{collector.memory.phys_u');
  await completion(/^collector\.memory\.phys_used/).waitFor();
  await acceptCompletion(editorOf(page), 'phys_used}}');
  await page.keyboard.type(') > 99"\natempts: 3\nintervall: 5s\n');
  expect(await editorText(page)).toContain(
    'critical_if: "round({{collector.memory.phys_used}}) > 99"',
  );
  await problems().getByText(`${CHECK}:3Unknown key atempts. Did you mean attempts?`).waitFor();
  await problems().getByText(`${CHECK}:4Unknown key intervall.`).waitFor();
  expect(await page.locator('.cm-lint-marker-error').count()).toBe(2);
  expect(await page.getByRole('button', { name: 'Deploy', exact: true }).isDisabled()).toBe(true);
  expect(await faultsInEveryLook(page)).toEqual([]);
  await page.setViewportSize(wide);

  await replaceText(editorOf(page), 'critical_if: "True"\n');
  await problems().getByText('summary: this key is required').waitFor();
  await replaceText(editorOf(page), starter);
  await problems().getByText('No errors.').waitFor();
  expect(faults).toEqual([]);
});

test('Tab on an outdated completion list accepts from the refreshed list and does not indent', async () => {
  const starter = await editorText(page);
  await replaceText(editorOf(page), 'if: "{{collector.system.');
  await page.keyboard.type('c');
  await completion(/^collector\.system\.cpu_count/).waitFor();
  const resume = await delayPaths(page);
  await page.keyboard.type('pu_cou');
  await page.keyboard.press('Tab');
  const whileOutdated = await editorText(page);
  resume();
  expect(whileOutdated).toBe('if: "{{collector.system.cpu_cou');
  await editorOf(page).getByText('cpu_count}}').waitFor();
  expect(await editorText(page)).toBe('if: "{{collector.system.cpu_count}}');

  await page.keyboard.press('Tab');
  expect(await editorText(page)).toBe('  if: "{{collector.system.cpu_count}}');
  await page.unrouteAll({ behavior: 'wait' });
  await replaceText(editorOf(page), starter);
  await problems().getByText('No errors.').waitFor();
  expect(faults).toEqual([]);
});

test('a draft of several files is previewed, outlasts the session and deploys as one revision', async () => {
  for (const kind of [/^Service/, /^Compliance rule/, /^Generator/, /^Detector/])
    await addStarter(kind);
  await replaceText(
    editorOf(page),
    'summary: All\nif: "{{collector.system.cpu_count}} > 0"\ngroups: [any]\n',
  );
  await page.getByRole('button', { name: /^node-info\.tpl/ }).click();
  await page.getByRole('heading', { name: 'store/generators/templates/node-info.tpl' }).waitFor();
  await replaceText(editorOf(page), 'first\n{% if %}\n');
  await problems().getByText('store/generators/templates/node-info.tpl:2').waitFor();
  await replaceText(editorOf(page), 'os = {{ collector.system.os.name | upper }}\n');
  await draftSaved();

  await page.evaluate(
    `fetch('/api/auth/sign-out', { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' })`,
  );
  await page.waitForURL(/\/login/);
  await signIn();
  faults.splice(0);
  expect(await editorText(page)).toBe('os = {{ collector.system.os.name | upper }}\n');
  expect(await page.evaluate('JSON.stringify([localStorage, sessionStorage])')).not.toContain(
    'store/',
  );

  await click('Preview changes');
  const finding = (subject: string) =>
    page
      .getByRole('list', { name: 'Change preview' })
      .getByRole('listitem')
      .filter({ hasText: subject });
  const detector = finding('Detector store.multi-core');
  await detector.getByText('matches; assigns any').waitFor();
  await detector.getByText(`1 node: ${hostname()}`).waitFor();
  await finding('Generator store.node-info').getByText('os = LINUX', { exact: true }).waitFor();
  await finding('Rule “Only root can change /etc/passwd” in store.accounts').waitFor();

  const revision = await deployDraft(page, 'Add the store');
  const [newest] = await api.packs.history.query({ scope });
  expect([newest?.number, newest?.changed.length]).toEqual([revision, 7]);
  await page.getByText('1 of 1 node converged').waitFor();
  await load(page, `${url}/packs/editor`);
  await page.getByText('Changes are saved as your draft').waitFor();
  expect(faults).toEqual([]);
});

test("a colleague's deployment blocks the draft until both changes are merged", async () => {
  const text = (await deployedText(CHECK)) ?? '';
  await load(page, `${url}/packs/editor?file=${CHECK}`);
  await replaceText(editorOf(page), text.replace('Memory usage', 'My title'));
  await draftSaved();
  const { revision: base } = await api.packs.files.query({ scope });
  const changes = [{ path: CHECK, text: text.replace('for: 5m', 'for: 9m') }];
  await api.packs.push.mutate({ scope, base, changes, reason: 'Wait longer' });

  await page.getByRole('alert').getByText('+ for: 9m').waitFor();
  await page.reload();
  await page
    .getByRole('alert')
    .getByText(/Wait longer/)
    .waitFor();
  expect(await page.getByRole('button', { name: 'Deploy', exact: true }).isDisabled()).toBe(true);
  await click('Merge both changes');
  await deployDraft(page, 'Rename');
  expect(await deployedText(CHECK)).toBe(
    text.replace('Memory usage', 'My title').replace('for: 5m', 'for: 9m'),
  );
  expect(faults).toEqual([]);
});

test('an inherited file opens as an override, whose secret the draft does not keep', async () => {
  await load(page, `${url}/packs/editor?file=redis/parameters.yaml`);
  await page.getByText('editing it creates an override').waitFor();
  // The comment makes the request larger than most procedures accept.
  await replaceText(editorOf(page), `password: hunter2\n# ${'x'.repeat(70_000)}\n`);
  await draftSaved();
  await page.reload();
  await problems().getByText('Drafts do not store secrets.').waitFor();
  expect(await page.content()).not.toContain('hunter2');
  await click('Discard changes');
  await click('Discard');
  await page.getByText('Changes are saved as your draft').waitFor();
  expect(faults).toEqual([]);
});

test('PromQL is completed in a rule file and in Explore, which loads the editor on focus', async () => {
  await addStarter(/^Metric rule/);
  await replaceText(editorOf(page), 'groups:\n  - name: a\n    rules:\n      - expr: avg(');
  await page.keyboard.type('memory_phys_u');
  await completion(/^memory_phys_used/).waitFor();
  await acceptCompletion(editorOf(page), 'memory_phys_used');
  expect(await editorText(page)).toMatch(/- expr: avg\(memory_phys_used$/);
  await click('Discard changes');
  await click('Discard');
  await page.getByText('Changes are saved as your draft').waitFor();

  const { browser, session } = currentSite();
  const fresh = await openPage(browser, url, { storageState: session });
  const weigh = await weighPage(fresh.page);
  await load(fresh.page, `${url}/dashboards/explore?t=*.loadaverage.load1`);
  await fresh.page.locator('figure canvas').first().waitFor();
  expect(weigh().Script).toBeLessThan(250_000);
  await fresh.page.getByLabel('New query').click();
  await fresh.page.keyboard.type('loadaverage_load1', { delay: 50 });
  await until(
    async () => {
      await fresh.page.keyboard.press('Control+Space');
      return fresh.page.getByRole('option', { name: /^loadaverage_load15/ }).isVisible();
    },
    Boolean,
    1_500,
  );
  await fresh.page.keyboard.press('Enter');
  await fresh.page.waitForURL(/loadaverage_load1(?!5)/);
  await fresh.page.context().close();
  expect([...faults, ...fresh.faults]).toEqual([]);
});

test("a custom pack's page links its files and deletes the pack", async () => {
  await load(page, `${url}/packs/store`);
  await page.getByRole('link', { name: CHECK }).waitFor();
  expect(await page.getByRole('main').innerText()).not.toMatch(/overrid|built-in/);
  await click('Delete pack');
  const dialog = page.getByRole('dialog', { name: 'Delete pack: store' });
  await dialog.getByLabel('Reason').fill('No longer needed');
  await dialog.getByLabel('Gradual rollout').fill('');
  await dialog.getByRole('button', { name: 'Deploy' }).click();
  await until(
    () => deployedText(CHECK),
    (text) => text === undefined,
  );
});
