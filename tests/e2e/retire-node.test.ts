// Covers: app/(dashboard)/nodes, server/ingest/retirement
import { describe, expect, test } from 'vitest';
import { consoleApi } from './support/console-api';
import { createAdmin } from './support/first-admin';
import { launch } from './support/launched';
import { secondAgent } from './support/second-agent';
import { currentSite, setUpSite } from './support/site';
import { faultsInEveryLook, goTo, open, until } from './support/visitor';

describe('a node', () => {
  setUpSite(() => launch(), createAdmin);

  async function openDialog(agent: ReturnType<typeof secondAgent>) {
    const api = consoleApi(currentSite().launched);
    const { joinString } = await api.enrolment.create.mutate({ groups: [agent.name] });
    await agent.join(joinString);
    agent.start();
    const { rows } = await until(
      () => api.nodes.list.query({ group: agent.name }),
      (page) => typeof page.rows[0]?.lastReportMs === 'number',
    );
    const nodeId = rows[0]?.id ?? '';
    const edit = { displayName: agent.name, groups: [], collectorIntervalsMs: {} };
    await api.nodes.edit.mutate({ nodeId, ...edit });
    const { page, faults } = await goTo(currentSite(), `/nodes/${nodeId}`);
    const item = page.getByRole('menuitem', { name: /^Retire/ });
    await open(page.getByRole('button', { name: 'Node actions' }), item);
    await item.click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('This node is not a Raft voter.').waitFor();
    await dialog.getByLabel(/to confirm$/).fill(agent.name);
    const admission = async () => (await api.nodes.find.query({ nodeId })).admission;
    return { page, faults, dialog, admission };
  }

  test('is retired from its menu, and the result stays on the page', async () => {
    await using agent = secondAgent('app-1');
    const { page, faults, dialog, admission } = await openDialog(agent);
    expect(await faultsInEveryLook(page)).toEqual([]);
    await dialog.getByRole('button', { name: 'Retire node' }).click();
    await dialog.getByText('Draining the node.').waitFor();
    expect(await admission()).toBe('active');
    await dialog.getByText('app-1 is retired').waitFor({ timeout: 180_000 });
    expect(await admission()).toBe('revoked');
    expect(await faultsInEveryLook(page)).toEqual([]);
    await dialog.getByRole('button', { name: 'Done' }).click();
    expect(faults).toEqual([]);
  });

  test('can be revoked at once from the same dialog', async () => {
    await using agent = secondAgent('app-2');
    const { faults, dialog, admission } = await openDialog(agent);
    await dialog.getByLabel('Revoke at once, without draining').check();
    await dialog.getByRole('button', { name: 'Revoke node' }).click();
    await dialog.waitFor({ state: 'detached' });
    expect(await admission()).toBe('revoked');
    expect(faults).toEqual([]);
  });
});
