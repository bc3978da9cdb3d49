// Covers: agent/cli/service, server/ingest/enrolment
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import { startHost, type TestHost } from './support/host';
import { type HostsServer, startHostsServer } from './support/hosts-server';
import { type Network, openNetwork } from './support/network';

const HOSTS = 2;

describe.skipIf(!canRunHosts)('several hosts on an isolated network', () => {
  let network: Network;
  let server: HostsServer;
  const hosts: TestHost[] = [];

  beforeAll(async () => {
    network = await openNetwork(220);
    server = await startHostsServer(network.address, inject('agentDirectory'), 21_610);
    for (let index = 0; index <= HOSTS; index++) {
      hosts.push(await startHost({ network, name: `h-220-${index}`, kind: 'init' }));
    }
  });
  afterAll(async () => {
    for (const host of hosts) await host[Symbol.asyncDispose]();
    await server?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
  });

  const last = () => hosts[HOSTS] as TestHost;
  const nothingOf = (host: TestHost) =>
    host.sh('ls /usr/local/lib/opsbro /var/lib/opsbro /etc/opsbro 2>/dev/null');

  test('they reach the server and nothing else', async () => {
    const { output } = await last().sh(
      'ip route; ip route get 192.0.2.1 2>&1; cat /etc/resolv.conf 2>/dev/null',
    );
    expect(output).not.toContain('default');
    expect(output).toContain('Network is unreachable');
  });

  test('a server with another key than the pinned one installs nothing', async () => {
    const token = await server.issue();
    const wrong = `${server.spkiPin.startsWith('A') ? 'B' : 'A'}${server.spkiPin.slice(1)}`;
    const line = token.oneLiner.replace(server.spkiPin, wrong);
    expect(line).not.toBe(token.oneLiner);
    const { output } = await last().sh(line);
    expect(output).toContain('does not match pinned public key');
    expect((await nothingOf(last())).output).toBe('');
    expect(await server.nodes()).toEqual([]);
  });

  test('a token for another address range is rejected with an error', async () => {
    const token = await server.issue({ addressRange: '10.231.99.0/24' });
    const { code, output } = await last().sh(token.oneLiner);
    expect(code).toBe(1);
    expect(output).toContain('it is restricted to 10.231.99.0/24');
    expect(output).toContain('enrolment failed');
    expect(await server.nodes()).toEqual([]);
    expect((await last().sh('opsbro agent uninstall --yes')).code).toBe(0);
  });

  test('a two-use token enrols two hosts at once and rejects a third', async () => {
    const token = await server.issue({ usesMax: HOSTS, addressRange: '10.231.220.0/24' });
    const line = token.oneLiner;
    const joining = hosts.slice(0, HOSTS).map((host) => host.sh(line));
    for (const { code, output } of await Promise.all(joining)) {
      expect({ code, output }).toMatchObject({ code: 0 });
    }
    const third = await last().sh(line);
    expect(third.code).toBe(1);
    expect(third.output).toContain('enrolment failed');
    const nodes = await server.nodes();
    expect(nodes.map(({ name }) => name).sort()).toEqual(
      hosts.slice(0, HOSTS).map(({ name }) => name),
    );
    await expect
      .poll(async () => (await server.nodes()).map(({ lastReportMs }) => lastReportMs))
      .not.toContain(null);
  });

  test('a host that needs approval installs, waits and reports once approved', async () => {
    const token = await server.issue({ needsApproval: true });
    const { code, output } = await last().sh(token.oneLiner);
    expect(output).toContain('Waiting for approval');
    expect(code).toBe(0);
    const pending = (await server.nodes()).find(({ name }) => name === last().name);
    expect(pending).toMatchObject({ admission: 'pending', lastReportMs: null });
    await server.approve(pending?.id ?? '');
    await expect
      .poll(async () => (await server.nodes()).find(({ name }) => name === last().name))
      .toMatchObject({ admission: 'active', lastReportMs: expect.any(Number) });
  });
});
