// Covers: scripts/package, scripts/build-linux-packages.mjs, scripts/build-executable.mjs
// Covers: server/cli, agent/cli/service
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { agentOn } from '../hosts/support/agent-on';
import { canRunHosts } from '../hosts/support/can-run-hosts';
import { copyRpmInto } from '../hosts/support/copy-rpm';
import { sh, startHost, type TestHost } from '../hosts/support/host';
import { type Network, openNetwork } from '../hosts/support/network';
import { manual } from '../upgrade/support/manual-host';
import { copyAgentPackages, hasRpm, serverLayer } from './support/built-packages';
import { callServer } from './support/call-server';

const AGENT_UNIT = 'etc/systemd/system/opsbro-agent.service';
const AGENT_KEY = 'var/lib/opsbro/identity/agent.key';

const SHOP_PACK = `mkdir -p /srv/packs/shop/checks /srv/packs/shop/compliance && cd /srv/packs/shop
echo '{name: shop, version: 1.0.0, summary: Shop}' >pack.yaml
echo '{summary: Memory, if_group: shop, interval: 5s, warning_if: "{{collector.memory.phys_used}} > 0"}' >checks/memory.yaml
echo '{summary: Greeting, mode: enforce, rule: {motd: {text: Shop host}}}' >compliance/motd.yaml`;

const USE_POSTGRES = `set -e
runuser -u postgres -- psql -c "CREATE USER opsbro PASSWORD 'secret'" -c 'CREATE DATABASE opsbro OWNER opsbro'
port=$(pg_lsclusters --no-header | awk '{ print $3 }')
install -D -m 600 /dev/null /etc/opsbro/server.env
echo "DATABASE_URL=postgresql://opsbro:secret@127.0.0.1:$port/opsbro" >/etc/opsbro/server.env
mkdir /etc/systemd/system/opsbro-server.service.d
printf '[Unit]\\nAfter=postgresql.service\\n' >/etc/systemd/system/opsbro-server.service.d/order.conf`;

function has(host: TestHost, path: string): boolean {
  return existsSync(join(host.root, path));
}

// Two disposable Debian containers with systemd. The tests build on each other.
describe.skipIf(!canRunHosts)('system installation', () => {
  let network: Network;
  let server: TestHost;
  let agent: TestHost;
  /** Every server host gets the same address, which is all that it shares with its predecessor. */
  let serverSlot: Awaited<ReturnType<Network['addHost']>>;
  let installCommand: string;
  let nodeId: string;

  async function startServerHost(): Promise<void> {
    server = await startHost({
      network: { ...network, addHost: async () => serverSlot },
      name: 'package-server',
      kind: 'postgres',
      layer: await serverLayer(inject('packages'), inject('tarball')),
    });
  }

  const call = (procedure: string, input: object) =>
    callServer(join(server.root, 'var/lib/opsbro-server'), procedure, input);
  const mainPid = () => sh(agent, 'systemctl show -p MainPID --value opsbro-agent');
  const isSandboxed = async () =>
    (await sh(agent, `cat /proc/${await mainPid()}/status`)).includes('NoNewPrivs:\t1');

  const readUptime = async () => Number.parseFloat(await sh(agent, 'cat /proc/uptime'));

  const expectConnected = () =>
    expect.poll(async () => (await agentOn(agent).info()).uplink.state).toBe('connected');

  /** Waits for a sample from after `uptime`, which no earlier report or backup contains. */
  async function expectMetricsAfter(uptime: number): Promise<void> {
    const memoryKb = Number(await sh(agent, "awk '/MemTotal/ { print $2 }' /proc/meminfo"));
    await expectConnected();
    await expect
      .poll(async () => (await call('nodes.find', { nodeId })).vitals)
      .toMatchObject({
        uptimeSeconds: expect.toSatisfy((seconds) => seconds > uptime),
        memoryTotalBytes: memoryKb * 1_024,
        load1: expect.any(Number),
      });
  }

  async function runFromServer(...words: string[]) {
    await expectConnected();
    const { id } = await call('exec.start', { nodeIds: [nodeId], words });
    await expect.poll(() => call('exec.get', { id })).toMatchObject({ isFinished: true });
    return (await call('exec.get', { id })).groups[0];
  }

  beforeAll(async () => {
    network = await openNetwork(245);
    serverSlot = await network.addHost();
    agent = await startHost({ network, name: 'package-agent', kind: 'stock', hasNode: false });
    await Promise.all([copyAgentPackages(inject('packages'), agent.root), startServerHost()]);
  });

  afterAll(async () => {
    for (const resource of [agent, server, network]) await resource?.[Symbol.asyncDispose]();
  });

  test('service-install rejects an unknown user and data of another owner', async () => {
    await expect(sh(server, 'opsbro server service-install --user missing')).rejects.toThrow(
      'User missing does not exist',
    );
    await expect(sh(server, 'opsbro server service-install --data /srv')).rejects.toThrow(
      '/srv is not owned by opsbro',
    );
    expect(has(server, 'etc/systemd/system/opsbro-server.service')).toBe(false);
  });

  test('service-install fails if the server cannot start', async () => {
    await sh(server, 'mkdir /etc/opsbro && echo OPSBRO_LOG_LEVEL=loud > /etc/opsbro/server.env');
    await expect(sh(server, 'opsbro server service-install')).rejects.toThrow('did not start');
    await expect
      .poll(() => sh(server, 'journalctl -u opsbro-server'))
      .toContain('OPSBRO_LOG_LEVEL');
    await sh(server, 'rm -r /etc/opsbro');
  });

  test('the server runs unprivileged', async () => {
    await sh(server, 'opsbro server service-install --host 0.0.0.0 --port 443');
    expect(has(server, 'etc/opsbro')).toBe(true);
    const { pid } = JSON.parse(await sh(server, 'opsbro server status --json'));
    expect(await sh(server, `ps -o user= -p ${pid}`)).toBe('opsbro');
    await sh(server, 'echo correct horse battery | opsbro server users create-admin a@example.org');
    expect(await sh(server, 'journalctl -u opsbro-server')).not.toContain('/setup#');
    expect(await sh(server, 'curl -fsSk https://127.0.0.1/login')).toContain('name="password"');
  });

  test('the install command changes nothing with another server key or an unknown flag', async () => {
    installCommand = await sh(server, 'opsbro server join-token create --group shop --allow logs');
    for (const [line, message] of [
      [
        installCommand.replace(/sha256\/\/[^']+/, `sha256//${'A'.repeat(43)}=`),
        'pinned public key',
      ],
      [installCommand.replace('--allow-logs', '--allow-log'), 'Valid flags: --allow-logs'],
    ]) {
      expect(await agent.sh(line)).toEqual({ code: 1, output: expect.stringContaining(message) });
    }
    expect(has(agent, 'usr/local/lib/opsbro')).toBe(false);
  });

  test('the pasted line enrols a host without Node.js, curl, sudo or internet access, and can be repeated', async () => {
    expect(await sh(agent, 'which node nodejs curl sudo; ip route show default')).toBe('');
    const uptime = await readUptime();
    expect(await sh(agent, installCommand)).toContain('Connected to wss://');
    nodeId = await sh(agent, 'opsbro agent print id');
    expect(await sh(agent, installCommand)).toContain('is already installed');
    await expectMetricsAfter(uptime);
    expect((await call('nodes.list', {})).rows).toMatchObject([
      { id: nodeId, name: 'package-agent' },
    ]);
  });

  test('the groups and flags of the command apply, and nothing else is allowed', async () => {
    await sh(server, `${SHOP_PACK}\nopsbro server packs push /srv/packs --reason Shop`);
    await expect
      .poll(() => call('checks.problems', {}).then(JSON.stringify))
      .toContain('shop.memory');
    for (const source of ['*', 'opsbro-agent']) {
      expect((await call('exec.logs', { nodeId, source })).text).toContain('Started opsbro-agent');
    }
    expect(await runFromServer('true')).toMatchObject({ state: 'refused' });
    expect((await agent.sh('opsbro compliance launch shop.motd')).output).toContain('not allowed');
    expect(await isSandboxed()).toBe(true);
  });

  test('agent allow enables commands and remediation, and revoking restores the sandbox', async () => {
    await call('zones.switchGossip', { name: 'default', isOn: true });
    await expect.poll(() => has(agent, 'var/lib/opsbro/gossip/default.key')).toBe(true);
    const created = await sh(agent, 'opsbro zone key master --master-key /root/master.key --json');
    const key = `--master-public-key ${JSON.parse(created).public}`;
    const withoutKey = await sh(agent, `opsbro agent allow --revoke ${key} --skip-restart --json`);
    expect(JSON.parse(withoutKey).masterPublicKey).toBeNull();

    await sh(agent, `opsbro agent allow commands remediation ${key}`);
    expect(await runFromServer('touch', '/etc/by-server')).toMatchObject({ state: 'ok' });
    await sh(
      agent,
      'opsbro exec shop --master-key /root/master.key -- mv /etc/by-server /etc/by-key',
    );
    expect(has(agent, 'etc/by-key')).toBe(true);
    await expect
      .poll(() => sh(agent, 'opsbro compliance launch shop.motd >/dev/null; cat /etc/motd'), {
        interval: 3_000,
      })
      .toContain('Shop host');

    await sh(agent, 'opsbro agent allow --revoke commands remediation');
    expect(await runFromServer('true')).toMatchObject({ state: 'refused' });
    expect(await isSandboxed()).toBe(true);
    expect(await sh(agent, 'opsbro agent allow')).toMatch(
      /logs.units +\*.*exec.allow +none.*enforce +none/s,
    );
  });

  test('the server moves to PostgreSQL and starts at boot', async () => {
    const move = manual('postgresql', 'Move existing data').join('');
    await sh(server, `${USE_POSTGRES}\n${move.replace('sudo systemctl start opsbro-server', '')}`);
    await server.reboot();
    await expect.poll(() => call('nodes.find', { nodeId })).toMatchObject({ id: nodeId });
    expect(await sh(server, 'opsbro server users list')).toContain('a@example.org');
  });

  test('a lost PostgreSQL server is restored on the embedded database, and the untouched agent reports', async () => {
    const pid = await mainPid();
    await sh(server, 'opsbro server backup --to /root/fleet.backup');
    const backup = readFileSync(join(server.root, 'root/fleet.backup'));
    await server[Symbol.asyncDispose]();
    const uptime = await readUptime();

    await startServerHost();
    writeFileSync(join(server.root, 'root/fleet.backup'), backup, { mode: 0o600 });
    const restored = await sh(
      server,
      `set -e; cd /root
      sudo opsbro server service-install --host 0.0.0.0 --port 443 --no-start
      sudo opsbro server restore fleet.backup
      sudo systemctl start opsbro-server`,
    );
    expect(restored).toContain('Database: embedded');
    await expectMetricsAfter(uptime);
    expect(await mainPid()).toBe(pid);
    expect(await sh(server, 'opsbro server users list')).toContain('a@example.org');
    expect(has(server, 'var/lib/opsbro-server/server/pg/PG_VERSION')).toBe(true);
  });

  test('uninstalling removes the bundled Node.js and the permissions', async () => {
    await sh(agent, 'opsbro agent uninstall --yes');
    expect(await sh(agent, 'find /etc /usr/local /var/lib -name "*opsbro*"')).toBe('');
  });

  test('the .deb installs, joins, upgrades through exec and uninstalls on a host without Node.js', async () => {
    const uptime = await readUptime();
    expect(await sh(agent, 'dpkg -i /srv/*.deb')).toContain('opsbro agent join');
    const { joinString } = JSON.parse(await sh(server, 'opsbro server join-token create --json'));
    await sh(agent, `echo '${joinString}' | opsbro agent join`);
    await sh(agent, "opsbro agent allow --command 'dpkg **' && opsbro agent service-install");
    nodeId = await sh(agent, 'opsbro agent print id');
    await expectMetricsAfter(uptime);

    // An upgrade through the agent itself, from an outdated unit that is not enabled.
    const unit = await sh(agent, `cat /${AGENT_UNIT}`);
    await sh(agent, `sed -i /^OOMPolicy/d /${AGENT_UNIT}; systemctl disable opsbro-agent`);
    const before = await mainPid();
    expect(await runFromServer('dpkg', '-i', await sh(agent, 'ls /srv/*.deb'))).toMatchObject({
      state: 'ok',
      exitCode: 0,
    });
    expect(await sh(agent, 'dpkg --audit; systemctl is-active opsbro-agent')).toBe('active');
    expect(await sh(agent, `cat /${AGENT_UNIT}`)).toBe(unit);
    expect((await agent.sh('systemctl is-enabled opsbro-agent')).output).toBe('disabled\n');
    expect(await mainPid()).not.toBe(before);

    expect(await sh(agent, 'dpkg --purge opsbro-agent')).toContain('revoke it in the dashboard');
    expect(await mainPid()).toBe('0');
    expect(['usr/bin/opsbro', AGENT_UNIT, AGENT_KEY].filter((path) => has(agent, path))).toEqual([
      AGENT_KEY,
    ]);
  });

  test.skipIf(!hasRpm)('the .rpm installs, reinstalls and uninstalls', async () => {
    await copyRpmInto(agent);
    // Debian's libraries are not in the RPM database, hence --nodeps.
    const rpm = (action: string, target: string) =>
      sh(agent, `rpm ${action} --noplugins --nodeps ${target}`);
    const file = '/srv/*.rpm';
    expect(await rpm('--install', file)).toContain('opsbro agent join');
    expect(await rpm('--verify', 'opsbro-agent')).toBe('');
    await sh(agent, 'opsbro agent service-install --wait 2m');
    expect(JSON.parse(await sh(agent, 'opsbro agent info --json')).uplink.state).toBe('connected');

    await rpm('--reinstall', file);
    expect(has(agent, AGENT_UNIT)).toBe(true);
    await rpm('--erase', 'opsbro-agent');
    expect(['usr/bin/opsbro', AGENT_UNIT, AGENT_KEY].filter((path) => has(agent, path))).toEqual([
      AGENT_KEY,
    ]);
  });

  test('service-uninstall stops the server and keeps its data', async () => {
    await sh(server, 'opsbro server service-uninstall');
    expect((await server.sh('pgrep -u opsbro')).code).toBe(1);
    expect(has(server, 'var/lib/opsbro-server/server/keys/identity.key')).toBe(true);
    expect(await sh(server, 'opsbro server service-uninstall')).toContain('not installed');
  });
});
