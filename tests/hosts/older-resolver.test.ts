// Covers: agent/cli/service, agent/cli/commands/agent
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import { sh, startHost, type TestHost } from './support/host';
import { type Network, openNetwork } from './support/network';

const DROP_INS = '/run/systemd/system/opsbro-dns-standby.service.d';
const SILENCE_STANDBY = `mkdir -p ${DROP_INS}
  printf '[Service]\\nExecStart=\\nExecStart=sleep 1000\\n' >${DROP_INS}/silent.conf`;
const LOOK_UP = 'timeout 4 getent hosts app-1.node.opsbro';

describe.skipIf(!canRunHosts)('dns-connect with the systemd-resolved of Debian 12', () => {
  let network: Network;

  async function startWithAgent(): Promise<TestHost> {
    const devices = [`${inject('agentDirectory')}:/opt/agent`];
    const host = await startHost({ network, name: 'app-1', kind: 'resolver', devices });
    // Nothing answers at this upstream address, so only the agent can resolve a name.
    await sh(
      host,
      `set -e; ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
      printf '[Resolve]\\nDNS=127.0.0.9\\n' >/etc/systemd/resolved.conf
      systemctl restart systemd-resolved
      printf '#!/bin/sh\\nexec node /opt/agent/opsbro.mjs "$@"\\n' >/usr/local/bin/opsbro
      chmod +x /usr/local/bin/opsbro; mkdir /etc/opsbro
      echo 'dns: {enabled: true}' >/etc/opsbro/agent.yaml
      opsbro agent service-install`,
    );
    return host;
  }

  beforeAll(async () => {
    network = await openNetwork(187);
  });
  afterAll(() => network[Symbol.asyncDispose]());

  test('connects with a warning if the standby cannot be reached, and without one if it can', async () => {
    await using host = await startWithAgent();
    await sh(host, SILENCE_STANDBY);
    expect(await sh(host, 'opsbro agent dns-connect --timeout 120 2>&1')).toContain(
      'Warning: A query to the standby on 127.0.67.66:6765 got no answer within a second',
    );
    expect(await sh(host, LOOK_UP)).toContain('app-1');
    await sh(host, 'opsbro agent dns-disconnect');
    expect(await sh(host, 'ip -br link; ls /etc/systemd/system')).not.toContain('opsbro-dns');
    await sh(host, `rm -r ${DROP_INS}`);
    expect(await sh(host, 'opsbro agent dns-connect --timeout 120 2>&1')).not.toContain('Warning');
    expect(await sh(host, 'resolvectl status opsbro-dns')).toContain('Server: 127.0.0.1:6766');
    await sh(host, 'systemctl stop opsbro-agent');
    await expect.poll(async () => (await host.sh(LOOK_UP)).output).toContain('app-1');
  });
});
