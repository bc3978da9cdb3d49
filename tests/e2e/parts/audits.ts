import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { load } from '../support/browser';
import { consoleApi } from '../support/console-api';
import { currentSite } from '../support/site';
import { faultsInEveryLook, goTo, until } from '../support/visitor';

test('the button and the command export the rules that the page shows', async () => {
  const site = currentSite();
  const { compliance } = consoleApi(site.launched);
  const { rows } = await until(
    () => compliance.overview.query({ rulesOnly: true }),
    // The node may still report the rule of the pack that the previous test deleted.
    ({ counts, rows }) =>
      counts.compliant > 0 &&
      counts.pending === 0 &&
      !rows.some(({ rules }) => rules.startsWith('store.')),
  );
  const { page, faults } = await goTo(site, '/compliance');
  await page.getByRole('button', { name: 'Export evidence' }).click();
  await page.getByRole('dialog').getByLabel('Format').selectOption('json');
  const saved = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Download' }).click();
  expect(JSON.parse(readFileSync(await (await saved).path(), 'utf8')).results).toHaveLength(
    rows.length,
  );

  const words = [
    'scripts/opsbro.mjs',
    'server',
    'compliance',
    'export',
    '--data',
    site.launched.data,
  ];
  const run = (...more: string[]) => promisify(execFile)(process.execPath, [...words, ...more]);
  expect(JSON.parse((await run('--json')).stdout).results).toHaveLength(rows.length);
  expect((await run()).stdout).toMatch(/^as_of,node,/);
  await expect(run('--at', '2020-01-01')).rejects.toThrow('No results are recorded for 2020-01-01');
  expect(faults).toEqual([]);
});

test.runIf(process.getuid?.() === 0)(
  'a removal is deployed and confirmed by the agent',
  async () => {
    const site = currentSite();
    const { compliance, hostAccess, users } = consoleApi(site.launched);
    await until(
      () => hostAccess.inventory.query(),
      ({ accounts }) => accounts.some(({ account }) => account.name === 'root'),
    );
    const [user] = await users.list.query();
    await users.edit.mutate({
      userId: user?.id ?? '',
      role: 'admin',
      grants: ['enforce'],
      disabled: false,
    });
    // The agent runs on the machine of the test, so it may only audit. No host has this key.
    await compliance.pause.mutate({ reason: 'Audit only' });
    await until(
      () => compliance.killSwitch.query(),
      ({ confirmed }) => confirmed === 1,
    );
    const key = `SHA256:${'A'.repeat(43)}`;
    const { rules } = await hostAccess.remove.mutate({
      fingerprints: [key],
      reason: 'Lost laptop',
    });

    const { page, faults } = await goTo(site, `/compliance/access/remove?key=${key}`);
    await page.getByText('No node has reported this account or key.').waitFor();
    expect(await faultsInEveryLook(page)).toEqual([]);
    await load(page, `${site.launched.url}/compliance/access/status?rules=${rules[0]}`);
    await page.getByText('Confirmed by 1 of 1 node').waitFor();
    expect(await faultsInEveryLook(page)).toEqual([]);
    expect(faults).toEqual([]);
  },
);
