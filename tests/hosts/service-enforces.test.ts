// Covers: agent/compliance, agent/cli/service
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import { startHost, type TestHost } from './support/host';
import { type Network, openNetwork } from './support/network';
import { copySmallAgent } from './support/small-agent';

const OPSBRO = 'node /opt/opsbro/opsbro.mjs';
const DATA = '--data /var/lib/opsbro';
const CEILING = '/etc/opsbro/ceiling.yaml';

/** A scheduled run may already have remediated it. */
const MENDED = /^(?:fixed|compliant): $/;

const RULES = {
  greeting: 'rule:\n  motd: {text: Mind the gap.}\n',
  package: 'rule:\n  package: {packages: [site], installed: false}\n',
  account: 'rule:\n  user: {name: deploy}\n',
};

/** A package whose removal blocks until released, and that reports the mode of its last file. */
const PACKAGE = `set -e
mkdir -p /tmp/site/DEBIAN
printf 'Package: site\\nVersion: 1\\nArchitecture: all\\nMaintainer: x <x@example.org>\\nDescription: x\\n' >/tmp/site/DEBIAN/control
printf '#!/bin/sh\\nset -e\\n[ "$1" = remove ] || exit 0\\ntouch /run/going\\nwhile [ ! -e /run/go ]; do echo waiting; sleep 0.1; done\\necho gone >/var/gone\\n' >/tmp/site/DEBIAN/prerm
chmod 755 /tmp/site/DEBIAN/prerm
dpkg-deb --build /tmp/site /tmp/site.deb
dpkg --install /tmp/site.deb`;

describe.skipIf(!canRunHosts)('an agent that systemd runs', () => {
  let network: Network;
  let host: TestHost;

  const put = (path: string, text: string) => {
    mkdirSync(dirname(join(host.root, path)), { recursive: true });
    writeFileSync(join(host.root, path), text);
  };
  const must = async (script: string) => {
    const { code, output } = await host.sh(script);
    if (code !== 0) throw new Error(`${script}: code ${code}\n${output}`);
    return output;
  };
  const install = () => must(`${OPSBRO} agent service-install ${DATA} --wait 5m`);
  /** Runs a rule and returns its status and reason. */
  const keep = async (name: keyof typeof RULES) => {
    const { output } = await host.sh(`${OPSBRO} compliance launch site.${name} --json ${DATA}`);
    const { rules } = JSON.parse(output) as { rules: { state: string; reason: string }[] };
    return `${rules[0]?.state}: ${rules[0]?.reason}`;
  };

  beforeAll(async () => {
    network = await openNetwork(222);
    host = await startHost({ network, name: 'h-222' });
    await copySmallAgent(join(host.root, 'opt/opsbro'));
    put('/etc/opsbro/packs/site/pack.yaml', 'name: site\nversion: 1.0.0\nsummary: A site.\n');
    for (const [name, rule] of Object.entries(RULES)) {
      const text = `summary: ${name}\nmode: enforce\ninterval: 1h\n${rule}`;
      put(`/etc/opsbro/packs/site/compliance/${name}.yaml`, text);
    }
    await must(PACKAGE);
  });
  afterAll(async () => {
    await host?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
  });

  test('cannot change anything without an allowlist', async () => {
    await must(`rm -f ${CEILING}`);
    expect(await install()).toContain('audit-only');
    expect(await keep('greeting')).toContain('motd is not allowed');
    expect(await keep('package')).toContain('package is not allowed');
    put(CEILING, 'enforce: ["*"]\nfiles: [/]\nexec: ["*"]\n');
    for (const name of ['greeting', 'package', 'account'] as const) {
      expect(await keep(name)).toMatch(/^drifted: .*"opsbro agent service-install"/);
    }
  });

  test('changes files where only those are allowed', async () => {
    put(CEILING, 'enforce: [motd]\nfiles: [/etc/motd]\n');
    expect(await install()).toContain('files under /etc');
    expect(await keep('greeting')).toMatch(MENDED);
    expect(await must('cat /etc/motd')).toContain('Mind the gap.');
    expect((await host.sh('systemctl show -p NoNewPrivileges opsbro-agent')).output).toContain(
      'yes',
    );
  });

  test('changes accounts where that is allowed', async () => {
    put(CEILING, 'enforce: [user]\n');
    await install();
    expect(await keep('account')).toMatch(MENDED);
    expect(await must('id deploy')).toContain('deploy');
  });

  test('lets a package removal finish after the agent is killed', async () => {
    put(CEILING, 'enforce: [package]\n');
    const removing = keep('package').catch(() => '');
    await must('until [ -e /run/going ]; do sleep 0.1; done');
    await must('systemctl kill --signal=KILL opsbro-agent; systemctl stop opsbro-agent');
    await removing;
    await must('touch /run/go; until [ -e /var/gone ]; do sleep 0.1; done');
    await must('while pgrep dpkg; do sleep 0.1; done');
    expect(await must('dpkg --audit; stat -c %a /var/gone')).toBe('644\n');
  });
});
