import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { load } from '../support/browser';
import { consoleApi } from '../support/console-api';
import { currentSite } from '../support/site';
import { faultsInEveryLook, goTo, until } from '../support/visitor';

test('a service is defined in the form, shows why its member is out, and is removed', async () => {
  const site = currentSite();
  const { roles, checks } = consoleApi(site.launched);
  const findShop = async () => (await roles.list.query()).find(({ name }) => name === 'shop');
  const listener = createServer().unref().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address() as AddressInfo;

  const { page, faults } = await goTo(site, '/cluster/services');
  await page.getByRole('button', { name: 'New service' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Name', { exact: true }).fill('shop');
  await dialog.getByLabel('Port', { exact: true }).fill(String(port));
  await dialog.getByRole('button', { name: 'Create' }).click();
  await dialog.waitFor({ state: 'detached' });
  await until(findShop, (row) => row?.passing === 1);

  await load(page, `${site.launched.url}/cluster/services/shop`);
  await page.getByText('shop.service.opsbro').first().waitFor();
  const text = await page.getByRole('main').innerText();
  expect(text).toContain(`127.0.0.1:${port}`);
  expect(text).toContain('listens only on loopback');
  expect(await faultsInEveryLook(page)).toEqual([]);

  const checkState = async () =>
    (await checks.list.query({ check: 'custom.shop-listens' })).rows
      .map(({ state }) => state)
      .join();
  await until(checkState, (state) => state === 'ok');
  await load(page, site.launched.url);
  const listed = page
    .getByRole('region', { name: 'Services' })
    .getByRole('listitem')
    .filter({ hasText: 'shop.service.opsbro' });
  await listed.getByText('1 of 1 healthy').waitFor();
  listener.close();
  await listed.getByText('0 of 1 healthy').waitFor();
  await listed.getByRole('link', { name: 'shop' }).click();
  await until(checkState, (state) => state === 'critical');

  await page.getByRole('button', { name: 'Remove' }).click();
  await dialog.getByRole('textbox').fill('shop');
  await dialog.getByRole('button', { name: 'Remove' }).click();
  await until(findShop, (row) => row === undefined);
  await until(checkState, (state) => state === '');
  expect(faults).toEqual([]);
});
