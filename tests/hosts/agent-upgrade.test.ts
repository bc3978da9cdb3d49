// Covers: agent/cli/upgrade, server/fleet/builds
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { VERSION } from '@/common/base/version';
import { newPrivateKey, signerOf } from '@/common/node/ed25519';
import { type AgentBuilds, openAgentBuilds } from './support/agent-builds';
import { agentOn } from './support/agent-on';
import { canRunHosts } from './support/can-run-hosts';
import { copyRpmInto } from './support/copy-rpm';
import { dropPacks } from './support/drop-packs';
import { sh, startHost, type TestHost } from './support/host';
import { type HostsServer, startHostsServer } from './support/hosts-server';
import { type Network, openNetwork } from './support/network';
import { buildSmallAgent } from './support/small-agent';

const hasRpm = spawnSync('rpmbuild', ['--version']).status === 0;
const EVENTUALLY = { timeout: 300_000, interval: 1_500 };
const UNIT = '/etc/systemd/system/opsbro-agent.service';
const LEFTOVERS = 'find /var/lib /etc/systemd/system -maxdepth 2 -name "opsbro-upgrade*"';

async function upgrade(host: TestHost, words: string, program = 'opsbro') {
  const command = `${program} agent upgrade --steady 3s --json ${words} 2>/dev/null`;
  const { code, output } = await host.sh(command);
  return { code, ...JSON.parse(output) };
}

function outcome(name: string, message: string) {
  const code = name === 'upgraded' || name === 'current' ? 0 : 1;
  return { code, outcome: name, message: expect.stringContaining(message) };
}

/** The running agent, and what an upgrade must keep or clean up. */
async function stateOf(host: TestHost) {
  const { version, pid, nodeId } = await agentOn(host).info();
  return {
    version,
    pid,
    nodeId,
    installed: await sh(host, 'opsbro version'),
    processes: await sh(host, 'pgrep -fc "[a]gent start"'),
    config: await sh(host, 'cat /etc/opsbro/agent.yaml'),
    unit: await sh(host, `cat ${UNIT}`),
    leftovers: await sh(host, LEFTOVERS),
  };
}

/** The state after a restart, with this version. */
function restarted(before: Awaited<ReturnType<typeof stateOf>>, version: string) {
  const clean = { processes: '1', leftovers: '' };
  return { ...before, ...clean, version, installed: version, pid: expect.any(Number) };
}

/** Waits for an upgrade or a rollback to end. The whole state is too costly to poll meanwhile. */
async function expectState(host: TestHost, state: ReturnType<typeof restarted>): Promise<void> {
  await expect.poll(() => sh(host, LEFTOVERS), EVENTUALLY).toBe('');
  await expect.poll(() => stateOf(host), EVENTUALLY).toEqual(state);
}

/** Stops the unit of an upgrade while dpkg waits in a hook, then lets dpkg continue. */
async function stopDuringDpkg(host: TestHost, version: string): Promise<void> {
  await sh(
    host,
    `set -e
    echo 'pre-invoke=touch /run/began; until [ -e /run/go ]; do sleep 0.5; done' >/etc/dpkg/dpkg.cfg.d/wait
    systemd-run -G -u test-upgrade opsbro agent upgrade --to ${version}
    until [ -e /run/began ]; do sleep 0.5; done
    systemctl stop test-upgrade
    touch /run/go`,
  );
}

// The tests of each host build on each other.
describe.skipIf(!canRunHosts)('agent upgrades', () => {
  let network: Network;
  let server: HostsServer;
  let builds: AgentBuilds;
  let agentDirectory: string;

  beforeAll(async () => {
    agentDirectory = mkdtempSync(join(tmpdir(), 'opsbro-small-agent-'));
    await buildSmallAgent(agentDirectory);
    network = await openNetwork(233);
    server = await startHostsServer(network.address, agentDirectory, 21_733, { version: '90.9.0' });
    builds = openAgentBuilds();
  });
  afterAll(async () => {
    builds?.[Symbol.dispose]();
    await server?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
    rmSync(agentDirectory, { recursive: true, force: true });
  });

  async function install(host: TestHost, flags = ''): Promise<void> {
    const { oneLiner } = await server.issue();
    await sh(host, oneLiner.replace(/(opsbro_join '.*?')/, `$1 ${flags}`));
  }

  async function connected(host: TestHost): Promise<void> {
    const uplink = async () => (await agentOn(host).info()).uplink.state;
    await expect.poll(uplink, EVENTUALLY).toBe('connected');
  }

  describe('a host of the install command', () => {
    let host: TestHost;

    beforeAll(async () => {
      host = await startHost({ network, name: 'h-233-script' });
      await install(host);
    });
    afterAll(() => host?.[Symbol.asyncDispose]());

    test('must opt in, which does not widen its sandbox', async () => {
      await builds.publish(server, '90.1.0');
      expect(await upgrade(host, '--to 90.1.0')).toMatchObject(
        outcome('refused', 'does not allow agent upgrades'),
      );
      const { unit } = await stateOf(host);
      await sh(host, `opsbro agent allow --upgrade-key ${builds.publicKey}`);
      expect((await stateOf(host)).unit).toBe(unit);
      await connected(host);
    });

    test('keeps its agent running if a build is unacceptable', async () => {
      const truncated = await builds.publish(server, '90.0.1');
      const archive = readdirSync(truncated).find((name) => name.endsWith('.tar.gz')) ?? '';
      truncateSync(join(truncated, archive), 100_000);
      await builds.publish(server, '90.0.2', { signer: signerOf(newPrivateKey()) });
      await builds.publish(server, '90.0.3', { fault: 'broken' });
      cpSync(await builds.make('91.0.0'), join(host.root, 'srv/newer'), { recursive: true });
      const before = await stateOf(host);
      for (const [words, message] of [
        ['--to 90.0.1', 'has 100000 bytes instead of the signed'],
        ['--to 90.0.2', 'not in upgrades.keys'],
        ['--to 90.0.3', 'does not run on this host: Error: broken build'],
        ['--to 0.0.1', `older than the installed ${VERSION}`],
        ['--to 90.0.5', 'not published'],
        ['--from /srv/newer', 'newer than the server'],
      ] as const) {
        expect(await upgrade(host, words)).toMatchObject(outcome('refused', message));
      }
      expect(await upgrade(host, `--to ${VERSION}`)).toMatchObject(outcome('current', VERSION));
      expect(await stateOf(host)).toEqual(before);
      expect(await sh(host, 'ls -A /usr/local/lib/opsbro | wc -l')).toBe('2');
    });

    test('refuses on a full disk, and never replaces the npm package with the server', async () => {
      const [lib, npm] = ['/usr/local/lib/opsbro', '/srv/node_modules/opsbro'];
      await sh(host, `mkdir -p ${npm} && cp -a ${lib}/current/. ${npm}`);
      expect(await upgrade(host, '--to 90.1.0', `node ${npm}/opsbro.mjs`)).toMatchObject(
        outcome('refused', 'installed with npm'),
      );
      await sh(host, `mount -t tmpfs -o size=40m small /mnt && cp -a ${lib}/. /mnt`);
      await sh(host, `mount --bind /mnt ${lib}`);
      const result = await upgrade(host, '--to 90.1.0');
      await sh(host, `umount --lazy ${lib}`);
      expect(result).toMatchObject(outcome('refused', 'free, but the upgrade needs'));
    });

    test.each([
      ['is killed', () => sh(host, 'systemctl kill --signal=KILL test-upgrade')],
      ['loses power', () => host.powerOff().then(host.powerOn)],
    ])('refuses a second upgrade, and rolls back if the first %s', async (_, interrupt) => {
      const before = await stateOf(host);
      await sh(host, 'systemd-run -G -u test-upgrade opsbro agent upgrade --to 90.1.0 --steady 1h');
      await expect
        .poll(async () => (await agentOn(host).info()).version, EVENTUALLY)
        .toBe('90.1.0');
      expect(await upgrade(host, '--to 90.1.0')).toMatchObject(
        outcome('refused', 'Another agent upgrade is running'),
      );
      await interrupt();
      await expectState(host, restarted(before, VERSION));
    });

    test('rolls back a crashing build in a patch run, and upgrades to the repaired one on a retry', async () => {
      await connected(host);
      const before = await stateOf(host);
      const { patches } = server.admin();
      await builds.publish(server, '90.1.1', { fault: 'crashes' });
      const { id } = await patches.start({
        targets: '*',
        updates: { kind: 'agent', version: '90.1.1' },
        holdMs: 1_000,
      });
      const state = async () => (await patches.get({ id })).state;
      await expect.poll(state, EVENTUALLY).toBe('stopped');
      expect((await patches.get({ id })).reason).toContain('it exited');
      await expectState(host, restarted(before, VERSION));
      await builds.publish(server, '90.1.1');
      await patches.retry({ id, node: host.name });
      await expect.poll(state, EVENTUALLY).not.toBe('running');
      expect((await patches.get({ id })).hosts).toMatchObject([{ reason: 'Upgraded to 90.1.1.' }]);
      await expectState(host, restarted(before, '90.1.1'));
      expect(await server.nodes()).toMatchObject([{ agentVersion: '90.1.1' }]);
    });
  });

  test('a host without Node.js opts in during installation, upgrades from local files and regenerates its unit', async () => {
    await using host = await startHost({ network, name: 'h-233-bundle', hasNode: false });
    await install(host, `--upgrade-key=${builds.publicKey}`);
    const build = await builds.make('90.2.0', { kinds: ['archive', 'bundle'] });
    cpSync(build, join(host.root, 'srv/build'), { recursive: true });
    const before = await stateOf(host);
    await sh(host, `echo '# outdated' >>${UNIT}`);
    expect(await upgrade(host, '--from /srv/build')).toEqual({
      ...outcome('upgraded', 'Upgraded'),
      from: VERSION,
      to: '90.2.0',
    });
    expect(await stateOf(host)).toEqual(restarted(before, '90.2.0'));
  });

  const FORMATS = [
    {
      kind: 'deb',
      series: '90.3',
      prepare: async () => undefined,
      add: 'dpkg --install /srv/old/*.deb',
      check: 'dpkg --verify opsbro-agent && dpkg --audit && dpkg-query -W opsbro-agent | cut -f 2',
    },
    {
      kind: 'rpm',
      series: '90.4',
      async prepare(host: TestHost) {
        await copyRpmInto(host);
        // Debian's rpm has a database per user, which does not know the C library.
        await sh(
          host,
          `mkdir -p /etc/rpm && echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
          echo '%_pkgverify_level all' >>/etc/rpm/macros # As on Fedora 45.
          mv /usr/bin/rpm /usr/bin/rpm.real
          printf '#!/bin/sh\\n[ "$1" != --upgrade ] || set -- "$@" --nodeps --noplugins\\nexec rpm.real "$@"\\n' >/usr/bin/rpm
          chmod 755 /usr/bin/rpm`,
        );
      },
      add: '! rpm --upgrade /srv/old/*.rpm || exit 1; rpm --upgrade --nosignature /srv/old/*.rpm',
      check: "rpm -V --nodeps opsbro-agent && rpm -q --qf '%{VERSION}-%{RELEASE}' opsbro-agent",
    },
  ] as const;

  for (const { kind, series, prepare, add, check } of FORMATS) {
    test.skipIf(kind === 'rpm' && !hasRpm)(
      `a .${kind} host matches its package database after a rollback and an upgrade`,
      async () => {
        const [old, crashing, good] = [`${series}.0`, `${series}.1`, `${series}.2`];
        await using host = await startHost({ network, name: `h-233-${kind}` });
        await prepare(host);
        await dropPacks(host);
        const kinds = [kind];
        const oldBuild = await builds.make(old, { kinds });
        cpSync(oldBuild, join(host.root, 'srv/old'), { recursive: true });
        await sh(
          host,
          `set -e; ${add}
          echo '${(await server.issue()).joinString}' | opsbro agent join
          opsbro agent allow --upgrade-key ${builds.publicKey}
          opsbro agent service-install --wait 2m`,
        );
        await builds.publish(server, crashing, { kinds, fault: 'crashes' });
        const before = await stateOf(host);

        expect(await upgrade(host, `--to ${crashing}`)).toMatchObject(
          outcome('refused', `A rollback needs the signed package of the installed ${old}`),
        );
        expect(await stateOf(host)).toEqual(before);

        expect(await upgrade(host, `--to ${crashing} --previous /srv/old`)).toMatchObject(
          outcome('rolled-back', 'it exited'),
        );
        expect(await stateOf(host)).toEqual(restarted(before, old));
        expect(await sh(host, check)).toBe(`${old}-1`);

        await builds.upload(server, oldBuild);
        await builds.publish(server, good, { kinds });
        if (kind === 'deb') {
          await stopDuringDpkg(host, good);
          await expectState(host, restarted(before, old));
          expect(await sh(host, `grep -c 'status installed .* ${good}' /var/log/dpkg.log`)).toBe(
            '1',
          );
          expect(await sh(host, check)).toBe(`${old}-1`);
        }
        expect(await upgrade(host, `--to ${good}`)).toMatchObject(outcome('upgraded', good));
        expect(await stateOf(host)).toEqual(restarted(before, good));
        expect(await sh(host, check)).toBe(`${good}-1`);
      },
    );
  }
});
