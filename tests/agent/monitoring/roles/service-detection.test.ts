import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findEndpoints, Listeners } from '@/agent/collectors/sockets/listeners';
import { createSystemHost } from '@/agent/collectors/system-host';
import { ReachableEndpoints } from '@/agent/monitoring/roles/reachable-endpoints';
import { RestartMemory } from '@/agent/monitoring/roles/restart-memory';
import { Roles } from '@/agent/monitoring/roles/roles';
import { targetText } from '@/common/fleet/service-members';
import { roleDescriptor } from '@/common/monitoring/role';
import { documentForProtocol, isKnownToProtocol } from '@/common/protocol/node-document';
import { labelledServices } from '@/packs/docker/labelled-services';
import { FakeClock } from '@/tests/support/fake-clock';
import { shippedPack } from '@/tests/support/pack-parameters';
import { QuietLog } from '@/tests/support/quiet-log';
import { language, surroundings } from '../checks/check-file';
import { RunningChecks } from '../checks/running-checks';

const UP = { available: 1, version: '8.0', latency_ms: 1 };
const DOWN = { available: 0, problem: 'connection refused' };
const on = (address: string, port: number, program = 'redis-server') => ({
  address,
  port,
  program,
});

const NETWORK = {
  '/proc/net/route': `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\t010200C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth1\t000010AC\t00000000\t0001\t0\t0\t0\t0000F0FF\t0\t0\t0
docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0
br-0123456789ab\t000012AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0
virbr0\t007AA8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
br0\t006433C6\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
`,
  '/proc/net/if_inet6': `00000000000000000000000000000001 01 80 10 80       lo
fe800000000000000000000000000001 02 40 20 80     eth0
20010db8000000000000000000000012 02 40 00 80     eth0
20010db800000000000000000000abcd 02 40 00 01     eth0
fd00000d000000000000000000000001 03 40 00 80  docker0
`,
};

/** The built-in packs for Redis and Docker, and these role files, on a host that the test describes. */
function startNode(roleFiles: Record<string, object> = {}) {
  const checks = new RunningChecks(shippedPack('redis'));
  const { clock } = checks;
  const roleDefinitions = Object.entries(roleFiles).map(([name, document]) => ({
    ...{ pack: 'site', name, path: name, level: 'local', enabled: true, document },
    at: () => name,
  }));
  const site = { name: 'site', parameters: [], files: { roles: roleDefinitions, checks: [] } };
  const node = {
    checks,
    sockets: [],
    ipv6OnlyPorts: [],
    gossipSockets: [],
    roles: undefined,
    start() {
      const log = new QuietLog();
      node.roles = new Roles({
        ...{ clock, log, groups: () => new Set(), onChange: () => undefined },
        evaluator: { language, surroundings: surroundings(() => checks.data, clock) },
        checks: () => checks.runner.reports(),
        discovery: {
          listeners: { read: async () => node.sockets },
          reachable: new ReachableEndpoints({
            host: { ...createSystemHost(clock), arch: 'x86_64', tryText: (path) => NETWORK[path] },
            listeners: { isIpv6Only: async (port) => node.ipv6OnlyPorts.includes(port) },
            gossipSockets: () => node.gossipSockets,
          }),
          check: (id) => checks.runner.applicableReport(id),
          memory: new RestartMemory(join(checks.directory, 'services.json'), clock, log),
        },
      });
      node.roles.load([shippedPack('redis'), shippedPack('docker'), site]);
    },
    shown: () =>
      node.roles
        .services()
        .map((role) => roleDescriptor.parse(role))
        .map(({ id, name = id, health, endpoints = [] }) =>
          [name, health, ...endpoints.map(targetText)].join(' '),
        ),
    /** Runs the availability check once. */
    async see(redis, ...sockets) {
      Object.assign(checks.data, { redis });
      node.sockets = sockets;
      await checks.runner.run('answers');
      await node.roles.evaluate();
      return node.shown();
    },
  };
  node.start();
  return node;
}

test('Redis becomes a service with its real address, and fails before its alert', async () => {
  const node = startNode();
  expect(await node.see('not-eligible')).toEqual([]);
  expect(await node.see(UP, on('127.0.0.1', 6379))).toEqual(['redis passing 127.0.0.1:6379']);
  expect(await node.see(UP, on('0.0.0.0', 6380))).toEqual(['redis passing 0.0.0.0:6380']);
  expect(await node.see(DOWN)).toEqual(['redis failing']);
  expect(node.checks.runner.report('answers').state).toBe('ok');
  expect(node.roles.descriptor('redis')).toMatchObject({
    id: 'redis.service',
    reason: 'redis.answers is critical: Redis is not responding: connection refused',
  });
  // Alerts, patch runs and scripts see only the defined roles.
  expect(node.roles.descriptors()).toEqual([]);
});

test.each([
  '127.0.0.1:6379 timed out',
  'cannot connect to 127.0.0.1:6379: connection reset',
  'cannot connect to 127.0.0.1:6379: connection refused',
  'Redis is rejecting requests: ERR max number of clients reached',
  'Redis is rejecting requests: BUSY Redis is busy running a script',
])('a service that still listens is removed at its second failure: %s', async (problem) => {
  const node = startNode();
  const see = async (redis) => (await node.see(redis, on('0.0.0.0', 6379))).join();
  const failure = { available: 0, problem };
  await see(UP);
  expect(await see(failure)).toBe('redis passing 0.0.0.0:6379');
  expect((await node.roles.explain('redis')).healthyIf.outcome).toMatchObject({ value: true });
  expect(await see(UP)).toBe('redis passing 0.0.0.0:6379');
  expect(await see(failure)).toBe('redis passing 0.0.0.0:6379');
  expect(await see(failure)).toBe('redis failing 0.0.0.0:6379');
  expect(node.checks.runner.report('answers').state).toBe('ok');
});

test('a service that refuses other hosts is listed on loopback, with the reason', async () => {
  const node = startNode();
  const shown = await node.see({ ...UP, loopback_only: 'protected mode' }, on('0.0.0.0', 6379));
  expect(shown).toEqual(['redis passing 127.0.0.1:6379']);
  expect(node.roles.descriptor('redis').reason).toBe('protected mode');
});

test('a service whose first result is a failure is not advertised', async () => {
  const shown = await startNode().see(DOWN, on('0.0.0.0', 6379));
  expect(shown).toEqual(['redis failing 0.0.0.0:6379']);
});

test('a service that the agent cannot query stays advertised while it listens', async () => {
  const node = startNode();
  await node.see(UP, on('0.0.0.0', 6379));
  expect(await node.see('error', on('0.0.0.0', 6379))).toEqual(['redis passing 0.0.0.0:6379']);
  expect(await node.see('error')).toEqual(['redis unknown']);
});

test('a role with only a port passes while something listens, and replaces a detected one', async () => {
  const node = startNode({ cache: { summary: 'A', name: 'redis', port: 7000 } });
  expect(await node.see(UP, on('0.0.0.0', 6379))).toEqual(['redis failing']);
  expect(await node.see(UP, on('192.0.2.5', 7000, 'any'))).toEqual([
    'redis passing 192.0.2.5:7000',
  ]);
});

test('a role with a condition is advertised on its port without a socket', async () => {
  const node = startNode({ web: { summary: 'A', port: '80', healthy_if: true } });
  expect(await node.see('not-eligible')).toEqual(['site.web passing [::]:80']);
});

test.each([
  ['a planned restart', true, 5_000, ['redis passing 0.0.0.0:6379']],
  ['a crash or a reboot', false, 5_000, []],
  ['a long stop', true, 61_000, []],
])(
  '%s decides whether a service is kept until its first result',
  async (_, isPlanned, pauseMs, expected) => {
    const node = startNode();
    await node.see(UP, on('0.0.0.0', 6379));
    node.roles.stop();
    if (isPlanned) node.roles.keepForRestart();
    await node.checks.clock.advance(pauseMs);
    node.start();
    expect(node.shown()).toEqual(expected);
    expect(await node.see(DOWN)).toEqual(['redis failing']);
  },
);

const container = (
  name: string,
  labels: object,
  ports: [number, number?, string?][],
  more = {},
) => ({
  ...{ Id: 'a'.repeat(64), Names: [`/${name}`], State: 'running', Status: 'Up 1 hour' },
  Labels: { 'opsbro.service': 'shop', ...labels },
  Ports: ports.map(([PrivatePort, PublicPort, IP = '0.0.0.0']) => ({
    IP,
    PrivatePort,
    PublicPort,
    Type: 'tcp',
  })),
  ...more,
});

test.each([
  [[container('a', {}, [[80, 8080], [443]])], 'shop passing 0.0.0.0:8080', ''],
  [
    [container('a', {}, [[80, 8081]]), container('b', {}, [[80, 8080]])],
    'shop passing 0.0.0.0:8080 0.0.0.0:8081',
    '',
  ],
  [
    [
      container('a', {}, [[80, 8080]]),
      container('b', {}, [[80, 8081]], { Status: 'Up (unhealthy)' }),
    ],
    'shop passing 0.0.0.0:8080',
    '',
  ],
  [
    [
      container('a', { 'opsbro.service.port': '443' }, [
        [80, 8080],
        [443, 8443],
      ]),
    ],
    'shop passing 0.0.0.0:8443',
    '',
  ],
  [
    [
      container('a', {}, [
        [80, 8080],
        [443, 8443],
      ]),
    ],
    'shop failing',
    'select one with the label',
  ],
  [[container('a', {}, [], { State: 'exited' })], 'shop failing', 'container a is exited'],
  [[container('a', {}, [[80]])], 'shop failing', 'publishes no TCP port'],
  [
    [container('a', { 'opsbro.service': 'My Shop' }, [[80, 8080]])],
    'invalid-label failing',
    '"My Shop"',
  ],
])('labelled containers %#', async (containers, expected, reason) => {
  const node = startNode();
  node.checks.data.docker = { services: labelledServices(containers) };
  expect(await node.see('not-eligible')).toEqual([expected]);
  expect(node.roles.services()[0].reason).toContain(reason);
});

test('a label declares the safe request, and an invalid one is reported', async () => {
  const node = startNode();
  const see = async (probe: string) => {
    const containers = [container('a', { 'opsbro.service.probe': probe }, [[80, 8080]])];
    node.checks.data.docker = { services: labelledServices(containers) };
    expect(await node.see('not-eligible')).toEqual(['shop passing 0.0.0.0:8080']);
    return node.roles.services()[0];
  };
  expect((await see('http')).probes).toEqual([
    { request: 'http', endpoints: [{ address: '0.0.0.0', port: 8080 }] },
  ]);
  const invalid = await see('web');
  expect(invalid.probes).toBeUndefined();
  expect(invalid.reason).toContain('"web" is not one of tcp, http');
});

test.each([
  ['the declared port', [on('::', 4369, 'web'), on('::', 443, 'web')], '[::]:443'],
  ['a reachable declared port', [on('127.0.0.1', 80, 'web'), on('::', 443, 'web')], '[::]:443'],
  [
    'loopback before another protocol',
    [on('127.0.0.1', 80, 'web'), on('::', 25672, 'web')],
    '127.0.0.1:80',
  ],
  [
    'its own port before a proxy',
    [on('::', 80, 'docker-proxy'), on('::', 8080, 'web')],
    '[::]:8080',
  ],
  ['an activation socket', [on('::', 80, 'systemd')], '[::]:80'],
  ["no other program's port", [on('::', 80, 'apache2')], ''],
  ['no link-local address', [on('fe80::1', 80, 'web')], ''],
])('a service uses %s', (_, sockets, expected) => {
  const endpoints = findEndpoints(sockets, { ports: [80, 443], programs: ['web'] });
  expect(endpoints.map(targetText).join()).toBe(expected);
});

test('real sockets are read with their program, and again only when due', {
  tags: ['linux'],
}, async () => {
  const clock = new FakeClock();
  const listeners = new Listeners(createSystemHost(clock));
  const read = (mark: string) => listeners.read({ programs: [], mark, ageMsMax: 60_000 });
  await read('before');
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => new Promise((resolve) => server.close(resolve)));
  await once(server, 'listening');
  const program = readFileSync('/proc/self/comm', 'utf8').trim();
  const own = { ...on('127.0.0.1', server.address().port, program), pid: String(process.pid) };
  expect(await read('before')).not.toContainEqual(own);
  expect(await read('after')).toContainEqual(own);
});

test.each([
  ['docker0', ['172.17.0.1'], ''],
  ["a Compose network's bridge", ['172.18.0.1'], ''],
  ["libvirt's bridge", ['192.168.122.1'], ''],
  ["docker0's IPv6 address", ['fd00:d::1'], ''],
  ['a link-local address', ['169.254.67.66'], ''],
  ['docker0 and loopback', ['127.0.0.1', '172.17.0.1'], ' 127.0.0.1:6379'],
  ['docker0 and the network', ['172.17.0.1', '192.0.2.7'], ' 192.0.2.7:6379'],
  ['a routed bridge', ['198.51.100.1'], ' 198.51.100.1:6379'],
  ["a network that contains docker0's", ['172.20.0.5'], ' 172.20.0.5:6379'],
])('a service on %s announces only what other nodes can reach', async (_, addresses, expected) => {
  const node = startNode({ cache: { summary: 'A', name: 'cache', port: 6379 } });
  const sockets = addresses.map((address) => on(address, 6379));
  expect(await node.see(UP, ...sockets)).toEqual([
    `cache passing${expected}`,
    `redis passing${expected}`,
  ]);
});

test('a service on docker0 says why it is out, unless it has another port or its peers are there', async () => {
  const node = startNode();
  const docker = on('172.17.0.1', 6379);
  await node.see(UP, docker);
  expect(node.roles.descriptor('redis').reason).toMatch(/^only this host .* 172\.17\.0\.1:6379$/);
  expect(await node.see(UP, on('172.17.0.1', 6380), on('0.0.0.0', 6381))).toEqual([
    'redis passing 0.0.0.0:6381',
  ]);
  node.gossipSockets = ['172.17.0.1:6768'];
  expect(await node.see(UP, docker)).toEqual(['redis passing 172.17.0.1:6379']);
});

test.each([
  ['alone', [], '[2001:db8::12]:6379 [::1]:6379'],
  ['beside loopback', ['127.0.0.1'], '127.0.0.1:6379 [2001:db8::12]:6379 [::1]:6379'],
  ['beside docker0', ['172.17.0.1'], '[2001:db8::12]:6379 [::1]:6379'],
  ['beside an IPv4 wildcard', ['0.0.0.0'], '0.0.0.0:6379 [::]:6379'],
])('an IPv6-only wildcard %s stands for no IPv4 address', async (_, others, expected) => {
  const node = startNode();
  node.ipv6OnlyPorts = [6379];
  const sockets = ['::', ...others].map((address) => on(address, 6379));
  expect(await node.see(UP, ...sockets)).toEqual([`redis passing ${expected}`]);
});

test('a real IPv6-only socket is distinguished from a dual-stack one, with one run of ss each', {
  tags: ['linux'],
}, async ({ skip }) => {
  const host = createSystemHost(new FakeClock());
  const hasSs = ['/usr/bin', '/usr/sbin', '/bin', '/sbin'].some((bin) => host.exists(`${bin}/ss`));
  skip(!hasSs || !host.exists('/proc/net/tcp6'), 'needs ss and IPv6');
  const ports: number[] = [];
  for (const ipv6Only of [true, false]) {
    const server = createServer().listen({ host: '::', port: 0, ipv6Only });
    onTestFinished(() => new Promise((resolve) => server.close(resolve)));
    await once(server, 'listening');
    ports.push(server.address().port);
  }
  const run = vi.fn(host.run);
  const listeners = new Listeners({ ...host, run });
  const found: boolean[] = [];
  for (const port of [...ports, ...ports]) found.push(await listeners.isIpv6Only(port));
  expect(found).toEqual([true, false, true, false]);
  expect(run).toHaveBeenCalledTimes(2);
});

test('a role announces its safe request with the sockets that clients can reach', async () => {
  const node = startNode({ shop: { summary: 'Shop', port: 8080, probe: 'http' } });
  node.ipv6OnlyPorts = [6379];
  await node.see(UP, on('::', 6379), on('0.0.0.0', 8080, 'shopd'));
  const roles = node.roles.services();
  expect(roles.map(({ probes: [one] }) => [one.request, ...one.endpoints.map(targetText)])).toEqual(
    [
      ['http', '0.0.0.0:8080'],
      ['redis', '[2001:db8::12]:6379', '[::1]:6379'],
    ],
  );
  await node.see(UP, on('0.0.0.0', 6380));
  expect(node.roles.descriptor('redis').probes).toMatchObject([{ isFallback: true }]);
  expect(roles[1].probes[0].isFallback).toBeUndefined();
  const older = documentForProtocol(14, { kind: 'role', key: '', json: JSON.stringify(roles[0]) });
  expect(JSON.parse(older.json)).toEqual({ ...roles[0], probes: undefined });
});

test('an older server gets neither detected services nor the new fields of a role', async () => {
  const node = startNode({ web: { summary: 'A', name: 'web', port: 80 } });
  await node.see(UP, on('0.0.0.0', 6379));
  const documents = node.roles
    .services()
    .map((role) => ({ kind: 'role', key: role.id, json: JSON.stringify(role) }));
  const sent = documents
    .filter((one) => isKnownToProtocol(12, one))
    .map((one) => documentForProtocol(12, one));
  const released = roleDescriptor.omit({
    name: true,
    endpoints: true,
    isDetected: true,
    isDraining: true,
  });
  expect(sent.map(({ json }) => released.parse(JSON.parse(json)).id)).toEqual(['site.web']);
});
