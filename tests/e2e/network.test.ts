// Covers: server/alerting/parents
// Covers: server/ingest/devices, agent/monitoring/devices, packs/snmp
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createConsoleClient } from '@/server/api/console/console-client';
import { COMMUNITY, hasSnmpTools, operStatus, startSwitch } from '../support/snmp-agents';
import { openBrowser } from './support/browser';
import { signUp } from './support/dashboard';
import { type Launched, launch } from './support/launched';
import { expectAccessible, open, revisit, until } from './support/visitor';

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

test('parents are set in the browser and the CLI, and a failed one makes children unreachable', async () => {
  const { api } = createConsoleClient(join(launched.data, 'server'), 'ci');
  const heartbeat = { type: 'heartbeat', period: '1d' } as const;
  await api.monitors.save.mutate({ name: 'router', definition: { ...heartbeat, title: 'Router' } });
  await api.monitors.save.mutate({ name: 'backup', definition: { ...heartbeat, title: 'Backup' } });
  const { page, faults } = await revisit({ browser, launched, session }, '/monitors/backup');
  const dialog = page.getByRole('dialog');
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const addParent = async (name: string) => {
    await dialog.getByLabel('Add a parent').fill(name);
    await dialog.getByRole('option', { name }).click();
    await expectAccessible(page);
    await button('Save').click();
  };
  const cli = (...words: string[]) =>
    execFileSync(
      process.execPath,
      ['dist/agent/opsbro.mjs', 'server', 'parents', ...words, '--data', launched.data],
      { encoding: 'utf8' },
    );

  await open(button('Edit'), dialog);
  await dialog.locator('summary', { hasText: 'Parents' }).click();
  await addParent('Router');
  await page.getByText('Reached through:Router').waitFor();

  await page.goto(`${launched.url}/monitors/router`);
  await open(button('Set parents'), dialog);
  await addParent('Backup');
  await dialog.getByText('Parents must not form a cycle').waitFor();

  await page.goto(`${launched.url}/nodes?state=live`);
  await open(button('Set parents'), dialog);
  await addParent('Router');
  await dialog.waitFor({ state: 'hidden' });
  const { name } = (await api.nodes.list.query({})).rows[0] ?? expect.unreachable();
  expect(cli('list')).toMatch(new RegExp(`node:${name} +monitor:router`));
  expect(cli('clear', `node:${name}`, 'monitor:backup')).toContain('of 2 children');
  expect(await api.parents.list.query()).toEqual([]);
  cli('set', `node:${name}`, 'monitor:backup', '--parent', 'monitor:router');

  const late = { type: 'heartbeat', period: '1s', grace: '0s' } as const;
  await api.monitors.save.mutate({
    name: 'router',
    replace: true,
    definition: { ...late, title: 'Router' },
  });
  await until(
    () => api.monitors.get.query({ name: 'router' }),
    ({ status }) => status?.state === 'critical',
  );
  await api.monitors.save.mutate({
    name: 'backup',
    replace: true,
    definition: { ...late, title: 'Backup', parents: ['monitor:router'] },
  });
  await until(
    () => api.monitors.get.query({ name: 'backup' }),
    ({ unreachableBehind }) => unreachableBehind === 'Router',
  );
  const [incident] = (await api.alerts.list.query({ check: 'monitors.router' })).rows;
  for (const path of ['monitors', 'monitors/backup', `alerts/${incident?.id}`]) {
    await page.goto(`${launched.url}/${path}`);
    await page.getByText('Unreachable', { exact: true }).waitFor();
    await expectAccessible(page);
  }
  // A failed parent of the node would affect the device that it polls.
  cli('clear', `node:${name}`, 'monitor:backup');
  // The refused cycle is logged as a failed request.
  expect(faults.filter((fault) => !fault.includes('400'))).toEqual([]);
});

test.skipIf(!hasSnmpTools)(
  'a device added in the browser shows its ports and alerts on one',
  async () => {
    await using device = await startSwitch(['Gi1', 'Gi2']);
    const { page, faults } = await revisit({ browser, launched, session }, '/nodes');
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
    await page.getByLabel('Watch Gi2').uncheck();
    await uplink.getByText('Down').waitFor();
    await expectAccessible(page);
    expect(await page.content()).not.toContain(COMMUNITY);

    const summary = page.url();
    await page.goto(`${summary}/collectors`);
    await page.waitForURL(summary);

    await page.goto(`${launched.url}/alerts`);
    await page.getByText('switch-1: port Gi1 (<b>uplink</b>) is down').first().waitFor();
    expect(faults).toEqual([]);
  },
);
