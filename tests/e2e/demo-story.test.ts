// Covers: scripts/lib/demo, app/_components/shell/demo-banner.tsx, app/(dashboard)/alerts/[id]
import { Resolver } from 'node:dns/promises';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { navigate, openBrowser, type WatchedPage } from './support/browser';
import { consoleApi } from './support/console-api';
import { createAdminSession } from './support/first-admin';
import { type Launched, launch } from './support/launched';
import { expectAccessible, until, visit } from './support/visitor';

let launched: Launched;
let browser: Browser;
let opened: WatchedPage;

beforeAll(async () => {
  // The demo must ignore the settings of a real installation.
  const environment = { DATABASE_URL: 'postgres://127.0.0.1:1/production' };
  launched = await launch({ options: ['--demo'], environment, hasOwnData: true });
  browser = await openBrowser();
  opened = await visit({ browser, launched, session: await createAdminSession(launched) }, '/');
});

afterAll(async () => {
  await browser?.close();
  await launched?.stop();
});

const shopPage = async () =>
  (await fetch(/Demo shop +(\S+)/.exec(launched.output)?.[1] ?? '')).text();

/** The nodes that answer six requests to the load balancer. */
async function servingNodes() {
  const nodes = new Set<string | undefined>();
  for (let count = 0; count < 6; count++) nodes.add(/Served by (\S+)/.exec(await shopPage())?.[1]);
  return [...nodes].sort().join(' ');
}

async function resolved() {
  const [, address, port, name = ''] =
    /dig @(\S+) -p (\d+) \+short (\S+)/.exec(launched.output) ?? [];
  const resolver = new Resolver();
  resolver.setServers([`${address}:${port}`]);
  return (await resolver.resolve4(name)).sort().join(' ');
}

const configuration = (node: string) =>
  readFileSync(join(launched.data, 'site', node, 'shop.conf'), 'utf8');

test('on arrival, one node has drifted and left DNS and the load balancer', async () => {
  expect(launched.output).not.toContain('incomplete');
  expect(await servingNodes()).toBe('web-1 web-3');
  expect(await resolved()).toBe('127.0.1.2 127.0.1.4');
  expect(await shopPage()).toContain('Free delivery this week');
  const { rows } = await consoleApi(launched).alerts.list.query({});
  const ours = rows.filter(({ check }) => !check?.startsWith('linux.'));
  expect(ours.map(({ title }) => title)).toEqual([
    expect.stringMatching(/^web-2: the shop refuses connections/),
  ]);
});

test('Inventory, Locks and Availability have what the agents and the server observed', async () => {
  const api = consoleApi(launched);
  const bash = () => api.inventory.list.query({ kind: 'packages', query: 'bash > 1' });
  await until(bash, ({ rows }) => rows[0]?.nodeIds.length === 4);
  const certificates = () => api.inventory.list.query({ kind: 'certificates' });
  await until(certificates, ({ rows }) => (rows[0]?.expiresMs ?? 0) > Date.now());
  const locks = () => api.membership.locks.query({ zone: 'paris' });
  await until(locks, (found) => found.locks[0]?.name === 'shop-scheduler');
  const report = () => api.reports.availability.query({ month: 'current', kind: 'role' });
  await until(report, ({ rows }) => rows.some(({ name }) => name === 'shop'));
});

test('the alert names the drifted rule, and Fix now brings the node back', async () => {
  const { page, faults } = opened;
  const banner = page.getByRole('complementary', { name: 'Demo' });
  await banner.getByRole('link', { name: 'Find the cause' }).click();
  await page.getByText('web-2 drifted from the rule The shop uses its assigned port').waitFor();
  await expectAccessible(page);
  await page.getByRole('button', { name: 'Preview fix' }).click();
  const dialog = page.getByRole('dialog', { name: 'Fix on web-2' });
  await dialog.getByText(/^\+port=\d+$/).waitFor();
  await dialog.getByRole('button', { name: 'Grant it to my account' }).click();
  await dialog.getByRole('button', { name: 'Fix now' }).click();
  await dialog.getByRole('list', { name: 'Result' }).getByText('fixed').waitFor();
  await page.keyboard.press('Escape');
  await until(servingNodes, (nodes) => nodes === 'web-1 web-2 web-3');
  await until(resolved, (addresses) => addresses === '127.0.1.2 127.0.1.3 127.0.1.4');
  await banner.getByText('Use Simulate to cause a failure.').waitFor();
  await page.getByText('no longer failing').waitFor();
  expect(faults).toEqual([]);
});

test('a broken release stops at its canary, and the shop keeps serving', async () => {
  const { page, faults } = opened;
  const banner = page.getByRole('complementary', { name: 'Demo' });
  await banner.getByRole('button', { name: 'Simulate a failure' }).click();
  await page.getByRole('menuitem', { name: 'Deploy a broken release' }).click();
  const broken = new Set<string>();
  await until(
    async () => {
      expect(await shopPage()).toContain('Demo shop 1.4.2');
      for (const node of ['web-1', 'web-2', 'web-3'])
        if (configuration(node).includes('release=1.5.0')) broken.add(node);
      return banner.innerText();
    },
    (text) => text.includes('Release 1.5.0 was rolled back'),
    100,
  );
  expect([...broken]).toEqual(['web-1']);
  await banner.getByRole('link', { name: 'See the deployment' }).click();
  await page.getByText('shop.availability is critical').first().waitFor();
  await page.getByText('Failed with this revision').waitFor();
  await page.getByText('not reached').waitFor();
  await until(servingNodes, (nodes) => nodes === 'web-1 web-2 web-3');
  await navigate(page, `${launched.url}/monitors`);
  await page.getByRole('link', { name: 'Shop', exact: true }).waitFor();
  expect(faults).toEqual([]);
});

test('a changed key reaches the shop through the generated file', async () => {
  const key = { nodeId: 'web-3', key: 'shop/banner' };
  await consoleApi(launched).kv.put.mutate({ ...key, value: 'Closed on Sunday' });
  expect(await until(shopPage, (text) => !text.includes('Free'))).toMatch(/^Closed on Sunday/);
});

test('stopping the demo deletes its data', async () => {
  await browser.close();
  expect(await launched.stop()).toBe(0);
  expect(existsSync(launched.data)).toBe(false);
});
