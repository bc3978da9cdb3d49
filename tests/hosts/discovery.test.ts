// Covers: agent/monitoring/roles, agent/cluster/dns, agent/cli/service, server/monitoring/roles
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { VERSION } from '@/common/base/version';
import { canRunHosts } from './support/can-run-hosts';
import { sh, startHost, type TestHost } from './support/host';
import { type HostsServer, startHostsServer } from './support/hosts-server';
import { type Network, openNetwork } from './support/network';

const INSTALL = 'DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends';
const STOP = 'systemctl stop opsbro-agent';
const START = 'systemctl start opsbro-agent';
const EARLY_LOOKUP = `[Unit]
After=nss-lookup.target
[Service]
ExecStart=getent ahostsv4 redis.service.opsbro
StandardOutput=file:/run/early
[Install]
WantedBy=multi-user.target`;
const LISTEN_EVERYWHERE = `sed -i 's/^bind .*/bind 0.0.0.0/' /etc/redis/redis.conf
  systemctl restart redis-server`;

describe.skipIf(!canRunHosts)('Redis on hosts that ran only the install command', () => {
  let network: Network;
  let server: HostsServer;
  let [app, first, second]: TestHost[] = [];

  /** The addresses that the application's host gets from its system resolver. */
  async function resolved(): Promise<string[]> {
    const { output } = await app.sh('getent ahostsv4 redis.service.opsbro');
    return [...new Set(output.match(/^[\d.]+/gm))].sort();
  }

  async function exclusions() {
    const { roles } = server.admin();
    const rows = await roles.list({ detected: true });
    if (!rows.some(({ name }) => name === 'redis')) return {};
    const { members } = await roles.get({ role: 'redis' });
    return Object.fromEntries(members.map(({ name, excludedBy }) => [name, excludedBy]));
  }

  async function diagnosis(): Promise<string> {
    const { members } = await server.admin().roles.get({ role: 'redis' });
    const { output } = await app.sh('opsbro gossip members');
    return `\n${members.map(({ name, reason }) => `${name}: ${reason}`).join('\n')}\n${output}`;
  }

  beforeAll(async () => {
    network = await openNetwork(186);
    const boot = (name: string) => startHost({ network, name, kind: 'discovery', hasNode: false });
    app = await boot('app-1');
    first = await boot('cache-1');
    second = await boot('cache-2');
    // Nothing answers at this upstream address, so only the agent can resolve a name.
    await sh(
      app,
      `set -e; ${INSTALL} systemd-resolved; systemctl start systemd-resolved
      ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
      printf '[Resolve]\\nDNS=127.0.0.9\\n' >/etc/systemd/resolved.conf
      systemctl restart systemd-resolved`,
    );
    server = await startHostsServer(network.address, inject('agentDirectory'), 21_786, {
      version: VERSION,
    });
    const { zones, enrolment } = server.admin();
    await zones.switchGossip({ name: 'default', isOn: true });
    await zones.switchDns({ name: 'default', isOn: true });
    const install = async (host: TestHost, connectDns = false) =>
      sh(host, (await enrolment.create({ connectDns })).oneLiner);
    await Promise.all([install(app, true), install(first), install(second)]);
  });

  afterAll(async () => {
    for (const resource of [app, first, second, server, network])
      await resource?.[Symbol.asyncDispose]();
  });

  test('is listed but not advertised while it listens only on loopback', async () => {
    for (const host of [first, second])
      await sh(host, `${INSTALL} redis-server && systemctl start redis-server`);
    await expect.poll(exclusions).toEqual({ 'cache-1': 'loopback', 'cache-2': 'loopback' });
    expect(await resolved()).toEqual([]);
  });

  test('is not advertised while protected mode refuses other hosts', async () => {
    await sh(first, LISTEN_EVERYWHERE);
    expect(await sh(second, `redis-cli -h ${first.address} ping 2>&1 || true`)).toContain('DENIED');
    await expect.poll(diagnosis).toContain('cache-1: protected mode refuses');
    expect(await resolved()).toEqual([]);
  });

  test('resolves from another host once it accepts clients from the network', async () => {
    for (const host of [first, second])
      await sh(host, `echo 'protected-mode no' >>/etc/redis/redis.conf\n${LISTEN_EVERYWHERE}`);
    await expect.poll(resolved).toEqual([first.address, second.address].sort());
    await expect.poll(exclusions).toEqual({ 'cache-1': null, 'cache-2': null });
  });

  test('stays in DNS while its agent restarts', async () => {
    const answers = new Set<string>();
    let isRestarted = false;
    const restart = sh(
      first,
      'systemctl restart opsbro-agent && opsbro agent wait-initialized --timeout 300 && sleep 15',
    ).finally(() => {
      isRestarted = true;
    });
    while (!isRestarted) {
      const addresses = await resolved();
      const clues = addresses.length === 2 ? '' : await diagnosis();
      answers.add(`${addresses.join()}${clues}`);
      await app.sh('sleep 0.5');
    }
    await restart;
    expect([...answers]).toEqual([[first.address, second.address].sort().join()]);
  });

  test.each([
    ['restarts', 'systemctl restart opsbro-agent'],
    ['is down for longer than any timeout', `${STOP}; sleep 25; ${START}`],
    ['is killed', 'systemctl kill -s KILL opsbro-agent; sleep 3'],
    [
      'loses a query as it restarts',
      `systemctl kill -s STOP opsbro-agent; sleep 0.5
      systemctl kill -s KILL opsbro-agent; systemctl restart opsbro-agent`,
    ],
    ['restarts repeatedly', 'for n in 1 4 7; do systemctl restart opsbro-agent; sleep $n; done'],
    [
      'has an invalid configuration',
      `mkdir -p /etc/opsbro; cd /etc/opsbro; touch agent.yaml; cp -p agent.yaml /root; echo '[' >>agent.yaml
      systemctl restart opsbro-agent; sleep 12; cp -p /root/agent.yaml .; ${START}`,
    ],
  ])("no lookup fails while the client's own agent %s", async (_title, fault) => {
    // A lost query reaches the standby only after 5 s, so its state is read between lookups.
    const script = `rm -f /run/recovered
      (${fault}
        opsbro agent wait-initialized --timeout 300
        touch /run/recovered) >/dev/null 2>&1 &
      rounds=0
      until [ $rounds = 20 ]; do
        echo "resolvectl $(resolvectl query -4 redis.service.opsbro | grep -cwF -e ${first.address} -e ${second.address})"
        echo "glibc $(getent ahostsv4 redis.service.opsbro | grep -c STREAM)"
        echo "node $(getent ahostsv4 cache-1.node.opsbro | grep -c STREAM)"
        sleep 0.1
        rounds=$((rounds + 1))
        if [ ! -e /run/recovered ] || systemctl -q is-active opsbro-dns-standby; then rounds=0; fi
      done 2>&1 | sort -u`;
    expect((await sh(app, script)).trim()).toBe('glibc 2\nnode 1\nresolvectl 2');
    expect(await sh(app, 'systemctl show -P ActiveState opsbro-dns-standby')).toContain('inactive');
    expect(await sh(app, 'resolvectl status opsbro-dns')).toContain('Server: 127.0.0.1:6766');
  });

  test("is removed if it stopped while the client's own agent was down", async () => {
    await sh(app, STOP);
    await sh(second, 'systemctl stop redis-server');
    await expect.poll(exclusions).toMatchObject({ 'cache-2': 'failing' });
    expect(await resolved()).toHaveLength(2);
    await sh(app, START);
    await expect.poll(resolved).toEqual([first.address]);
    await sh(second, 'systemctl start redis-server');
    await expect.poll(resolved).toHaveLength(2);
  });

  test('stays in DNS when it listens only on its own address', async () => {
    await sh(first, LISTEN_EVERYWHERE.replace('0.0.0.0', first.address));
    // Two results are enough to remove it.
    expect(await sh(first, 'sleep 25; opsbro collectors show redis')).toMatch(/connected_clients/);
    expect(await resolved()).toHaveLength(2);
  });

  test('is removed when it stops, and returns when it starts', async ({ annotate }) => {
    await sh(first, 'systemctl stop redis-server');
    const stoppedMs = Date.now();
    await expect.poll(resolved).toEqual([second.address]);
    await annotate(`Removed after ${Date.now() - stoppedMs} ms.`);
    await expect.poll(exclusions).toEqual({ 'cache-1': 'failing', 'cache-2': null });
    await sh(first, 'systemctl start redis-server');
    await expect.poll(resolved).toHaveLength(2);
  });

  test('resolves after a restart of systemd-resolved and after a reboot', async () => {
    await sh(app, 'systemctl restart systemd-resolved');
    await expect.poll(resolved).toHaveLength(2);
    await sh(
      app,
      `printf '${EARLY_LOOKUP}' >/etc/systemd/system/early.service; systemctl enable early`,
    );
    await app.reboot();
    await expect.poll(() => sh(app, 'cat /run/early || true')).toContain(first.address);
    await expect.poll(resolved).toHaveLength(2);
  });

  test('removing the agent disconnects systemd-resolved', async () => {
    await sh(app, 'opsbro agent uninstall --yes');
    expect(await sh(app, 'ip -br link; resolvectl status; ls /etc/systemd/system')).not.toContain(
      'opsbro',
    );
    expect(await sh(app, 'resolvectl dns')).toContain('127.0.0.9');
  });
});
