import type { Browser } from 'playwright-core';
import { beforeAll, expect, test } from 'vitest';
import { seriousFaults } from '../support/browser';
import { consoleApi } from '../support/console-api';
import type { Launched } from '../support/launched';
import { personApi } from '../support/person-api';
import { currentSite } from '../support/site';
import { faultsInEveryLook, goTo, until, wide } from '../support/visitor';

let launched: Launched;
let browser: Browser;
let session: string;
let down: { readonly id: string; readonly name: string };

beforeAll(async () => {
  ({ launched, browser, session } = currentSite());
  const { rows } = await consoleApi(launched).nodes.list.query({});
  // The last of the seeded nodes is dead.
  down = rows.find(({ name }) => name.endsWith('-24')) ?? expect.unreachable();
});

const open = (path: string) => goTo({ browser, launched, session }, path);

test('the table lists the zones, relays and states of the map, and updates live', async () => {
  const { page, faults } = await open('/cluster?part=topology&view=table');
  const lyon = page.getByRole('region', { name: 'Zone lyon' });
  await lyon.getByRole('link').first().waitFor();
  expect(await lyon.getByText('relay', { exact: true }).count()).toBe(2);
  const row = page.getByRole('row').filter({ hasText: down.name });
  await row.getByText('Down').waitFor();
  expect(await faultsInEveryLook(page)).toEqual([]);

  await page.setViewportSize(wide);
  down = { ...down, name: 'renamed' };
  const edit = { nodeId: down.id, displayName: down.name, groups: [], collectorIntervalsMs: {} };
  await personApi(launched.url, session)('nodes.edit', edit);
  await page.getByRole('link', { name: down.name }).first().waitFor();
  expect(faults).toEqual([]);
});

test('a partitioned zone shows two views, and unresponsive agents are identified', async () => {
  const { page, faults } = await open('/cluster?part=topology&view=views');
  const paris = page.getByRole('region', { name: 'Zone paris' });
  await paris.getByText('2 views of this zone').waitFor();
  await paris.getByText('no response').first().waitFor();
  await page
    .getByRole('region', { name: 'Zone lyon' })
    .getByText('reporting agents agree')
    .waitFor();
  expect([...(await faultsInEveryLook(page)), ...faults]).toEqual([]);
});

test('a down node shows which peers detected it and by which probes', async () => {
  const { page, faults } = await open(`/nodes/${down.id}/agent?part=cluster`);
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
      await row.getByRole('link', { name: 'Down' }).last().hover();
      return why.waitFor({ timeout: 3_000 }).then(
        () => true,
        () => false,
      );
    },
    (isTold) => isTold,
  );
  expect(faults).toEqual([]);
});

test('the first screen of the overview shows 15 nodes beside their problems', async () => {
  const { page } = await open('/');
  await page
    .getByRole('region', { name: 'Needs attention' })
    .getByRole('link', { name: `${down.name} is` })
    .waitFor();
  const box = await page
    .getByRole('table', { name: 'Fleet' })
    .getByRole('row')
    .nth(15)
    .boundingBox();
  expect(box.y + box.height).toBeLessThanOrEqual(wide.height);
  expect(await seriousFaults(page)).toEqual([]);
});

test('the grid of the overview loads the nodes that its table omits', async () => {
  const { page, faults } = await open('/');
  const fleet = page.getByRole('region', { name: 'Fleet' });
  const total = Number(/of (\d+)/.exec(await fleet.getByText('Showing 20 of').innerText())?.[1]);
  expect(total).toBeGreaterThan(20);
  await fleet.getByText('Grid', { exact: true }).click();
  await expect.poll(() => fleet.getByRole('listitem').count(), { timeout: 8_000 }).toBe(total);
  expect(faults).toEqual([]);
});

test('the cluster page shows the map of a zone that gossips, on wide and narrow screens', async () => {
  const { page, faults } = await open('/cluster');
  await page.getByRole('region', { name: 'Topology' }).locator('svg a').first().waitFor();
  // The seeded nodes have no agent that could list the keys.
  await page
    .getByRole('region', { name: 'Key-value store' })
    .getByText('No response')
    .first()
    .waitFor();
  expect(await faultsInEveryLook(page)).toEqual([]);
  expect(faults.filter((fault) => !/status of 502.*kv\.list/.test(fault))).toEqual([]);
});
