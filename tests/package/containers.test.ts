// Covers: Dockerfile, compose.yaml, agent/cli/service/container.sh, agent/platform/container.ts
// Covers: agent/uplink/enrol, common/protocol/compose-file.ts, scripts/lib/launcher.mjs
import { copyFileSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test, vi } from 'vitest';
import type { LocalClient } from '@/agent/api/local/local-client';
import { agentOn } from '../hosts/support/agent-on';
import { canRunHosts } from '../hosts/support/can-run-hosts';
import { sh, startHost, type TestHost } from '../hosts/support/host';
import { type Network, openNetwork } from '../hosts/support/network';
import { copyAgentPackages } from './support/built-packages';
import { importNodeImage } from './support/node-image';

/** Makes the host differ from the image, and gives the checks and rules something to find. */
const HOST_CHANGES = `sed s/trixie/host/ /etc/os-release >/usr/lib/host-release
ln -sf /usr/lib/host-release /etc/os-release
useradd -o -u 0 toor
echo 'PermitRootLogin yes' >/etc/ssh/sshd_config.d/root.conf
touch /var/run/reboot-required
systemd-run --unit broken false
systemd-run --unit nap -p Type=exec sleep infinity; systemctl kill -s STOP nap`;

const LATE_MOUNT = `mkdir /late; mount -t tmpfs -o size=4m tmpfs /late
head -c 3m /dev/zero >/late/file`;

const VOLUME = '/var/lib/docker/volumes/opsbro_agent/_data';

const ENFORCED_PACK = `mkdir -p ${VOLUME}/packs/local/mine/compliance; cd ${VOLUME}/packs/local/mine
echo '{name: mine, version: 1.0.0, summary: Mine}' >pack.yaml
echo '{summary: Spool, mode: enforce, rule: {directory: {directory: /tmp/spool}}}' >compliance/spool.yaml
mkdir -p /etc/opsbro; echo '{enforce: ["*"], files: [/]}' >/etc/opsbro/allowlist.yaml`;

/** Per collector, the series and facts that do not change by themselves. */
const STEADY = {
  system: /^system\.(?!uptime|cpu_mhz)/,
  hypervisor: /./,
  memory: /\.(?:memtotal|swaptotal)$/,
  cpustats: /%guest$/,
  diskusage: /\.(?:total_bytes|type|device)$|late/,
  disk_health: /\.(?:mounts|mounted|read_only)$/,
  networktraffic: /\.recv_errs$/,
  processes: /\.stopped$/,
  packages: /./,
  docker: /\.(?:version|states\..*|containers)$/,
  systemd_units: /failed/,
};

const RUN_FLAGS = [
  ...['-v /:/host:ro', '-v spare:/var/lib/opsbro', '--user root', '--pid host', '--network host'],
  ...['--uts host', '--ipc host', '--cgroupns host', '--cap-add SYS_PTRACE'],
].join(' ');

/** Runs a collector. @returns its matching series and facts, by path */
async function steadyValues(agent: LocalClient, name: string, steady: RegExp) {
  const { data } = await agent.run(name);
  const values = [
    ...(data?.samples ?? []).map(({ series, value }) => [series.path, value] as const),
    ...Object.entries(data?.facts ?? {}).map(([key, fact]) => [`${name}.${key}`, fact] as const),
  ];
  return Object.fromEntries(values.filter(([path]) => steady.test(path)));
}

async function ruleStates(agent: LocalClient) {
  const rules = (await agent.compliance()).flatMap((set) => set.rules);
  return Object.fromEntries(rules.map(({ title, state }) => [title, state]));
}

// One Debian host with Docker, systemd and services. The tests build on each other.
describe.skipIf(!canRunHosts)('containers', () => {
  let network: Network;
  let host: TestHost;
  let agent: LocalClient;
  let hostNodeId: string;
  let backedUp: { nodes: string[]; certificate: string };

  const shell = (script: string, project = 'opsbro') =>
    sh(host, `set -e; export COMPOSE_PROGRESS=quiet; cd /srv/${project}\n${script}`);
  const remote = (script: string) => shell(script, 'remote');
  const server = (words: string) => shell(`docker compose exec -T opsbro opsbro server ${words}`);
  const nodes = async (): Promise<{ id: string; name: string }[]> =>
    JSON.parse(await server(`call nodes.list '{}'`)).rows;
  const certificate = () =>
    shell('openssl s_client -connect 127.0.0.1:7788 </dev/null 2>/dev/null | openssl x509');
  const innerAgent = () => agentOn(host, '../docker/volumes/opsbro_data/_data/agent');
  const agentOf = (project: string) => agentOn(host, `../docker/volumes/${project}_agent/_data`);
  /** @returns the node ID */
  const connected = async (client: LocalClient): Promise<string> => {
    await expect.poll(async () => (await client.info()).uplink.state).toBe('connected');
    return (await client.info()).nodeId;
  };

  beforeAll(async () => {
    network = await openNetwork(157);
    host = await startHost({ network, name: 'docker-host', kind: 'docker', hasNode: false });
    await importNodeImage(host);
    const release = join(host.root, 'srv/opsbro');
    mkdirSync(release);
    for (const path of ['Dockerfile', 'compose.yaml', inject('tarball')])
      copyFileSync(path, join(release, basename(path)));
    await copyAgentPackages(inject('packages'), host.root);
    await shell(HOST_CHANGES);
    agent = agentOf('opsbro');
  });

  afterAll(async () => {
    await host?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
  });

  test('"docker compose up" serves the dashboard and enrols the host', async () => {
    await shell('docker compose up --detach');
    hostNodeId = await connected(agent);
    expect(await nodes()).toMatchObject([{ id: hostNodeId, name: 'docker-host' }]);
    const logs = await shell('docker compose logs; ps -eo args');
    expect(logs).toMatch(/First visit https:\/\/localhost:7788\/setup#/);
    expect(logs).not.toContain('ops1.');
    expect(await shell('curl -fsSk https://localhost:7788/setup')).toContain('OpsBro');
    await shell(
      'echo correct horse battery | docker compose exec -T opsbro opsbro server users create-admin a@example.org',
    );
    const node = JSON.parse(await server(`call nodes.find '{"nodeId":"${hostNodeId}"}'`));
    expect(node.capabilities).toContain('in-container');
  });

  test('the First visit link stays on a screen of 24 lines while the agent starts', async () => {
    await expect.poll(async () => Object.values(await ruleStates(agent))).toContain('drifted');
    const agentLog = await shell('docker compose logs agent');
    expect(agentLog).not.toContain('"level":"info"');
    const serverLog = await shell('docker compose logs opsbro');
    const fromLink = `${serverLog.slice(serverLog.indexOf('First visit'))}${agentLog}`;
    expect(fromLink.split('\n').length, fromLink).toBeLessThan(24);
  });

  test('the agent agrees with a native agent on the same host', async () => {
    await shell(`${LATE_MOUNT}\ndpkg -i /srv/*.deb; opsbro agent service-install`);
    const native = agentOn(host);
    const agree = <Value>(read: (client: LocalClient) => Promise<Value>) =>
      vi.waitFor(
        async () => {
          const [found, expected] = await Promise.all([read(agent), read(native)]);
          expect(found).toEqual(expected);
          return found;
        },
        { timeout: 120_000, interval: 2_000 },
      );
    const values = {};
    for (const [name, steady] of Object.entries(STEADY)) {
      const found = await agree((client) => steadyValues(client, name, steady));
      expect(found, name).not.toEqual({});
      Object.assign(values, found);
    }
    expect(values).toMatchObject({
      'system.os': { linux: { id: 'host' } },
      'diskusage./tmp.total_bytes': expect.any(Number),
      'networktraffic.docker0.recv_errs': 0,
      'processes.stopped': 1,
      'docker.states.running': 2,
    });
    const tmpfs = await agree((client) => steadyValues(client, 'disk_health', /tmpfs$/));
    expect(tmpfs['disk_health.tmpfs']).toContainEqual(
      expect.objectContaining({ name: '/late', pct_used: 75 }),
    );
    await agree(async (client) => (await client.info()).groups);
    await agree(async (client) =>
      (await client.collectors()).map(({ collector, state }) => [collector, state]),
    );
    expect(await agree(ruleStates)).toMatchObject({ 'Only root has UID 0': 'drifted' });
    await shell('opsbro agent service-remove');
  });

  test('whatever would change the host is refused', async () => {
    await shell(ENFORCED_PACK);
    await expect
      .poll(async () => JSON.stringify(await agent.runRules('mine.spool')))
      .toContain('remediation is unavailable because the agent runs in a container');
    await shell(`test ! -e /tmp/spool; rm -r ${VOLUME}/packs/local/mine`);
    await expect(shell('docker compose exec -T agent opsbro patch apply')).rejects.toThrow(
      'is unavailable because the agent runs in a container',
    );
    await shell('docker compose stop agent');
  });

  test.each([
    ['-v /:/host:ro', '', 'Add the volume "/:/host:ro"'],
    ['-v /:/host:ro', '-v /etc:/host:ro', 'its root is not mounted'],
    ['-v spare:/var/lib/opsbro', '', 'Add the volume "agent:/var/lib/opsbro"'],
    ['-v spare:/var/lib/opsbro', '--tmpfs /var/lib/opsbro', 'identity would be lost'],
    ['-v spare:/var/lib/opsbro', '-v spare:/var/lib/opsbro:ro', 'is read-only'],
    ['--user root', '', 'Set "user: root"'],
    ['--cap-add SYS_PTRACE', '', 'Add SYS_PTRACE to cap_add'],
    ['--pid host', '', 'Set "pid: host"'],
    ['--network host', '', 'Set "network_mode: host"'],
    ['--uts host', '', 'Set "uts: host"'],
    ['--ipc host', '', 'Set "ipc: host"'],
    ['--cgroupns host', '--cgroupns private', 'Set "cgroup: host"'],
    ['--uts host', '--hostname docker-desktop', 'Docker Desktop runs containers in a virtual'],
  ])('with "%s" replaced by "%s", the agent does not start', async (right, wrong, error) => {
    const flags = `${RUN_FLAGS.replace(right, wrong)} -e OPSBRO_HOST_ROOT=/host`;
    const { code, output } = await host.sh(
      `timeout 120 docker run --rm ${flags} opsbro agent start`,
    );
    expect(output).toContain(error);
    expect(code).toBe(78);
  });

  test('the Compose file from "Add a node" enrols once, and only with its own server', async () => {
    await shell(`mkdir ../remote
      docker compose exec -T opsbro opsbro server join-token create --compose >../remote/compose.yaml`);
    await expect(
      remote(
        `sed "s/!== '[^']*='/!== 'other'/" compose.yaml | docker compose -f - run --rm -T agent`,
      ),
    ).rejects.toThrow('the server key differs from the pinned key');
    await remote('docker compose up --detach');
    const nodeId = await connected(agentOf('remote'));
    expect(await remote('docker compose logs; ps -eo args')).not.toContain('ops1.');
    expect(await remote('docker compose exec -T agent opsbro agent info')).toContain(nodeId);

    await remote('docker compose run --rm -T agent download; docker compose down');
    // The next test restores this backup, so the server stops only once.
    backedUp = { nodes: (await nodes()).map(({ id }) => id), certificate: await certificate() };
    await server('backup --to /data/fleet.backup');
    await shell('docker compose cp opsbro:/data/fleet.backup .; docker compose down');
    await remote('docker compose up --detach');
    await expect.poll(() => agentOf('remote').info()).toMatchObject({ nodeId });
    expect(await remote('docker compose logs')).not.toContain('join string');
    await remote('docker compose down --volumes');
  });

  test('a backup restores the server after its volume is lost', async () => {
    // Earlier Compose files ran an agent in the server container. The new network changes its address.
    await shell(`docker volume rm opsbro_data; docker network create other
      docker compose run --rm -T --entrypoint sh opsbro -c \\
        'cat >/data/fleet.backup && opsbro server restore /data/fleet.backup' <fleet.backup
      OPSBRO_AGENT=on docker compose up --detach opsbro`);
    const expected = [...backedUp.nodes, await connected(innerAgent())];
    expect((await nodes()).map(({ id }) => id).sort()).toEqual(expected.sort());
    expect(await certificate()).toBe(backedUp.certificate);
  });

  test('an upgrade of the restored server keeps the certificate and both agents', async () => {
    const inner = innerAgent();
    const { nodeId, pid, startedMs } = await inner.info();
    await shell(`printf 'FROM opsbro\\nLABEL release=next\\n' | docker build -q -t opsbro -
      docker compose up --detach`);
    expect(await connected(inner)).toBe(nodeId);
    expect(await inner.info()).not.toMatchObject({ pid, startedMs });
    expect(await connected(agent)).toBe(hostNodeId);
    expect(await certificate()).toBe(backedUp.certificate);
  });
});
