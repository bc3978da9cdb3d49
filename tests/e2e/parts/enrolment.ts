import type { Browser, Locator, Page } from 'playwright-core';
import { beforeAll, describe, expect, test } from 'vitest';
import { COMMUNITY, hasSnmpTools, operStatus, startSwitch } from '../../support/snmp-agents';
import { navigate } from '../support/browser';
import { consoleApi } from '../support/console-api';
import type { Launched } from '../support/launched';
import { secondAgent } from '../support/second-agent';
import { currentSite } from '../support/site';
import { expectAccessible, goTo, open, until, visit } from '../support/visitor';

let launched: Launched;
let browser: Browser;
let session: string;

beforeAll(() => {
  ({ launched, browser, session } = currentSite());
});

const openAt = (path: string) => goTo({ browser, launched, session }, path);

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

test.skipIf(!hasSnmpTools)(
  'a device added in the browser shows its ports and alerts on one',
  async () => {
    await using device = await startSwitch(['Gi1', 'Gi2']);
    const { page, faults } = await openAt('/nodes');
    const dialog = page.getByRole('dialog');
    const button = (name: string) => dialog.getByRole('button', { name, exact: true });

    await open(page.getByRole('button', { name: 'Add device' }), dialog);
    await dialog.getByLabel('Address').fill(device.address);
    await dialog.getByLabel('Community').fill(COMMUNITY);
    await button('Test').click();
    await dialog.getByText('switch-1 responds, with 2 ports.').waitFor();
    await button('Save').click();

    const uplink = page.getByRole('row', { name: 'Gi1 <b>uplink</b>' });
    await uplink.getByText('1 Gbit/s').waitFor();
    await device.set(operStatus(1), 2);
    // A change starts the next poll at once.
    await page.getByLabel('Watch Gi2').click();
    await page.getByRole('checkbox', { name: 'Watch Gi2', checked: false }).waitFor();
    await uplink.getByText('Down').waitFor();
    await page.getByRole('button', { name: 'Speed' }).click();
    await page.getByRole('row').nth(1).getByLabel('Watch Gi2').waitFor();
    await expectAccessible(page);
    expect(await page.content()).not.toContain(COMMUNITY);

    const [summary] = page.url().split('?');
    await page.goto(`${summary}/collectors`);
    await page.waitForURL(summary);

    await navigate(page, `${launched.url}/alerts`);
    await page.getByText('switch-1: port Gi1 (<b>uplink</b>) is down').first().waitFor();
    expect(faults).toEqual([]);
  },
);

describe('the dialog that adds a node', () => {
  test('shows a real second agent by name as soon as it joins, which is removed only after its name is typed', async () => {
    await using agent = secondAgent('second-machine');
    const { page, faults } = await openAt('/nodes');
    const joinString = await joinStringOf(page, async (dialog) => {
      await dialog.getByLabel('Groups').fill('web canary');
      for (const label of ['Enforce rules', 'Run commands', 'Read logs'])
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

  test('offers to approve a pending host, as does the enrolment page', async () => {
    await using agent = secondAgent('careful-machine');
    const { page } = await openAt('/');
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
    const api = consoleApi(launched);
    await agent.join((await api.enrolment.create.mutate({})).joinString);
    await using copy = agent.copy();
    agent.start();
    const nodeId = await until(async () => {
      const { rows } = await api.nodes.list.query({});
      return rows.find(({ name }) => name === agent.name)?.id;
    }, Boolean);
    const { page } = await openAt(`/nodes/${nodeId}`);
    await until(
      () => page.locator('main').innerText(),
      (text) => /Live/.test(text),
    );
    copy.start();
    await page.getByRole('region', { name: 'Quarantined' }).waitFor();
    const { page: list } = await visit({ browser, launched, session }, '/');
    await list.getByRole('list', { name: 'Problems' }).getByText('is quarantined').waitFor();
    await navigate(list, `${launched.url}/settings/enrolment`);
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
