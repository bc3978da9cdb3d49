// Covers: app/(dashboard)/settings/enrolment, app/(dashboard)/nodes/_components
// Covers: server/ingest/enrolment
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { load, openBrowser } from './support/browser';
import { signUp } from './support/dashboard';
import { type Launched, launch } from './support/launched';
import { secondAgent } from './support/second-agent';
import { revisit, until, visit } from './support/visitor';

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

const open = (path: string) => revisit({ browser, launched, session }, path);

/** Fills in the dialog and returns its join string. */
async function joinStringOf(page: Page, fill: (dialog: Locator) => Promise<void>): Promise<string> {
  await page.getByRole('button', { name: 'Add a node' }).first().click();
  await page.getByLabel('Number of hosts').waitFor();
  await fill(page.getByRole('dialog'));
  await page.getByRole('button', { name: 'Show install command' }).click();
  await page.getByText('Waiting for the host').waitFor();
  await page.getByText('Join manually with an installed agent').click();
  return page.locator('code', { hasText: /^ops1\./ }).innerText();
}

describe('the dialog that adds a node', () => {
  test('shows a real second agent by name as soon as it joins', async () => {
    await using agent = secondAgent('second-machine');
    const { page, faults } = await open('/nodes');
    const joinString = await joinStringOf(page, async (dialog) => {
      await dialog.getByLabel('Groups').fill('web canary');
      for (const label of ['Remediate drift', 'Run commands', 'Read logs'])
        await dialog.getByLabel(label).check();
      await dialog.getByLabel('Run commands').uncheck();
    });
    const oneLiner = await page.locator('code', { hasText: 'install.sh' }).innerText();
    expect(oneLiner).toContain(`${joinString}' --allow-logs --allow-remediation"`);
    await agent.join(joinString);
    agent.start();
    const greeting = page.getByText(/has joined\./);
    await greeting.waitFor();
    await page.getByRole('link', { name: /^Open / }).click();
    await page.getByText('web', { exact: true }).first().waitFor();
    await until(
      () => page.locator('main').innerText(),
      (text) => /Live/.test(text) && /canary/.test(text),
    );
    expect(faults).toEqual([]);
  });

  test('offers to approve a pending host, as does the enrolment page', async () => {
    await using agent = secondAgent('careful-machine');
    const { page } = await open('/');
    const joinString = await joinStringOf(page, (dialog) =>
      dialog.getByLabel('Require approval').check(),
    );
    await agent.join(joinString);
    agent.start();
    await page.getByRole('dialog').getByText('is awaiting approval').waitFor();
    const { page: list } = await visit({ browser, launched, session }, '/settings/enrolment');
    await list.getByRole('button', { name: /^Approve / }).waitFor();
    await page.getByRole('button', { name: 'Approve', exact: true }).click();
    await page.getByText(/has joined\./).waitFor();
    await list.getByText('No pending nodes.').waitFor();
    await list.context().close();
  });
});

describe('a cloned host', () => {
  test('is quarantined, shown beside the original and resumes once the conflict is resolved', async () => {
    await using agent = secondAgent('cloned-machine');
    const { page } = await open('/nodes');
    await agent.join(await joinStringOf(page, async () => {}));
    await using copy = agent.copy();
    agent.start();
    await page.getByText(/has joined\./).waitFor();
    await page.getByRole('link', { name: /^Open / }).click();
    await until(
      () => page.locator('main').innerText(),
      (text) => /Live/.test(text),
    );
    copy.start();
    await page.getByRole('region', { name: 'Quarantined' }).waitFor();
    const { page: list } = await visit({ browser, launched, session }, '/');
    await list.getByRole('heading', { name: /^Quarantined/ }).waitFor();
    await load(list, `${launched.url}/settings/enrolment`);
    const choices = list.getByRole('button', { name: /^Keep as / });
    await until(
      () => choices.count(),
      (count) => count === 2,
    );
    await choices.first().click();
    await list
      .getByRole('dialog')
      .getByRole('button', { name: /^Keep the host at/ })
      .click();
    await until(
      () => page.locator('main').innerText(),
      (text) => !/Quarantined/.test(text) && /Live/.test(text),
    );
    await list.context().close();
  });
});

describe('a node', () => {
  test('is removed with its history only after its name is typed', async () => {
    await using agent = secondAgent('short-lived');
    const { page } = await open('/nodes');
    await agent.join(await joinStringOf(page, async () => {}));
    agent.start();
    await page.getByRole('link', { name: /^Open / }).click();
    // The node uses its hostname until its first session reports a name.
    const name = await until(
      () => page.getByRole('heading', { level: 1 }).innerText(),
      (text) => text === agent.name,
    );
    await agent.stop();
    await page.getByRole('button', { name: 'Node actions' }).click();
    await page.getByRole('menuitem', { name: /^Remove/ }).click();
    const remove = page.getByRole('button', { name: 'Remove node and history' });
    expect(await remove.isDisabled()).toBe(true);
    await page.getByLabel(/to confirm$/).fill(name);
    await remove.click();
    await page.waitForURL(`${launched.url}/nodes`);
  });
});
