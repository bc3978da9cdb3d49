// Covers: agent/cluster/transport, server/fleet/zones
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { type GossipHost, GossipHosts } from '../lab/support/gossip-hosts';
import { lacksSwitch } from '../lab/support/switch';
import { type HostsServer, startHostsServer } from './support/hosts-server';
import { startJoined } from './support/start-joined';

const HOSTS = 6;
const LOSS = 0.25;
const CHANGES = 3;
/** Maximum time for an offline member to rejoin. */
const BACK_MS_MAX = 60_000;
const LASTING = { timeout: 180_000, interval: 1_000 };

/** Five enrolled agents, and a sixth host for an attacker with an old key. */
describe.skipIf(lacksSwitch() !== undefined)('zone key rotation under packet loss', () => {
  let folder: string;
  let lab: GossipHosts;
  let server: HostsServer;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'obr-'));
    const program = join(inject('agentDirectory'), 'opsbro.mjs');
    lab = await GossipHosts.open({
      name: 'obr',
      prefix: '10.75',
      hosts: HOSTS,
      program,
      folder,
      hasPacks: false,
    });
    const { ownAddress } = lab.switch;
    server = await startHostsServer(ownAddress, inject('agentDirectory'), 21_630);
    await server.admin().zones.switchGossip({ name: 'default', isOn: true });
    await Promise.all(members().map((host) => startJoined(host, server, '')));
  });
  afterAll(async () => {
    await lab?.[Symbol.asyncDispose]();
    await server?.[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  });

  const members = () => lab.hosts.slice(0, -1);
  const thief = () => lab.at(HOSTS - 1);
  const allAlive = () => Object.fromEntries(members().map(({ name }) => [name, 'alive']));
  const views = () => Promise.all(members().map((host) => host.view()));
  const keyFile = (host: GossipHost) => join(folder, host.name, 'gossip', 'default.key');

  async function changeKey(): Promise<void> {
    await server.admin().zones.rotateKey({ name: 'default' });
    const change = async () => (await server.admin().zones.list())[0]?.change;
    await expect.poll(change, LASTING).toBe(null);
  }

  test('loses no member, readmits an offline one and rejects the old key', async () => {
    await expect.poll(views, LASTING).toEqual(members().map(() => allAlive()));
    const offline = lab.at(1);
    const others = members().filter((host) => host !== offline);
    copyFileSync(keyFile(offline), thief().write('gossip/default.key', ''));
    await lab.switch.tell(`set loss ${LOSS}`);
    await offline.kill('SIGKILL');
    for (const host of others) {
      await expect.poll(() => host.view(), LASTING).toMatchObject({ [offline.name]: 'dead' });
    }
    for (let change = 0; change < CHANGES; change++) await changeKey();
    expect(readFileSync(keyFile(lab.at(0)), 'utf8')).not.toBe(
      readFileSync(keyFile(offline), 'utf8'),
    );

    await thief().start('--gossip-seeds', others.map(({ address }) => address).join());
    expect(await thief().run('gossip', 'join', lab.at(0).address)).toMatchObject({ code: 2 });

    await offline.start();
    await expect
      .poll(views, { timeout: BACK_MS_MAX, interval: 1_000 })
      .toEqual(members().map(() => allAlive()));
    expect(await thief().view()).toEqual({ [thief().name]: 'alive' });
    for (const host of others) {
      const history = await host.client.memberHistory();
      const died = history.filter(({ change }) => change === 'died').map(({ name }) => name);
      expect([...new Set(died)]).toEqual([offline.name]);
    }
  });
});
