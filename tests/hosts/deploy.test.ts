// Covers: agent/cli/deploy
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { VERSION } from '@/common/base/version';
import { packAgent } from '@/scripts/lib/agent-manifest.mjs';
import { canRunHosts } from './support/can-run-hosts';
import { startHost, type TestHost } from './support/host';
import { type Network, openNetwork } from './support/network';
import { buildSmallAgent, copySmallAgent } from './support/small-agent';

describe.skipIf(!canRunHosts)('opsbro deploy', () => {
  let network: Network;
  let source: TestHost;
  let target: TestHost;
  let bare: TestHost;
  const opsbro = (words, release = 'a') =>
    source.sh(`node /opt/${release}/opsbro.mjs ${words} 2>&1`);
  const current = async () => (await target.sh('readlink /usr/local/lib/opsbro/current')).output;

  /** A copy of the agent whose archive has a changed entry file. */
  async function release(name, change) {
    const directory = join(source.root, 'opt', name);
    await copySmallAgent(directory);
    const entry = join(directory, 'opsbro.mjs');
    const text = readFileSync(entry, 'utf8');
    writeFileSync(entry, change(text));
    await packAgent(directory, VERSION);
    writeFileSync(entry, text);
  }

  beforeAll(async () => {
    network = await openNetwork(228);
    source = await startHost({ network, name: 'source', kind: 'ssh' });
    target = await startHost({ network, name: 'target', kind: 'ssh' });
    bare = await startHost({ network, name: 'bare', kind: 'ssh', hasNode: false });
    await buildSmallAgent(join(source.root, 'opt/a'));
    await source.sh('ssh-keygen -q -t ed25519 -N "" -f /root/.ssh/id_ed25519');
    // The default key exchange costs far more CPU time.
    for (const host of [source, target])
      await host.sh('echo KexAlgorithms curve25519-sha256 >/etc/ssh/ssh_config.d/test.conf');
    const key = readFileSync(join(source.root, 'root/.ssh/id_ed25519.pub'), 'utf8').trim();
    for (const host of [target, bare]) {
      const prepared = await host.sh(`set -e
        useradd -m -p '*' admin; useradd -m -p '*' guest; echo 'admin ALL=NOPASSWD: ALL' >/etc/sudoers.d/admin
        for home in /root /home/admin /home/guest; do mkdir -p $home/.ssh; echo '${key}' >$home/.ssh/authorized_keys; done`);
      expect(prepared).toMatchObject({ code: 0 });
    }
    // As on RHEL.
    await target.sh(
      `sed -i 's|secure_path=.*|secure_path=/sbin:/bin:/usr/sbin:/usr/bin|' /etc/sudoers`,
    );
    expect(await opsbro('agent start --daemon --zone lan --packs /srv')).toMatchObject({ code: 0 });
  });

  afterAll(async () => {
    for (const each of [source, target, bare, network]) await each?.[Symbol.asyncDispose]();
  });

  test('needs a zone key, a known host key and root', async () => {
    expect((await opsbro(`deploy root@${target.address}`)).output).toContain('needs a zone key');
    await opsbro('zone key generate');
    await expect
      .poll(async () => (await opsbro(`deploy root@${target.address}`)).output, { interval: 3_000 })
      .toContain('The host key is unknown');
    const guest = await opsbro(`deploy guest@${target.address} --accept-new-host-keys`);
    expect(guest).toMatchObject({ code: 1, output: expect.stringContaining('passwordless sudo') });
    expect((await opsbro('deploy -- -oProxyCommand=id')).code).toBe(2);
    expect(target.files().filter((path) => path.includes('opsbro'))).toEqual([]);
  });

  test('installs and joins hosts with and without Node, and keeps the key out of arguments', async () => {
    const watch =
      'while [ ! -e /tmp/stop ]; do ps -eo args; sleep 0.3; done >/tmp/arguments 2>&1 </dev/null &';
    for (const host of [source, target]) await host.sh(watch);
    const { code, output } = await opsbro(
      `deploy admin@${target.address} root@${bare.address} ssh://root@${bare.address}:23 --accept-new-host-keys`,
    );
    expect(output).toContain(`● installed admin@${target.address}`);
    expect(output).toContain(`● installed root@${bare.address}`);
    expect(output).toMatch(/▲ failed ssh:.*Connection refused/);
    expect(code).toBe(1);
    const members = (await opsbro('members')).output;
    expect(members).toMatch(/bare +● alive.*target +● alive/s);
    const [secret] = readFileSync(join(source.root, 'var/lib/opsbro/gossip/lan.key'), 'utf8').match(
      /[\w+/]{43}=/,
    );
    for (const host of [source, target]) {
      const seen = (await host.sh('touch /tmp/stop; sort -u /tmp/arguments')).output;
      expect(seen).toContain('opsbro.mjs');
      expect(seen).not.toContain(secret);
    }
  });

  test('sudo finds the command, which is linked only where secure_path needs it', async () => {
    for (const host of [target, bare])
      expect(await host.sh('su admin -c "sudo opsbro agent info"')).toMatchObject({ code: 0 });
    expect(bare.files().filter((path) => path.startsWith('usr/bin/opsbro'))).toEqual([]);
  });

  test('upgrades, and rolls back an agent that does not start', async () => {
    const [first, id] = [await current(), (await target.sh('opsbro agent print id')).output];
    await release('b', (text) => `${text}\n// Another build.\n`);
    expect((await opsbro(`deploy root@${target.address}`, 'b')).output).toContain('● upgraded');
    const second = await current();
    expect(second).not.toBe(first);

    await release('c', (text) =>
      text.replace('\n', "\nif(process.argv.includes('start'))process.exit(9);\n"),
    );
    const broken = await opsbro(`deploy root@${target.address} --timeout 30`, 'c');
    expect(broken).toMatchObject({
      code: 1,
      output: expect.stringMatching(/Rolled back to .*, which is running/),
    });
    expect(await current()).toBe(second);
    expect((await target.sh('opsbro agent info')).output).toContain(id.trim());
  });

  test('a deployed agent deploys itself', async () => {
    cpSync(join(source.root, 'root/.ssh/id_ed25519'), join(target.root, 'root/.ssh/id_ed25519'));
    await bare.sh('opsbro agent uninstall --yes');
    cpSync(process.execPath, join(bare.root, 'usr/local/bin/node'));
    const { output } = await target.sh(
      `opsbro deploy root@${bare.address} --accept-new-host-keys 2>&1`,
    );
    expect(output).toContain('● installed');
  });

  test('rejects a changed host key', async () => {
    await target.sh('rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh');
    const { output } = await opsbro(`deploy root@${target.address} --accept-new-host-keys`);
    expect(output).toContain('The host key has changed');
  });
});
