// Covers: server/metrics/victoria
import { expect, test } from 'vitest';
import { TestVictoria } from '../support/test-victoria';
import { load, navigate, openBrowser } from './support/browser';
import { createAdmin } from './support/first-admin';
import { launch } from './support/launched';
import { visit } from './support/visitor';

test('charts read from VictoriaMetrics, and explain its outage', async () => {
  await using engine = await TestVictoria.start();
  await using launched = await launch({ environment: { OPSBRO_VICTORIAMETRICS: engine.url } });
  await using browser = await openBrowser();
  const { session, nodeId } = await createAdmin(launched);
  const nodePath = `/nodes/${nodeId}`;
  const { page, faults } = await visit({ browser, launched, session }, `${nodePath}?range=15m`);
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
