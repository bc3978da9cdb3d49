// Covers: app/(dashboard)/nodes/topology, server/fleet/membership
import { rmSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openBrowser, overflowPx, seriousFaults } from './support/browser';
import { makeFirstAccount } from './support/dashboard';
import { type Launched, launch } from './support/launched';
import { personApi } from './support/person-api';
import { seedCluster } from './support/seeded-cluster';
import { phone, revisit, until, wide } from './support/visitor';

let launched: Launched;
let browser: Browser;
let session: string;
let down: { readonly id: string; readonly name: string };

beforeAll(async () => {
  [launched, browser] = await Promise.all([launch(), openBrowser()]);
  ({ session } = await makeFirstAccount(browser, launched));
  await launched.stop();
  const { data } = launched;
  const cut = { nodes: 25, zones: ['paris', 'lyon'], dead: 1, silent: 2, isCut: true };
  const told = await seedCluster(data, cut);
  const last = told.at(-1);
  if (last === undefined) throw new Error('nobody was told');
  down = last;
  launched = await launch({ data, port: new URL(launched.url).port });
});

afterAll(async () => {
  await browser?.close();
  await launched?.[Symbol.asyncDispose]();
  if (launched !== undefined) rmSync(launched.data, { recursive: true, force: true });
});

const open = (path: string, look = {}) => revisit({ browser, launched, session }, path, look);

test('the table lists the zones, relays and states of the map', async () => {
  const { page } = await open('/nodes/topology?view=table');
  const lyon = page.getByRole('region', { name: 'Zone lyon' });
  await lyon.getByRole('link').first().waitFor();
  expect(await lyon.getByText('relay', { exact: true }).count()).toBe(2);
  const row = page.getByRole('row').filter({ hasText: down.name });
  await row.getByText('Down').waitFor();
});

test('a partitioned zone shows two views, and unresponsive agents are identified', async () => {
  const { page } = await open('/nodes/topology?view=views');
  const paris = page.getByRole('region', { name: 'Zone paris' });
  await paris.getByText('2 views of this zone').waitFor();
  await paris.getByText('no response').first().waitFor();
  await page
    .getByRole('region', { name: 'Zone lyon' })
    .getByText('reporting agents agree')
    .waitFor();
});

test('a down node shows which peers detected it and by which probes', async () => {
  const { page, faults } = await open(`/nodes/${down.id}/cluster`);
  await page.getByText('This node is down').waitFor();
  await page.getByText(/\d+ peers consider it dead. The first failed probe was from \S+/).waitFor();
  const probes = page.getByRole('region', { name: 'Failed probes' });
  await probes.getByText('no response').first().waitFor();
  await page
    .getByRole('link', { name: /^dead according to \d+ peers.* could not reach it/ })
    .waitFor();
  expect(await seriousFaults(page)).toEqual([]);
  expect(faults).toEqual([]);
});

test('the node list shows the failure evidence on hovering over the status', async () => {
  const { page, faults } = await open('/nodes');
  const row = page.getByRole('row').filter({ hasText: down.name });
  const why = page.getByRole('tooltip').getByText(/^dead according to \d+ peers/);
  // A hover before hydration must be repeated.
  await until(
    async () => {
      await page.mouse.move(0, 0);
      await row.getByRole('link', { name: 'Down' }).hover();
      return why.waitFor({ timeout: 3_000 }).then(
        () => true,
        () => false,
      );
    },
    (isTold) => isTold,
  );
  expect(faults).toEqual([]);
});

test('the topology updates live', async () => {
  const { page, faults } = await open('/nodes/topology?view=table');
  await page.getByRole('link', { name: down.name }).first().waitFor();
  const edit = { nodeId: down.id, displayName: 'renamed', groups: [], collectorIntervalsMs: {} };
  await personApi(launched.url, session)('nodes.edit', edit);
  await page.getByRole('link', { name: 'renamed' }).first().waitFor();
  expect(faults).toEqual([]);
});

test('the first screen of the overview shows 15 nodes beside their problems', async () => {
  const { page } = await open('/', { viewport: { width: 1440, height: 900 } });
  await page
    .getByRole('region', { name: 'Needs attention' })
    .locator(`a[href$="${down.id}"]`)
    .waitFor();
  const box = await page
    .getByRole('table', { name: 'Fleet' })
    .getByRole('row')
    .nth(15)
    .boundingBox();
  expect(box.y + box.height).toBeLessThanOrEqual(900);
  expect(await seriousFaults(page)).toEqual([]);
});

const VIEWS = ['map', 'table', 'views', 'history'];

test.each(VIEWS)('the topology as %s is accessible on wide and narrow screens', async (view) => {
  for (const viewport of [wide, phone]) {
    const { page, faults } = await open(`/nodes/topology?view=${view}`, { viewport });
    await page.getByRole('heading', { level: 1, name: 'Topology' }).waitFor();
    expect(await seriousFaults(page)).toEqual([]);
    expect(await overflowPx(page)).toBeLessThanOrEqual(0);
    expect(faults).toEqual([]);
  }
});
