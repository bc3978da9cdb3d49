import { existsSync, readdirSync } from 'node:fs';
import { release, totalmem } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { NodeRow } from '@/common/fleet/node';
import { load, openBrowser, openPage } from '../../e2e/support/browser';
import { Installation, type InstallOptions } from './installation';

export const ADMIN = { email: 'admin@example.org', password: 'correct horse battery' };

const PAGES = ['/', '/alerts', '/checks', '/compliance', '/packs', '/settings/health'];

export async function liveNodes(installation: Installation): Promise<NodeRow[]> {
  return JSON.parse(await installation.opsbro('server', 'call', 'nodes.list', '{"state":"live"}'))
    .rows;
}

/**
 * Declares the tests that every kind of installation must pass.
 * @returns a getter for the running installation, for further tests
 */
export function testFirstRun(options: InstallOptions): () => Installation {
  let installation: Installation;

  beforeAll(async () => {
    installation = new Installation(options);
    await installation.install();
    await installation.start();
    await installation.run(
      'opsbro',
      ['server', 'users', 'create-admin', ADMIN.email],
      `${ADMIN.password}\n`,
    );
    await vi.waitUntil(
      async () => typeof (await liveNodes(installation))[0]?.vitals.cpuPercent === 'number',
      { timeout: 300_000, interval: 5_000 },
    );
  });
  afterAll(() => installation.remove());

  test('the dashboard shows the metrics of this host in Chromium', async () => {
    const { url } = installation;
    const [node] = await liveNodes(installation);
    await using browser = await openBrowser();
    const { page, faults } = await openPage(browser, url);
    page.setDefaultTimeout(120_000);
    await page.goto(`${url}/login`, { waitUntil: 'networkidle' });
    await page.locator('[name=email]').fill(ADMIN.email);
    await page.locator('[name=password]').fill(ADMIN.password);
    await page.keyboard.press('Enter');
    await page.waitForURL(`${url}/`);

    await page.goto(`${url}/nodes`);
    const row = page.getByRole('row').filter({ has: page.locator(`a[href="/nodes/${node?.id}"]`) });
    await expect.poll(() => row.innerText()).toMatch(/\d\s*%/);
    await load(page, `${url}/nodes/${node?.id}`);
    await page.getByRole('button', { name: 'Host details' }).click();
    const text = () => page.getByRole('main').innerText();
    await expect.poll(text).toContain(`${(totalmem() / 2 ** 30).toFixed(1)} GiB`);
    expect(await text()).toContain(release());
    expect(faults).toEqual([]);

    for (const path of PAGES) expect((await page.request.get(url + path)).status(), path).toBe(200);
  });

  test('commands find the data in the user data directory', async () => {
    const [node] = await liveNodes(installation);
    const info = JSON.parse(await installation.opsbro('agent', 'info', '--json'));
    expect(info.nodeId).toBe(node?.id);
    // This command edits files instead of calling the agent.
    await installation.opsbro('agent', 'parameters', 'add', 'groups', 'packaged');
    const data = join(installation.home, '.local/share/opsbro');
    expect(existsSync(join(data, 'agent/agent.yaml'))).toBe(true);
    expect(readdirSync(data).sort()).toEqual(['agent', 'server']);
    expect(readdirSync(installation.home)).toEqual(['.local']);
  });

  return () => installation;
}

/**
 * Declares a test of backup, shutdown and restore for an installation of `testFirstRun`.
 * @param flags for the start after the restore
 */
export function testRestore(installed: () => Installation, ...flags: string[]): void {
  test('a backup can be restored after a clean shutdown', async () => {
    const installation = installed();
    const file = join(installation.home, 'backup');
    await installation.opsbro('server', 'backup', '--to', file);
    expect(await installation.stop()).toBe(0);
    expect(installation.stderr).toBe('');
    await installation.opsbro('server', 'restore', file);
    await installation.start(...flags);
    expect(await installation.opsbro('server', 'users', 'list')).toContain(ADMIN.email);
    expect(installation.stderr).toBe('');
  });
}
