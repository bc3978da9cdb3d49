// Covers: agent/patching, agent/compliance
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, inject, test, vi } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import { sh } from './support/host';
import { PackageArchive } from './support/package-archive';
import { Shop } from './support/shop';

const WAIT = { timeout: 180_000, interval: 500 };
const WAVES = { waves: ['1', 'all'], holdMs: 2_000 };

describe.skipIf(!canRunHosts)('two members behind HAProxy without retries', () => {
  let shop: Shop;
  const serves = (release: string, settings = 'a'): Promise<void> =>
    vi.waitFor(async () => {
      const expected = shop.members.map(({ name }) => `${name} ${release} ${settings}`);
      expect(await shop.serving()).toEqual(expected);
    }, WAIT);
  const rolloutEnds = (state: string): Promise<void> =>
    vi.waitFor(async () => expect(await shop.lastRollout()).toMatchObject({ state }), WAIT);

  beforeAll(async () => {
    shop = new Shop();
    await shop.start(187, inject('agentDirectory'));
    await shop.deploy({ release: 'v1' });
    await serves('v1');
    shop.startRequests();
  });
  afterAll(() => shop?.[Symbol.asyncDispose]());
  afterEach(() => expect(shop.failures.splice(0)).toEqual([]));

  test('a release in waves loses no request, and keeps the access list', async () => {
    const accessList = (): Promise<string> => sh(shop.balancer, 'stat -c %z /etc/shop-access');
    const before = await accessList();
    await shop.deploy({ release: 'v2' }, WAVES);
    await rolloutEnds('done');
    await serves('v2');
    expect(await accessList()).toBe(before);
    expect(await shop.server.admin().alerts.list({})).toMatchObject({ rows: [] });
  });

  test("members whose generator's command restarts both at once take turns", async () => {
    await shop.deploy({ settings: 'b' });
    await serves('v2', 'b');
    await shop.deploy({ settings: 'a' }, { waves: ['all'], holdMs: 1_000 });
    await serves('v2');
    await rolloutEnds('done');
  });

  test('a release that returns HTTP 500 stays out until it is rolled back', async () => {
    await shop.deploy({ release: 'broken' }, WAVES);
    await rolloutEnds('undone');
    await serves('v2');
  });

  test('an aborted rollout drains again', async () => {
    await shop.deploy({ release: 'v3' }, { ...WAVES, holdMs: 600_000 });
    await expect.poll(async () => (await shop.serving()).join()).toMatch(/v2.*v3|v3.*v2/);
    await shop.server.admin().rollouts.abort({ scope: 'global', reason: 'Not now' });
    await serves('v2');
  });

  test("another pack's script and package upgrade that restart the service lose no request", async () => {
    const directory = mkdtempSync(join(tmpdir(), 'opsbro-archive-'));
    const archive = await PackageArchive.open(join(directory, 'site'), join(directory, 'gpg'));
    for (const version of ['1', '2'])
      await archive.publish('shop-lib', version, { postinst: 'systemctl restart shop' });
    await archive.close();
    for (const host of shop.members) {
      cpSync(join(directory, 'site'), join(host.root, 'srv/site'), { recursive: true });
      await sh(host, 'echo "deb [trusted=yes] file:/srv/site ./" >/etc/apt/sources.list');
    }
    rmSync(directory, { recursive: true });
    const starts = () =>
      Promise.all(shop.members.map((host) => sh(host, 'systemctl show -P InvocationID shop')));
    for (const rule of [
      {
        command: {
          run: ['sh', '-c', 'systemctl restart shop; touch /srv/ran'],
          creates: '/srv/ran',
        },
      },
      { package: { packages: ['shop-lib'], version: '1' } },
      { package: { packages: ['shop-lib'], version: '2' } },
    ]) {
      const before = await starts();
      const file = { summary: 'Base', if: "is_in_group('app')", mode: 'enforce' };
      await shop.deploy(
        { release: 'v2' },
        { ...WAVES, waves: ['all'] },
        {
          'base/pack.yaml': { name: 'base', version: '1.0.0', summary: 'Base' },
          'base/compliance/base.yaml': { ...file, rules: [{ name: 'Base', ...rule }] },
        },
      );
      await rolloutEnds('done');
      expect((await starts()).filter((id) => before.includes(id))).toEqual([]);
    }
    await serves('v2');
  }, 400_000);

  test.each([
    ['a key', '', {}],
    ['members', "{{ enrolled_members('lb') | length }}", { restarts: 'shop' }],
  ])(
    "a generator's script loses no request when its file follows %s",
    async (name, text, more) => {
      const key = name.replace(' ', '-');
      const generator = { summary: 'Data', if: "is_in_group('app')", path: `/etc/shop-${key}` };
      const command = ['sh', '-c', 'systemctl restart shop'];
      await shop.deploy(
        {},
        { ...WAVES, waves: ['all'] },
        {
          [`shop/generators/${key}.yaml`]: {
            ...generator,
            template: `${key}.tpl`,
            command,
            ...more,
          },
          [`shop/generators/templates/${key}.tpl`]: `${text}{{ kv_get('${key}', 'old') }}`,
        },
      );
      await rolloutEnds('done');
      await sh(shop.balancer, `opsbro kv-store put ${key} new`);
      // A declared restart would wait ten minutes for the previous one.
      const launch = (host) => sh(host, `opsbro compliance launch shop.generators.${key}`);
      await vi.waitFor(async () => {
        if ('restarts' in more) await Promise.all(shop.members.map(launch));
        for (const host of shop.members)
          expect(await sh(host, `cat ${generator.path}`)).toMatch(/new/);
      }, WAIT);
      await serves('v2');
    },
    300_000,
  );

  test('a member whose agent is killed during its drain returns', async () => {
    await shop.deploy({ release: 'v4' });
    const drained = await shop.findDrained();
    await sh(drained, 'systemctl kill --signal KILL --kill-whom main opsbro-agent');
    await serves('v4');
  });

  test('drift is remediated with a drain while the server is down', async () => {
    await shop.stopServer();
    const [host] = shop.members;
    await sh(host, 'echo edited >/etc/shop-settings');
    expect(await shop.findDrained()).toBe(host);
    await expect.poll(() => sh(host, 'cat /etc/shop-settings')).toBe('a');
    await serves('v4');
  });

  test('the last serving member is restarted without leaving the list', async () => {
    const [first, last] = shop.members;
    await sh(first, 'opsbro compliance pause test && systemctl stop shop');
    await expect.poll(() => shop.backends()).toEqual(['app-2']);
    await shop.stopRequests();
    // Without a drain, requests are lost.
    expect(shop.failures.splice(0)).not.toEqual([]);
    const written = (): Promise<string> => sh(shop.balancer, 'stat -c %z /etc/haproxy/haproxy.cfg');
    const before = await written();
    await sh(
      last,
      'echo edited >/etc/shop-settings && opsbro compliance launch shop.generators.settings',
    );
    expect(await sh(last, 'cat /etc/shop-settings')).toBe('a');
    expect(await written()).toBe(before);
  });
});
