// Covers: server/alerting/parents
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createConsoleClient } from '@/server/api/console/console-client';
import { openBrowser } from './support/browser';
import { makeFirstAccount } from './support/dashboard';
import { launch } from './support/launched';
import { expectAccessible, open, until, visit } from './support/visitor';

test('parents are set in the browser and the CLI, and a failed one makes children unreachable', async () => {
  await using launched = await launch();
  await using browser = await openBrowser();
  const { session } = await makeFirstAccount(browser, launched);
  const { api } = createConsoleClient(join(launched.data, 'server'), 'ci');
  const heartbeat = { type: 'heartbeat', period: '1d' } as const;
  await api.monitors.save.mutate({ name: 'router', definition: { ...heartbeat, title: 'Router' } });
  await api.monitors.save.mutate({ name: 'backup', definition: { ...heartbeat, title: 'Backup' } });
  const { page, faults } = await visit({ browser, launched, session }, '/monitors/backup');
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
  // The refused cycle is logged as a failed request.
  expect(faults.filter((fault) => !fault.includes('400'))).toEqual([]);
});
