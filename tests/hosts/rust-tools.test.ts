// Covers: agent/compliance, packs/linux/access
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { generatedHost } from '../packs/linux/access/generated-host';
import { PASSWORD_HASH } from '../packs/linux/access/login-host';
import { runLogins } from '../packs/linux/access/run-logins';
import { TEST_SEED } from '../support/seed';
import { canRunHosts } from './support/can-run-hosts';
import type { Rules } from './support/converging-rules';
import { type Enforce, enforceOn } from './support/enforce-on';
import { mountRoot, sh, type TestHost } from './support/host';
import { newerRoot } from './support/other-root';
import { run } from './support/run';
import { unmountRoot } from './support/unmount-root';

/** uutils and sudo-rs replace GNU coreutils and sudo. */
const AS_UBUNTU = `cd /usr/lib/cargo/bin; ln -sf "$PWD"/coreutils/* "$PWD/sudo" /usr/bin; ln -s "$PWD/visudo" /usr/sbin
printf '@include common-%s\\n' auth account session-noninteractive >/etc/pam.d/sudo
printf 'root ALL=(ALL:ALL) ALL\\n@includedir /etc/sudoers.d\\n' >/etc/sudoers; chmod 440 /etc/sudoers
cp --version | grep uutils; sudo --version 2>&1 | grep sudo-rs`;
const NAMESPACES = ['--mount', '--net', '--pid', '--fork', '--mount-proc'];
const ENVIRONMENT = ['env', '-i', 'HOME=/root', 'PATH=/usr/local/bin:/usr/sbin:/usr/bin'];
const LOGIN_HOSTS = Number(process.env.OPSBRO_TEST_LOGIN_HOSTS ?? 10);

describe.skipIf(!canRunHosts)('with uutils and sudo-rs', () => {
  let directory: string;
  let host: Pick<TestHost, 'name' | 'root' | 'sh'>;
  let enforce: Enforce;

  async function converges(...rules: Rules): Promise<void> {
    expect(await enforce(...rules)).toEqual(rules.map(([type]) => `${type} fixed`));
    expect(await enforce(...rules)).toEqual(rules.map(([type]) => `${type} compliant`));
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'opsbro-rust-'));
    const root = await mountRoot(directory, await newerRoot());
    copyFileSync(process.execPath, join(root, 'usr/local/bin/node'));
    const words = [...NAMESPACES, `--root=${root}`, ...ENVIRONMENT, 'sh', '-e'];
    host = { name: 'rust-tools', root, sh: (script) => run('unshare', words, script) };
    await sh(host, AS_UBUNTU);
    enforce = await enforceOn(host);
  });
  afterAll(async () => {
    await unmountRoot(host.root);
    rmSync(directory, { recursive: true, force: true });
  });

  test('an edit keeps the owner, mode, ACL and extended attributes, and leaves no link', async () => {
    const attributes = 'cd /opt; stat -c "%U %G %a %h" site.conf; getfattr -dm- site.conf; ls -A';
    await sh(
      host,
      `cd /opt; echo one >site.conf; chown games:mail site.conf; chmod 640 site.conf
      setfacl -m u:news:r site.conf; setfattr -n user.origin -v site site.conf`,
    );
    const before = await sh(host, attributes);
    await converges(['file-line', { file: '/opt/site.conf', line: 'two' }]);
    expect(await sh(host, `cat /opt/site.conf; ${attributes}`)).toBe(`one\ntwo\n${before}`);
  });

  test('an ACL that widens the mode is drift, and a plain file is not', async () => {
    await sh(host, 'cd /srv; touch plain open; chmod 640 plain open; setfacl -m u:news:r open');
    const results = await enforce(
      ['file-rights', { file: '/srv/plain', permissions: '0640' }],
      ['file-rights', { file: '/srv/open', permissions: '0640' }],
    );
    expect(results.map((line) => line.split(' ')[1])).toEqual(['compliant', 'drifted']);
  });

  test('keys are deployed and revoked, and archives and commands converge', async () => {
    const key = await sh(
      host,
      `cd /root; ssh-keygen -q -t ed25519 -N '' -f key; tar -czf /srv/site.tgz -C /etc skel; cat key.pub`,
    );
    await converges(
      ['user', { name: 'bob' }],
      ['authorized-keys', { user: 'bob', keys: [key] }],
      ['archive', { file: '/srv/site.tgz', directory: '/srv', creates: '/srv/skel/.profile' }],
      ['command', { run: ['touch', '/srv/done'], creates: '/srv/done' }],
    );
    await converges(['authorized-keys', { user: 'bob', keys: [key], present: false }]);
  });

  test('a sudoers rule agrees with what sudo-rs permits', async () => {
    const isPermitted = async () =>
      (await host.sh('setpriv --reuid ada --regid ada --init-groups sudo -n true')).code === 0;
    const rule = [
      'sudoers',
      { name: 'ada', entry: 'ada ALL=(root) NOPASSWD: /usr/bin/true' },
    ] as const;
    await converges(['user', { name: 'ada' }], rule);
    expect(await isPermitted()).toBe(true);
    for (const later of ['!/usr/bin/true', 'ALL', '!ALL', 'PASSWD: /usr/bin/true']) {
      await sh(host, `echo 'ada ALL=(ALL) ${later}' >/etc/sudoers.d/later`);
      expect
        .soft([await isPermitted(), await enforce(rule)], later)
        .toEqual([false, [expect.stringMatching(/^sudoers drifted .*takes precedence/)]]);
    }
    await sh(host, 'rm /etc/sudoers.d/later');
    await converges(['sudoers', { name: 'ada', present: false }]);
    expect(await isPermitted()).toBe(false);
  });

  test('an entry that sudo-rs rejects is not installed', async () => {
    const [result] = await enforce(['sudoers', { name: 'bad', entry: 'ada ALL=(root' }]);
    expect(result).toMatch(/^sudoers error/);
    expect(await sh(host, 'ls -A /etc/sudoers.d')).not.toContain('bad');
  });

  test('the access inventory names the administrators that sudo-rs admits', async () => {
    const names = ['root', 'sshd', 'ada', 'bob'];
    const lines = (line: (name: string, id: number) => string) =>
      names.map((name, at) => `${line(name, at * 1_000)}\n`).join('');
    const files = Object.entries({
      '/etc/passwd': lines((name, id) => `${name}:x:${id}:${id}::/home:/bin/sh`),
      '/etc/group': `${lines((name, id) => `${name}:x:${id}:`)}sudo:x:27:ada\n`,
      '/etc/shadow': lines((name) => `${name}:${PASSWORD_HASH}:20000::::::`),
      '/etc/sudoers': 'root ALL=(ALL:ALL) ALL\n%sudo ALL=(ALL:ALL) ALL\n',
      '/etc/ssh/sshd_config': 'UsePAM yes\n',
    }).map(([path, text]) => ({ path, text }));
    const [result] = await runLogins([{ files, trials: { ada: [], bob: [] } }], host.root);
    const adminOf = (user: string) =>
      result?.inventory.accounts.find(({ name }) => name === user)?.admin;
    expect([adminOf('ada'), adminOf('bob'), result?.wrong]).toEqual(['yes', 'no', []]);
  });

  test('real logins and sudo-rs never contradict the access inventory', async () => {
    const seeds = Array.from({ length: LOGIN_HOSTS }, (_, at) => TEST_SEED * 100_000 + at);
    const hosts = seeds.map((seed) => generatedHost(seed, Date.now()));
    const results = await runLogins(hosts, host.root);
    for (const [at, { wrong }] of results.entries())
      expect.soft(wrong, JSON.stringify(hosts[at])).toEqual([]);
    const others = results.flatMap(({ inventory }) => inventory.accounts).filter(({ uid }) => uid);
    expect(others.map(({ admin }) => admin)).toContain('no');
  });
});
