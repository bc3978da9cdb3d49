import { spawnSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { canRunHosts } from '../hosts/support/can-run-hosts';
import { startHost, type TestHost } from '../hosts/support/host';
import { type Network, openNetwork } from '../hosts/support/network';
import { exec } from './support/commands';

const hasRpm = spawnSync('rpmbuild', ['--version']).status === 0;
const AGENT_UNIT = 'etc/systemd/system/opsbro-agent.service';
const AGENT_KEY = 'var/lib/opsbro/identity/agent.key';

async function sh(host: TestHost, script: string): Promise<string> {
  const { code, output } = await host.sh(script);
  if (code !== 0) throw new Error(`Exit code ${code} on ${host.name}:\n${output}`);
  return output.trim();
}

function has(host: TestHost, path: string): boolean {
  return existsSync(join(host.root, path));
}

/** The container cannot reach a package mirror, so it gets this host's rpm and libraries. */
async function copyRpmInto(host: TestHost): Promise<void> {
  const libraries = (await exec('ldd', ['/usr/bin/rpm'])).match(/(?<==> )\/\S+/g) ?? [];
  for (const path of ['/usr/bin/rpm', '/usr/lib/rpm/rpmrc', '/usr/lib/rpm/macros', ...libraries]) {
    if (!has(host, path)) cpSync(path, join(host.root, path), { dereference: true });
  }
}

// Two disposable Debian containers with systemd. The tests build on each other.
describe.skipIf(!canRunHosts)('system installation', () => {
  let network: Network;
  let server: TestHost;
  let agent: TestHost;

  beforeAll(async () => {
    network = await openNetwork(245);
    server = await startHost({ network, name: 'package-server' });
    agent = await startHost({ network, name: 'package-agent', hasNode: false });
    const target = [
      '--prefix',
      join(server.root, 'usr/local'),
      '--cache',
      join(server.root, 'srv'),
    ];
    const formats = hasRpm ? [] : ['--format', 'deb'];
    await Promise.all([
      exec('npm', ['install', '--global', '--offline', ...target, inject('tarball')]),
      exec(process.execPath, [
        'scripts/build-linux-packages.mjs',
        '--out',
        join(agent.root, 'srv'),
        ...formats,
      ]),
    ]);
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
    await sh(server, 'rm /etc/opsbro/server.env');
  });

  test('the server runs unprivileged and starts at boot', async () => {
    await sh(server, 'opsbro server service-install --host 0.0.0.0 --port 443');
    const { pid } = JSON.parse(await sh(server, 'opsbro server status --json'));
    expect(await sh(server, `ps -o user= -p ${pid}`)).toBe('opsbro');
    await sh(server, 'echo correct horse battery | opsbro server users create-admin a@example.org');
    expect(await sh(server, 'journalctl -u opsbro-server')).not.toContain('/setup#');
    await server.reboot();
    await expect.poll(() => sh(server, 'opsbro server users list')).toContain('a@example.org');
    expect(await sh(server, 'curl -fsSk https://127.0.0.1/login')).toContain('name="password"');
  });

  test('the .deb installs, joins, reinstalls and uninstalls on a host without Node.js', async () => {
    expect(await sh(agent, 'dpkg -i /srv/*.deb')).toContain('opsbro agent join');
    const { joinString } = JSON.parse(await sh(server, 'opsbro server join-token create --json'));
    await sh(agent, `echo '${joinString}' | opsbro agent join && opsbro agent service-install`);
    await expect.poll(() => sh(server, 'opsbro server call nodes.list {}')).toMatch(/"load1": ?\d/);

    const mainPid = () => sh(agent, 'systemctl show -p MainPID --value opsbro-agent');
    const before = await mainPid();
    await sh(agent, 'dpkg -i /srv/*.deb && systemctl is-active opsbro-agent');
    expect(await mainPid()).not.toBe(before);

    await sh(agent, 'dpkg --purge opsbro-agent');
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
    expect(has(server, 'var/lib/opsbro-server/server/pg/PG_VERSION')).toBe(true);
    expect(await sh(server, 'opsbro server service-uninstall')).toContain('not installed');
  });
});
