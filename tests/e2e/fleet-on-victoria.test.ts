// Covers: app/(dashboard)/settings/enrolment, app/(dashboard)/nodes/_components
// Covers: server/ingest/enrolment, server/devices, agent/monitoring/devices, packs/snmp
// Covers: app/(dashboard)/exec, app/(dashboard)/nodes/[nodeId]/logs, server/fleet/exec, agent/cluster/exec
// Covers: server/metrics/victoria
import { afterAll, describe, expect, test } from 'vitest';
import { TestVictoria } from '../support/test-victoria';
import { load, navigate } from './support/browser';
import { createAdmin } from './support/first-admin';
import { launch } from './support/launched';
import { currentSite, setUpSite } from './support/site';
import { goTo } from './support/visitor';

let engine: TestVictoria;

afterAll(() => engine?.[Symbol.asyncDispose]());

setUpSite(async () => {
  engine = await TestVictoria.start();
  return launch({ environment: { OPSBRO_VICTORIAMETRICS: engine.url } });
}, createAdmin);

// This part comes first, because removing a node needs a recent sign-in.
describe('enrolment', () => import('./parts/enrolment'));
describe('cluster modules', () => import('./parts/cluster-modules'));

test('charts read from VictoriaMetrics, and explain its outage', async () => {
  const { launched, nodeId } = currentSite();
  const nodePath = `/nodes/${nodeId}`;
  const { page, faults } = await goTo(currentSite(), `${nodePath}?range=15m`);
  const chart = page.getByRole('figure').first();
  await chart.locator('canvas').first().waitFor();
  await chart.getByRole('button', { name: /as a table/i }).click();
  await chart
    .getByRole('cell', { name: /\d\s?%/ })
    .first()
    .waitFor();
  await navigate(page, `${launched.url}/dashboards/explore?range=15m`);
  await page.getByRole('button', { name: 'Load', exact: true }).waitFor();
  await page.getByRole('searchbox', { name: 'Find a metric' }).fill('load5');
  await page.getByRole('button', { name: 'load5', exact: true }).click();
  await page.locator('figure canvas').waitFor();
  const promql = encodeURIComponent('max by (node) (changes(loadaverage_load1[30d]))');
  await load(page, `${launched.url}/dashboards/explore?t=${promql}&range=15m`);
  await page.locator('figure canvas').waitFor();
  await page.getByText('The result is incomplete').waitFor();
  expect(faults).toEqual([]);

  await engine.kill();
  await load(page, `${launched.url}${nodePath}`);
  await chart.getByText(/VictoriaMetrics at .* is unavailable: connection refused/).waitFor();
  await page
    .getByRole('alert')
    .getByText(/metric rules are paused/)
    .waitFor();
});
