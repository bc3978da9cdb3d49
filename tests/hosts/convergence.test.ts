// Covers: agent/compliance, tests/agent/compliance/rule-types
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { RuleResult } from '@/common/compliance/compliance';
import { convergingRules } from '../agent/compliance/rule-cases';
import { buildRuleKeeper } from './support/build-rule-keeper';
import { canRunHosts } from './support/can-run-hosts';
import { type Rules, UNMAKING_RULES } from './support/converging-rules';
import { startHost, type TestHost } from './support/host';
import { type Network, openNetwork } from './support/network';
import { PackageArchive } from './support/package-archive';

const PREPARE = `: >/etc/apt/sources.list
systemctl stop ssh
mount --bind /proc/sys/net /proc/sys/net; mount -o remount,bind,rw /proc/sys/net
mkdir -p /var/lib/keeper/owner /var/lib/nfs; touch /var/lib/nfs/etab
# A container cannot run the kernel's NFS server.
mount -t tmpfs none /proc/fs; mkdir /proc/fs/nfsd; echo 8 >/proc/fs/nfsd/threads
echo '{enforce: ["*"], files: [/], exec: [touch, rm, systemctl reload ssh, systemctl try-restart ssh]}' >/var/lib/keeper/owner/allowlist.yaml
echo 'nas:/srv /media nfs noauto 0 0' >>/etc/fstab
nft 'add table inet filter; add chain inet filter input { type filter hook input priority 0; }'
tar -cf /srv/site.tar -C /etc skel
cp -r /etc/skel /srv/origin; cd /srv/origin; git init -q -b main; git add .
git -c user.name=a -c user.email=a@example.org commit -qm one`;

/** Inspects the host independently of the rules. The ctime reveals even an identical rewrite. */
const STATE = `find /etc /opt /home /var/lib/dpkg /var/lib/apt /var/lib/nfs -printf '%p %i %C@\\n'
nft --handle list ruleset; ip route; ip -6 route show root fd00::/8; grep ' /mnt ' /proc/1/mountinfo || :
sysctl net.ipv4.ip_local_port_range; systemctl show -p InvocationID ssh nightly.timer`;

/** Debian lacks the generator with which Ubuntu derives the socket's port from sshd_config. */
const GENERATOR_PATH = '/usr/lib/systemd/system-generators/sshd-socket-generator';
const SOCKET_GENERATOR = `#!/bin/sh
mkdir -p "$1/ssh.socket.d"
{ echo [Socket]; echo ListenStream=; /usr/sbin/sshd -G | sed -n "s/^port /ListenStream=/p"; } >"$1/ssh.socket.d/addresses.conf"
`;

let network: Network;
let host: TestHost;

async function sh(script: string): Promise<string> {
  const { code, output } = await host.sh(`set -e\n${script}`);
  expect(code, output).toBe(0);
  return output;
}

/**
 * Runs the rules with a fresh agent.
 * @returns a line for each rule
 */
async function keep(rules: Rules, mode = 'enforce', verb = 'reload'): Promise<string[]> {
  // A listener that has not read its files proves nothing.
  const reload = (type) => type === 'sshd' && { post_commands: [`systemctl ${verb} ssh`] };
  const all = rules.map(([type, wanted]) => ({ [type]: wanted, ...reload(type) }));
  const file = { summary: 'x', mode, rules: all };
  writeFileSync(join(host.root, 'srv/rules.yaml'), JSON.stringify(file));
  const said = await sh('node /srv/keep-rules.mjs / /var/lib/keeper "$(cat /srv/rules.yaml)"');
  return (JSON.parse(said) as RuleResult[]).map(({ type, state, changes, reason }) =>
    `${type} ${state}${changes.length > 0 ? ' by changes' : ''} ${reason}`.trim(),
  );
}

async function converges(rules: Rules): Promise<void> {
  const before = await sh(STATE);
  const first = (type: string) => (type === 'file-integrity' ? 'compliant' : 'fixed by changes');
  expect(await keep(rules)).toEqual(rules.map(([type]) => `${type} ${first(type)}`));
  const mended = await sh(STATE);
  expect(mended).not.toBe(before);
  expect(await keep(rules)).toEqual(rules.map(([type]) => `${type} compliant`));
  expect(await sh(STATE)).toBe(mended);
}

describe.skipIf(!canRunHosts)('on Debian with systemd', () => {
  const tar = () => readFileSync(join(host.root, 'srv/site.tar'));
  const web = createServer((_, response) => response.end(tar()));
  let archive: PackageArchive;
  let rules: Rules;

  beforeAll(async () => {
    network = await openNetwork(239);
    host = await startHost({ network, name: 'converging', kind: 'rules' });
    await sh(PREPARE);
    await buildRuleKeeper(join(host.root, 'srv'));
    archive = await PackageArchive.open(join(host.root, 'srv/site'), join(host.root, 'gpg'));
    await archive.publish('site-tool', '1.0');
    await once(web.listen(0, network.address), 'listening');
    rules = convergingRules({
      KEY: await archive.key(),
      URL: `http://${network.address}:${(web.address() as AddressInfo).port}/site.tar`,
      SHA256: createHash('sha256').update(tar()).digest('hex'),
      COMMIT: (await sh('git -C /srv/origin rev-parse HEAD')).trim(),
      GATEWAY: network.address,
    });
  });
  afterAll(async () => {
    web.close();
    await archive?.close();
    await host?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
  });

  test('every rule type converges in one run, and a second run changes nothing', async () => {
    await converges(rules);
    expect(await sh('sshd -T')).toContain('maxauthtries 4');
    expect(await sh('sudo -l -U web')).toContain('NOPASSWD: /usr/bin/true');
  });

  test('auditing drift changes nothing', async () => {
    const before = await sh(STATE);
    expect(await keep(UNMAKING_RULES, 'audit')).toEqual(
      UNMAKING_RULES.map(([type]) => `${type} drifted`),
    );
    expect(await sh(STATE)).toBe(before);
  });

  test('removal rules also converge in one run', () => converges(UNMAKING_RULES));

  test('rules see the socket that starts sshd', async () => {
    const answers = async (port: number) =>
      (await host.sh(`ssh-keyscan -t ed25519 -p ${port} 127.0.0.1`)).code === 0;
    const off = { running: false, enabled: false };
    await sh('systemctl enable --now ssh.socket');
    expect(await keep([['service', { service: 'ssh', ...off }]])).toEqual([
      expect.stringMatching(/^service drifted .*ssh\.socket/),
    ]);
    expect(await answers(22)).toBe(true);

    const port: Rules = [['sshd', { settings: { Port: 2222 } }]];
    await sh('echo Port 2222 >/etc/ssh/sshd_config.d/port.conf; systemctl restart ssh');
    expect((await keep(port))[0]).toMatch(/^sshd drifted .*systemctl edit ssh\.socket/);
    expect(await answers(2222)).toBe(false);

    // As on Ubuntu, where restarting the socket therefore restarts the service too.
    await sh('systemctl add-requires ssh.service ssh.socket');
    await sh(`printf '%s' '${SOCKET_GENERATOR}' >${GENERATOR_PATH}; chmod 755 ${GENERATOR_PATH}`);
    expect(await keep(port, 'enforce', 'try-restart')).toEqual(['sshd fixed by changes']);
    expect([await answers(22), await answers(2222)]).toEqual([false, true]);
    expect(await keep(port)).toEqual(['sshd compliant']);

    await keep([
      ['service', { service: 'ssh.socket', ...off }],
      ['service', { service: 'ssh', ...off }],
    ]);
    expect(await keep([['service', { service: 'ssh', ...off }]])).toEqual(['service compliant']);
    expect(await answers(2222)).toBe(false);
  });

  test('a package rule removes only the packages that it allows', async () => {
    await archive.publish('site-app', '1', { control: 'Depends: site-tool\nProvides: site\n' });
    await archive.publish('site-other', '1', { control: 'Conflicts: site-tool\n' });
    await converges([['package', { packages: ['site'] }]]);
    const other = { packages: ['site-other'], allow_removal: ['site-tool'] };
    for (const wanted of [other, { packages: ['site-tool'], installed: false }])
      expect((await keep([['package', wanted]]))[0]).toMatch(/error.*would remove site-app/s);
    await sh('dpkg --status site-app site-tool');
    await converges([['package', { ...other, allow_removal: ['site-tool', 'site-app'] }]]);
  });

  test('a locked user cannot use sudo, and a removed one leaves only the home', async () => {
    await sh(`useradd -m ada; echo 'ada ALL=NOPASSWD: ALL' >>/etc/sudoers
      setpriv --reuid ada sudo -n true`);
    await converges([['user', { name: 'ada', locked: true }]]);
    await sh('! setpriv --reuid ada sudo -n true');
    await converges([['user', { name: 'ada', present: false }]]);
    await sh('test -d /home/ada; ! grep -w ada /etc/passwd /etc/sudoers');
  });
});
