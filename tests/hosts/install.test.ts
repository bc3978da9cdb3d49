// Covers: agent/cli/service, server/api/install, server/ingest/enrolment
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import { startHost, type TestHost } from './support/host';
import { type HostsServer, startHostsServer } from './support/hosts-server';
import { type Network, openNetwork } from './support/network';
import { buildSmallAgent, copySmallAgent } from './support/small-agent';

const NODE = '/usr/local/bin/node';

describe.skipIf(!canRunHosts)('the install command', () => {
  let network: Network;
  let server: HostsServer;
  let host: TestHost;
  let agentDirectory: string;

  beforeAll(async () => {
    agentDirectory = join(mkdtempSync(join(tmpdir(), 'opsbro-hosts-copy-')), 'agent');
    await buildSmallAgent(agentDirectory);
    network = await openNetwork(221);
    server = await startHostsServer(network.address, agentDirectory, 21_620);
    host = await startHost({ network, name: 'h-221', kind: 'init' });
  });
  afterAll(async () => {
    await host?.[Symbol.asyncDispose]();
    await server?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
    rmSync(dirname(agentDirectory), { recursive: true, force: true });
  });
  beforeEach(async () => {
    await host.sh('[ ! -e /usr/local/bin/opsbro ] || opsbro agent uninstall --yes');
    await host.sh('rm -rf /usr/local/lib/opsbro /var/lib/opsbro /etc/opsbro');
    expect(await traces()).toBe('');
  });

  /** Lists the agent's files on the host. */
  const traces = async () =>
    (await host.sh('find / -xdev -path /proc -prune -o -name "*opsbro*" -print')).output;
  const fetched = async () => (await server.issue()).oneLiner.replace(/ && echo .*/, ')');
  const paste = async (change: (line: string) => string = (line) => line) =>
    host.sh(change((await server.issue()).oneLiner));

  /** Pastes the command while the server has no bundled Node to fall back to. */
  async function pasteWithoutBundle() {
    const path = join(agentDirectory, 'manifest.json');
    const manifest = readFileSync(path, 'utf8');
    writeFileSync(path, JSON.stringify({ ...JSON.parse(manifest), executables: [] }));
    return await paste().finally(() => writeFileSync(path, manifest));
  }

  test('the host reaches the server and nothing else', async () => {
    const { output } = await host.sh(
      'ip route; ip route get 192.0.2.1 2>&1; cat /etc/resolv.conf 2>/dev/null',
    );
    expect(output).not.toContain('default');
    expect(output).toContain('Network is unreachable');
  });

  test('a script truncated at any point does nothing', async () => {
    const { output: counted } = await host.sh(
      `${await fetched()} >/tmp/script; wc -c </tmp/script`,
    );
    const size = Number(counted);
    expect(size).toBeGreaterThan(10_000);
    const { output } = await host.sh(
      `for cut in $(seq 200 200 ${size - 1}); do head -c $cut /tmp/script | sh 2>/tmp/said; wc -c </tmp/said; done`,
    );
    const errorBytes = output.trim().split('\n').map(Number);
    expect(errorBytes).toHaveLength(Math.floor((size - 1) / 200));
    // A shell may complain about an unfinished function; it has not run any.
    expect(Math.max(...errorBytes)).toBeLessThan(200);
    expect(await traces()).toBe('');
  });

  test('a non-root user gets instructions', async () => {
    const { code, output } = await paste((line) => line.replace(/ sh$/, ' su nobody -s /bin/sh'));
    expect({ code, output }).toMatchObject({ code: 1 });
    expect(output).toContain('installation requires root');
    expect(await traces()).toBe('');
  });

  test('a truncated join string is rejected before use', async () => {
    const { output } = await paste((line) => line.replace(/@[\d.]+:\d+'/, "'"));
    expect(output).toContain('the join string is incomplete');
    expect(await traces()).toBe('');
  });

  // The next tests expect that no node has enrolled yet.
  test('a server with another key than the pinned one installs nothing', async () => {
    const token = await server.issue();
    const wrong = `${server.spkiPin.startsWith('A') ? 'B' : 'A'}${server.spkiPin.slice(1)}`;
    const line = token.oneLiner.replace(server.spkiPin, wrong);
    expect(line).not.toBe(token.oneLiner);
    const { output } = await host.sh(line);
    expect(output).toContain('does not match pinned public key');
    expect(await traces()).toBe('');
    expect(await server.nodes()).toEqual([]);
  });

  test('a token for another address range is rejected with an error', async () => {
    const token = await server.issue({ addressRange: '10.231.99.0/24' });
    const { code, output } = await host.sh(token.oneLiner);
    expect(code).toBe(1);
    expect(output).toContain('it is restricted to 10.231.99.0/24');
    expect(output).toContain('enrolment failed');
    expect(await server.nodes()).toEqual([]);
    expect((await host.sh('opsbro agent uninstall --yes')).code).toBe(0);
  });

  test('a host that needs approval installs, waits and reports once approved', async () => {
    const token = await server.issue({ needsApproval: true });
    const { code, output } = await host.sh(token.oneLiner);
    expect(output).toContain('Waiting for approval');
    expect(code).toBe(0);
    const pending = (await server.nodes()).find(({ name }) => name === host.name);
    expect(pending).toMatchObject({ admission: 'pending', lastReportMs: null });
    await server.approve(pending?.id ?? '');
    await expect
      .poll(async () => (await server.nodes()).find(({ name }) => name === host.name))
      .toMatchObject({ admission: 'active', lastReportMs: expect.any(Number) });
  });

  test('an outdated Node falls back to the bundled one, with the reason', async () => {
    const old = `mv ${NODE} ${NODE}.new-enough; printf '#!/bin/sh\\necho 20.19.2\\n' >${NODE}; chmod 755 ${NODE}`;
    await host.sh(old);
    try {
      const { code, output } = await paste();
      expect(output).toContain('is Node 20.19.2, but 26.0 or newer is required');
      expect(output).toContain('using the bundled Node');
      expect({ code, output }).toMatchObject({ code: 0 });
      expect((await host.sh('opsbro agent info')).output).toContain('● connected');
      expect((await host.sh('opsbro collectors run memory')).output).toContain('● ok');
    } finally {
      await host.sh(`opsbro agent uninstall --yes; mv ${NODE}.new-enough ${NODE}`);
    }
  });

  test('the bundled Node gets libatomic from the repository, or the error names the package', async () => {
    const repository = `mkdir -p /srv/atomic/DEBIAN; cd /srv
      dpkg-query --status libatomic1 | grep -v '^Status' | tee atomic/DEBIAN/control >Packages
      cp -a --parents /usr/lib/*/libatomic.so* atomic; dpkg-deb --build atomic atomic.deb
      sed -i '/^$/d' Packages
      { echo 'Filename: ./atomic.deb'; stat -c 'Size: %s' atomic.deb; } >>Packages
      echo "SHA256: $(sha256sum atomic.deb | cut -c -64)" >>Packages`;
    await host.sh(`${repository}; dpkg --remove libatomic1; mv ${NODE} ${NODE}.away
      rm /var/lib/apt/lists/*_*; : >/etc/apt/sources.list`);
    try {
      const refused = await paste();
      expect(refused.code).toBe(1);
      expect(refused.output).toContain('Install the package libatomic1 and run the command again.');
      expect((await host.sh('ls -A /usr/local/lib/opsbro')).output).toBe('');

      await host.sh("echo 'deb [trusted=yes] copy:/srv ./' >/etc/apt/sources.list");
      const { code, output } = await paste();
      expect({ code, output }).toMatchObject({ code: 0 });
      expect(output).toContain('installing libatomic');
      expect((await host.sh('opsbro agent info')).output).toContain('● connected');
    } finally {
      await host.sh(`dpkg --install /srv/atomic.deb; opsbro agent uninstall --yes
        mv ${NODE}.away ${NODE}`);
    }
  });

  test('without Node and without a bundled one it says what to install', async () => {
    await host.sh(`mv ${NODE} ${NODE}.away`);
    try {
      const { code, output } = await pasteWithoutBundle();
      expect(code).toBe(1);
      expect(output).toContain('Node is not installed');
      expect(output).toMatch(/no Node is bundled for linux-x64. .*nodejs.org/);
      expect(await traces()).toBe('');
    } finally {
      await host.sh(`mv ${NODE}.away ${NODE}`);
    }
  });

  test('a Node binary writable by other users is not run as root', async () => {
    await host.sh(`chown 12345 ${NODE}`);
    try {
      const { code, output } = await pasteWithoutBundle();
      expect(code).toBe(1);
      expect(output).toContain('is writable by a non-root user');
    } finally {
      await host.sh(`chown 0 ${NODE}`);
    }
  });

  test('a tampered download is not installed', async () => {
    const { archive } = JSON.parse(readFileSync(join(agentDirectory, 'manifest.json'), 'utf8'));
    const path = join(agentDirectory, archive.name);
    const good = readFileSync(path);
    const bad = Buffer.from(good);
    bad[1_000] = (bad[1_000] ?? 0) ^ 1;
    writeFileSync(path, bad);
    try {
      const { code, output } = await paste();
      expect(code).toBe(1);
      expect(output).toContain('checksum mismatch');
      expect((await host.sh('ls -A /usr/local/lib/opsbro /var/lib/opsbro')).output).not.toMatch(
        /new|\d\.\d/,
      );
    } finally {
      writeFileSync(path, good);
    }
  });

  test('a full disk is detected before downloading', async () => {
    await host.sh('mkdir -p /usr/local/lib && mount -t tmpfs -o size=1m none /usr/local/lib');
    try {
      const { code, output } = await paste();
      expect(code).toBe(1);
      expect(output).toMatch(/\S+ has \d+ MB free, but \d+ MB are required/);
    } finally {
      await host.sh('umount /usr/local/lib');
    }
  });

  test('another program under the same name is left alone', async () => {
    await host.sh('echo mine >/usr/local/bin/opsbro');
    const { code, output } = await paste();
    expect(code).toBe(1);
    expect(output).toContain('does not belong to the agent');
    expect((await host.sh('cat /usr/local/bin/opsbro; rm /usr/local/bin/opsbro')).output).toBe(
      'mine\n',
    );
  });

  test('rerunning the installer repairs an installation killed at any point', async () => {
    for (const afterS of ['0.3', '1', '3']) {
      const line = (await server.issue()).oneLiner.replace(/ sh$/, ' timeout -s KILL');
      await host.sh(`${line} ${afterS} sh`);
      const { code, output } = await paste();
      expect({ code, output }).toMatchObject({ code: 0 });
      const left = await host.sh('ls -A /usr/local/lib/opsbro');
      expect(left.output.split('\n').filter((name) => /^\d/.test(name))).toHaveLength(1);
      await host.sh('opsbro agent uninstall --yes');
    }
  });

  test('without curl, Node downloads and verifies the pinned server key', async () => {
    const script = (await host.sh(await fetched())).output;
    const run = async (text: string) => {
      const { joinString } = await server.issue();
      return host.sh(
        `mv /usr/bin/curl /usr/bin/curl.away; sh <<'END'\n${text}\nopsbro_join '${joinString}'\nEND\nmv /usr/bin/curl.away /usr/bin/curl`,
      );
    };
    const wrong = script.replace(/^opsbro_pin='.(.*)'$/m, "opsbro_pin='_$1'");
    expect((await run(wrong)).output).toContain('the server key does not match');
    expect((await run(script)).output).toContain('Connected to wss://');
  });

  test('a two-use token enrols two nodes at once and rejects a third', async () => {
    const { joinString } = await server.issue({ usesMax: 2, addressRange: '10.231.221.0/24' });
    await copySmallAgent(join(host.root, 'srv/agent'));
    const enrol = (data: string) =>
      host.sh(
        `mkdir -m 700 ${data} && echo '${joinString}' | node /srv/agent/opsbro.mjs agent join --data ${data}`,
      );
    const before = (await server.nodes()).length;
    const joined = { code: 0, output: expect.stringContaining('has joined') };
    expect(await Promise.all(['/srv/one', '/srv/two'].map(enrol))).toEqual([joined, joined]);
    const third = await enrol('/srv/three');
    expect(third.code).not.toBe(0);
    expect(third.output).toContain('its use limit is reached');
    expect(await server.nodes()).toHaveLength(before + 2);
    rmSync(join(host.root, 'srv/agent'), { recursive: true });
  });
});
