// Covers: agent/cli/service, agent/cli/permissions, packs/linux
import { afterAll, beforeAll, describe, expect, inject, test, vi } from 'vitest';
import { agentOn } from './support/agent-on';
import { canRunHosts } from './support/can-run-hosts';
import { dropPacks } from './support/drop-packs';
import { sh, startHost, type TestHost } from './support/host';
import { type HostsServer, startHostsServer } from './support/hosts-server';
import { type Network, openNetwork } from './support/network';

const PATIENT = { timeout: 180_000, interval: 2_000 };
const NAGIOS = '/usr/lib/nagios/plugins';

const ORDINARY = {
  ping: `${NAGIOS}/check_ping -H 127.0.0.1 -w 5000,50% -c 9000,90% -p 1`,
  icmp: `${NAGIOS}/check_icmp -H 127.0.0.1 -n 1 -w 5000,50% -c 9000,90%`,
  disk: `${NAGIOS}/check_disk -w 1 -c 1 -p /`,
  mktemp: 'mktemp',
  state: 'mktemp -p /var/tmp',
  read: 'ls /tmp/note /home/app/note /lib/modules/99.0.0-1-amd64',
  socket: 'redis-cli -s /run/redis/redis.sock ping',
  journal: 'journalctl -q -n 1 -u ssh',
};
const PRIVILEGED = {
  sudo: `sudo -n ${NAGIOS}/check_dummy 0 $HOME-%h-it's`,
  runuser: 'runuser -u postgres -- psql -l',
  nft: 'nft list ruleset',
  nginx: 'nginx -t',
  etc: 'touch /etc/by-plugin',
  home: 'touch /root/by-plugin',
};
const FAILING = { critical: `${NAGIOS}/check_dummy 2 broken`, missing: 'no-such-plugin' };

const CHECKS = Object.entries({ ...ORDINARY, ...PRIVILEGED, ...FAILING }).map(
  ([name, line]) =>
    `cat >checks/${name}.yaml <<'END'\n${JSON.stringify({ summary: name, run: line.split(' '), interval: '1h' })}\nEND`,
);

const SET_UP = `set -e
mkdir -p /lib/modules/99.0.0-1-amd64 /etc/opsbro/packs/probe/checks /etc/opsbro/packs/probe/compliance
touch /lib/modules/99.0.0-1-amd64/modules.dep /tmp/note
useradd -m app; chmod 700 /home/app; touch /home/app/note
echo '127.0.0.1 sandbox' >>/etc/hosts
printf 'unixsocket /run/redis/redis.sock\\nunixsocketperm 700\\n' >>/etc/redis/redis.conf
systemctl restart redis-server
setcap cap_net_raw+ep /bin/ping
mount -t tmpfs tmpfs /mnt; mount -t tmpfs tmpfs /media
nft 'add table inet filter; add chain inet filter input { type filter hook input priority 0; }'
nft add rule inet filter input tcp dport 22 accept
# The host has no BMC. This stand-in needs a capability that the sandbox denies.
touch /dev/ipmi0
printf '#!/bin/sh\\nnft list ruleset >/dev/null && echo "Fan1 | 30h | ok | 7.1 | 3000 RPM"\\n' >/usr/bin/ipmitool
chmod +x /usr/bin/ipmitool
cd /etc/opsbro/packs/probe
echo '{name: probe, version: 1.0.0, summary: Probes}' >pack.yaml
echo '{summary: SSH, rule: {firewall-rule: {rule: tcp dport 22 accept}}}' >compliance/firewall.yaml
echo '{summary: Hangs, run: [sleep, "9876"], timeout: 2s, interval: 1h}' >checks/hangs.yaml
${CHECKS.join('\n')}`;

/** Series whose values do not change between two runs. Of the others, only presence is compared. */
const STEADY = /^(?:ipmi|packages|reboot|sshd)\.|readonly|pending|(?:size|total)_bytes/;

describe.skipIf(!canRunHosts)('under the default unit', () => {
  let network: Network;
  let server: HostsServer;
  let host: TestHost;

  const service = () => agentOn(host);
  const check = async (name: string) => await service().runCheck(`probe.${name}`);

  async function exec(line: string) {
    await expect.poll(async () => (await service().info()).uplink.state, PATIENT).toBe('connected');
    const nodeIds = [(await service().info()).nodeId];
    const { id } = await server.admin().exec.start({ nodeIds, words: ['sh', '-c', line] });
    const read = () => server.admin().exec.get({ id });
    await expect.poll(read, PATIENT).toMatchObject({ isFinished: true });
    return (await read()).groups[0];
  }

  beforeAll(async () => {
    network = await openNetwork(246);
    server = await startHostsServer(network.address, inject('agentDirectory'), 21_646);
    host = await startHost({ network, name: 'sandbox', kind: 'services' });
    await sh(host, SET_UP);
    await sh(host, (await server.issue()).oneLiner);
    await sh(host, 'opsbro packs parameters set prometheus node_metrics true');
  });
  afterAll(async () => {
    for (const resource of [host, server, network]) await resource?.[Symbol.asyncDispose]();
  });

  test('every collector returns what it returns in a root shell', async () => {
    await sh(host, 'mount -o remount,bind,ro /media');
    await sh(
      host,
      `set -e
      opsbro packs parameters set prometheus node_metrics true --data /srv/shell
      OPSBRO_GOSSIP_ENABLED=false opsbro agent start --daemon --data /srv/shell
      opsbro agent wait-initialized --timeout 300 --data /srv/shell`,
    );
    const shell = agentOn(host, '/srv/shell');
    for (const { collector } of await service().collectors()) {
      const read = async (agent: typeof shell) => {
        const { state, reason, data } = await agent.run(collector);
        // It describes the agent's own cgroup.
        if (collector === 'cgroup') return { state };
        const samples = data?.samples.map(({ series: { path }, value }) =>
          STEADY.test(path) ? `${path} ${value}` : path,
        );
        const facts = JSON.stringify(
          data?.facts,
          (_, value) => (typeof value === 'number' ? 0 : value),
          1,
        );
        return { collector, state, reason, facts, samples: samples?.sort() };
      };
      // Rates need a second run, and processes come and go.
      await vi.waitFor(
        async () => expect(await read(service())).toEqual(await read(shell)),
        PATIENT,
      );
    }
    const { data } = await service().run('prometheus');
    const readOnly = (mount: string) =>
      data?.samples.find(
        ({ series }) => series.metric.endsWith('readonly') && series.labels.mountpoint === mount,
      )?.value;
    expect(['/mnt', '/media'].map(readOnly)).toEqual([0, 1]);
    expect(JSON.stringify(await service().run('reboot'))).toContain('99.0.0-1-amd64');
    expect((await service().run('ipmi')).state).toBe('ok');
    await sh(host, 'opsbro agent stop --data /srv/shell');
  });

  test('a firewall rule is audited', async () => {
    expect(await sh(host, 'opsbro compliance launch probe.firewall')).toContain('compliant');
    const { output } = await host.sh('nft flush ruleset; opsbro compliance launch probe.firewall');
    expect(output).toContain('no such chain');
  });

  test.each(Object.keys(ORDINARY))('the plugin %s works', async (name) => {
    expect(await check(name)).toMatchObject({
      state: 'ok',
      output: expect.not.stringContaining('sandbox is'),
    });
  });

  test.each(Object.entries(PRIVILEGED))(
    'the plugin %s is denied and names its opt-in',
    async (name, line) => {
      expect((await check(name)).output).toContain(
        `opsbro agent allow --plugin ${line.split(' ')[0]}`,
      );
    },
  );

  test('an opt-in applies to its program only', async () => {
    // The remaining tests restart the agent, and need only the host's own pack.
    await dropPacks(host);
    await sh(host, 'opsbro agent allow --plugin sudo');
    expect(await check('sudo')).toMatchObject({ state: 'ok', output: "OK: $HOME-%h-it's" });
    expect((await check('etc')).output).toContain('Read-only file system');
  });

  test('privileged plugins report their results and leave nothing behind, and the agent stays confined', async () => {
    await sh(host, 'opsbro agent allow plugins');
    for (const name of Object.keys(PRIVILEGED))
      expect(await check(name)).toMatchObject({ state: 'ok' });
    expect(await check('critical')).toMatchObject({
      state: 'critical',
      output: 'CRITICAL: broken',
    });
    expect(await check('missing')).toMatchObject({
      state: 'unknown',
      output: expect.stringContaining('ENOENT'),
    });
    expect((await check('hangs')).output).toContain('timed out');
    const leftovers =
      "pgrep -f 'sleep 9876'; ls /run/opsbro-agent; systemctl --all --no-legend list-units 'opsbro-run-*'";
    await expect.poll(() => sh(host, leftovers), PATIENT).toBe('');
    const { pid } = await service().info();
    expect(await sh(host, `cat /proc/${pid}/status`)).toContain('NoNewPrivs:\t1');
  });

  test('a command that fails in the sandbox names the missing step', async () => {
    await sh(
      host,
      `opsbro agent parameters set exec.allow '["sh -c **"]' && systemctl restart opsbro-agent`,
    );
    expect(await exec('touch /etc/by-command')).toMatchObject({
      state: 'failed',
      reason: expect.stringContaining('service-install'),
    });
  });

  test("a command runs outside the agent's cgroup and umask, and survives its restart", async () => {
    await sh(host, 'opsbro agent service-install');
    const { stdout } = await exec('x=$(umask); echo "$x"; env; cat /proc/$$/cgroup');
    expect(stdout).toMatch(/^0022\n.*HOME=\/root.*\/run-p\d+-i\d+\.scope/s);
    expect(stdout).not.toMatch(/opsbro-agent|OPSBRO/);
    expect(await exec('systemctl restart opsbro-agent && seq 99999 && exit 7')).toMatchObject({
      state: 'failed',
      exitCode: 7,
    });
    expect(await sh(host, 'journalctl -u opsbro-agent')).not.toContain('timed out. Killing');
  });
});
