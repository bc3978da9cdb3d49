// Covers: agent/cli/service, server/api/install
import { loadavg } from 'node:os';
import { afterAll, beforeAll, describe, expect, inject, test, vi } from 'vitest';
import { timeLimit } from '../support/time-limit';
import { agentOn } from './support/agent-on';
import { canRunHosts } from './support/can-run-hosts';
import type { RootKind } from './support/debian-root';
import { dropPacks } from './support/drop-packs';
import { startHost, type TestHost } from './support/host';
import { type HostsServer, startHostsServer } from './support/hosts-server';
import { type Network, openNetwork } from './support/network';

const APPEARS_S_MAX = 10;
/** Prints measurements for the record. */
const say = (text: string) => void process.stdout.write(`${text}\n`);

interface Machine {
  readonly kind: RootKind;
  readonly hasNode: boolean;
}

// The package suite covers systemd without Node, and reinstalling over a running agent.
const MACHINES: readonly (Machine & { readonly title: string })[] = [
  { kind: 'systemd', hasNode: true, title: 'systemd, with Node' },
  { kind: 'openrc', hasNode: false, title: 'OpenRC, without Node' },
  { kind: 'init', hasNode: true, title: 'System V init' },
];

const ASK: Record<RootKind, (verb: string) => string> = {
  systemd: (verb) => `systemctl ${verb} opsbro-agent`,
  openrc: (verb) => `rc-service opsbro-agent ${verb}`,
  init: (verb) => `/etc/init.d/opsbro-agent ${verb}`,
};

/** Records the arguments of all processes until `/tmp/done` exists. */
const WATCH = `(while [ ! -e /tmp/done ]; do cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' '; sleep 0.05; done >/tmp/seen) &`;

/** The agent's status; `undefined` while it does not respond. */
function infoOf(host: TestHost) {
  return agentOn(host)
    .info()
    .catch(() => undefined);
}

function until<Value>(read: () => Promise<Value | undefined>) {
  return vi.waitUntil(read, { timeout: 300_000, interval: 500 });
}

async function connectedAgent(host: TestHost, isOther = (_pid: number) => true) {
  return until(async () => {
    const info = await infoOf(host);
    return info?.uplink.state === 'connected' && isOther(info.pid) ? info : undefined;
  });
}

let network: Network;
let server: HostsServer;

beforeAll(async () => {
  if (!canRunHosts) return;
  network = await openNetwork(216);
  server = await startHostsServer(network.address, inject('agentDirectory'), 21_600);
});
afterAll(async () => {
  await server?.[Symbol.asyncDispose]();
  await network?.[Symbol.asyncDispose]();
});

// The tests of each machine build on each other.
describe.skipIf(!canRunHosts).each(MACHINES)('on a machine with $title', (machine) => {
  let host: TestHost;
  let before: string[];

  const nodes = async () => (await server.nodes()).filter(({ name }) => name === host.name);
  const onSystemd = machine.kind === 'systemd' ? test : () => undefined;
  const unlessSystemd = machine.kind === 'systemd' ? () => undefined : test;

  beforeAll(async () => {
    host = await startHost({ network, name: `h-216-${machine.kind}`, ...machine });
    before = host.files();
    // One start with the built-in packs shows whether their collectors leave files behind.
    if (machine.kind !== 'systemd') await dropPacks(host);
  });
  afterAll(() => host?.[Symbol.asyncDispose]());

  test('the install command creates a reporting node within seconds', async () => {
    const startedMs = performance.now();
    const seconds = () => (performance.now() - startedMs) / 1_000;
    const installing = host.sh((await server.issue()).oneLiner);
    await until(async () => (await nodes())[0]);
    const appearedS = seconds();
    await until(async () => (await nodes())[0]?.lastReportMs ?? undefined);
    const reportedS = seconds();
    const { code, output } = await installing;
    expect(output).toContain('Connected to wss://');
    expect(code).toBe(0);
    const [load] = loadavg();
    say(
      `${machine.title}: known after ${appearedS.toFixed(1)} s, first report after ${reportedS.toFixed(1)} s, load ${load?.toFixed(1)}`,
    );
    // Without Node a hundred megabytes are fetched and unpacked.
    expect(appearedS).toBeLessThan(timeLimit(machine.hasNode ? APPEARS_S_MAX : 3 * APPEARS_S_MAX));
    if (machine.kind === 'systemd') await dropPacks(host);
  });

  // On systemd, the package suite and the patch runs of the game day cover the next three tests.
  unlessSystemd('agent allow restarts the service with the new permissions', async () => {
    expect(await host.sh('opsbro agent allow logs remediation')).toMatchObject({ code: 0 });
    await connectedAgent(host);
    expect((await host.sh('opsbro logs /var/log/dpkg.log')).output).toContain('status installed');
  });

  unlessSystemd('an agent that is killed is started again', async () => {
    const { pid } = await connectedAgent(host);
    await host.sh(`kill -9 ${pid}`);
    const { pid: next, crashes } = await connectedAgent(host, (other) => other !== pid);
    expect(next).not.toBe(pid);
    expect(crashes).toMatchObject([{ cause: 'the cause is unknown' }]);
  });

  onSystemd('the timeline names the signal that ended the agent, and no restart', async () => {
    const { pid: stopped } = await connectedAgent(host);
    await host.sh('systemctl restart opsbro-agent');
    const { pid, nodeId } = await connectedAgent(host, (other) => other !== stopped);
    await host.sh(`kill -ABRT ${pid}`);
    const { crashes } = await connectedAgent(host, (other) => other !== pid);
    expect(crashes).toMatchObject([{ cause: 'it was killed by SIGABRT' }]);
    await expect
      .poll(async () => JSON.stringify(await server.admin().timeline.list({ nodeId })), {
        timeout: 120_000,
      })
      .toContain('started after a crash: it was killed by SIGABRT');
  });

  test('the heap limit of an earlier version does not apply, and service-update replaces it', async () => {
    const file =
      machine.kind === 'systemd'
        ? '/etc/systemd/system/opsbro-agent.service'
        : '/etc/init.d/opsbro-agent';
    const heapLimitMb = async (script: string) => {
      const { pid } = await connectedAgent(host);
      const ran = await host.sh(`set -e; ${script}; ${ASK[machine.kind]('restart')}`);
      expect(ran).toMatchObject({ code: 0 });
      return (await connectedAgent(host, (other) => other !== pid)).heap.limitBytes / 2 ** 20;
    };
    const current = (await host.sh(`cat ${file}`)).output;
    const reload = machine.kind === 'systemd' ? 'systemctl daemon-reload' : ':';
    const downgrade = `sed -i 's/old-space-size=[0-9]*/old-space-size=64/' ${file}; ${reload}`;
    expect(await heapLimitMb(downgrade)).toBeGreaterThan(384);
    expect((await host.sh(`cat ${file}`)).output).toContain('old-space-size=64');
    expect(await heapLimitMb('opsbro agent service-update')).toBeGreaterThan(384);
    expect((await host.sh(`cat ${file}`)).output).toBe(current);
  });

  unlessSystemd('after a boot it runs again', async () => {
    await host.reboot();
    expect((await connectedAgent(host)).uplink.state).toBe('connected');
  });

  test('the service manager stops and starts the service', async () => {
    const ask = (verb: string) => host.sh(ASK[machine.kind](verb));
    expect((await ask('stop')).code).toBe(0);
    expect(await infoOf(host)).toBeUndefined();
    expect((await ask('status')).code).not.toBe(0);
    expect((await ask('start')).code).toBe(0);
    expect((await ask('status')).code).toBe(0);
    await connectedAgent(host);
  });

  // On the other machines, `agent allow` installs the service again and uninstalling removes it.
  onSystemd('the service can be removed separately', async () => {
    expect((await host.sh('opsbro agent service-remove')).output).toContain('Removed /etc/');
    expect(await infoOf(host)).toBeUndefined();
    expect((await host.sh('opsbro agent service-remove')).output).toContain(
      'is not installed as a',
    );
  });

  onSystemd(
    'reinstalling preserves the node identity, and leaves the join string in no process list or file',
    async () => {
      const [node] = await nodes();
      const { joinString, oneLiner } = await server.issue();
      const secret = joinString.split('.')[2] ?? '';
      const installed = await host.sh(
        `${WATCH}\n${oneLiner}\ncode=$?; touch /tmp/done; wait; exit $code`,
      );
      expect(installed).toEqual({
        code: 0,
        output: expect.stringContaining('is already installed'),
      });
      expect((await connectedAgent(host)).nodeId).toBe(node?.id);
      expect(await server.nodes()).toHaveLength(1);

      const { output } = await host.sh(
        `grep -c 'agent join' /tmp/seen; grep -c -- '${secret}' /tmp/seen; rm /tmp/seen /tmp/done; grep -rl -- '${secret}' /etc /usr/local /var/lib/opsbro /root`,
      );
      const [seenJoin, seenSecret, ...files] = output.trim().split('\n');
      expect(Number(seenJoin)).toBeGreaterThan(0);
      // Even the shell that runs the script does not have it in its arguments.
      expect(Number(seenSecret)).toBe(0);
      expect(files).toEqual([]);
    },
  );

  onSystemd('without its data, the service waits instead of becoming a new node', async () => {
    const { nodeId } = await connectedAgent(host);
    await host.sh('mount -t tmpfs empty /var/lib/opsbro; systemctl restart opsbro-agent');
    const journal = async () => (await host.sh('journalctl -u opsbro-agent -n 20')).output;
    await expect.poll(journal, { timeout: 120_000 }).toContain('Mount its file system');
    expect((await host.sh('find /var/lib/opsbro -name agent.key')).output).toBe('');
    await host.sh('umount -l /var/lib/opsbro');
    expect((await connectedAgent(host)).nodeId).toBe(nodeId);
  });

  test('uninstalling leaves the machine as it was', async () => {
    const refused = await host.sh('opsbro agent uninstall');
    expect(refused).toMatchObject({ code: 2, output: expect.stringContaining('--yes') });
    await connectedAgent(host);
    const { code, output } = await host.sh('opsbro agent uninstall --yes');
    expect({ code, output }).toMatchObject({ code: 0 });
    expect(output).toContain('Removed /var/lib/opsbro');
    expect(output).toContain('The server has revoked this node');
    const after = host.files();
    expect(after.filter((path) => !before.includes(path))).toEqual([]);
    expect(before.filter((path) => !after.includes(path))).toEqual([]);
    expect((await host.sh('ps -ef')).output).not.toMatch(/opsbro/);
  });
});
