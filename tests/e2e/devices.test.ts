// Covers: server/ingest/devices, agent/monitoring/devices, packs/snmp
import { expect, test } from 'vitest';
import { COMMUNITY, hasSnmpTools, operStatus, startSwitch } from '../support/snmp-agents';
import { openBrowser } from './support/browser';
import { makeFirstAccount } from './support/dashboard';
import { launch } from './support/launched';
import { expectAccessible, open, visit } from './support/visitor';

test.skipIf(!hasSnmpTools)(
  'a device added in the browser shows its ports and alerts on one',
  async () => {
    await using device = await startSwitch(['Gi1', 'Gi2']);
    await using launched = await launch();
    await using browser = await openBrowser();
    const { session } = await makeFirstAccount(browser, launched);
    const { page, faults } = await visit({ browser, launched, session }, '/nodes');
    page.setDefaultTimeout(60_000);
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
