// Covers: agent/compliance
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import type { Rules } from './support/converging-rules';
import { type Enforce, enforceOn } from './support/enforce-on';
import { sh, startHost, type TestHost } from './support/host';
import { type Network, openNetwork } from './support/network';

const SHADOW = 'useradd usermod userdel groupadd groupmod';
/** BusyBox replaces every program that it has, the shadow tools are set aside, and sshd has no PAM. */
const AS_ALPINE = `echo 3.23.0 >/etc/alpine-release
mkdir /opt/shadow; cd /usr/sbin; mv ${SHADOW} /opt/shadow
sed -i 's/^UsePAM.*/UsePAM no/' /etc/ssh/sshd_config; rc-service ssh restart
ssh-keygen -q -t ed25519 -N '' -f /root/key
for name in $(busybox --list | grep -Evx 'init|halt|reboot|poweroff|rpm|dpkg.*|start-stop-daemon'); do
  path=$(which "$name") || path=/usr/sbin/$name
  busybox ln -sf /usr/bin/busybox "$path"
done`;
const DAEMON = `#!/sbin/openrc-run
command=/usr/local/bin/node
command_args='-e "setInterval(Date, 1e6)"'
command_background=true
pidfile=/run/site.pid`;

describe.skipIf(!canRunHosts)('rules with the programs of Alpine', () => {
  let network: Network;
  let host: TestHost;
  let enforce: Enforce;
  let key: string;

  const ssh = (user: string, command = 'true') =>
    `ssh -i /root/key -o BatchMode=yes -o StrictHostKeyChecking=no ${user}@127.0.0.1 ${command}`;
  const canLogIn = async (user: string) => (await host.sh(ssh(user))).code === 0;

  async function converges(...rules: Rules): Promise<void> {
    expect(await enforce(...rules)).toEqual(rules.map(([type]) => `${type} fixed`));
    expect(await enforce(...rules)).toEqual(rules.map(([type]) => `${type} compliant`));
  }

  beforeAll(async () => {
    network = await openNetwork(194);
    host = await startHost({ network, name: 'busybox', kind: 'busybox' });
    enforce = await enforceOn(host);
    await sh(host, `set -e\n${AS_ALPINE}`);
    key = await sh(host, 'cat /root/key.pub');
  });
  afterAll(async () => {
    await host?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
  });

  test.each([
    ['user', { name: 'ada' }],
    ['user', { name: 'games', locked: true }],
    ['group', { name: 'web' }],
  ])('without the shadow tools, a %s rule names their package', async (type, wanted) => {
    expect((await enforce([type, wanted]))[0]).toContain('apk add shadow');
  });

  describe('with the shadow tools', () => {
    beforeAll(() => sh(host, 'mv /opt/shadow/* /usr/sbin'));

    test('a new user can log in, except while locked, and a lock ends the session', async () => {
      await converges(
        ['group', { name: 'web', gid: 2000 }],
        ['user', { name: 'ada', groups: ['web'] }],
        ['authorized-keys', { user: 'ada', keys: [key] }],
      );
      const session = host.sh(ssh('ada', 'sleep 600'));
      await expect.poll(async () => (await host.sh('pgrep -u ada sleep')).code).toBe(0);
      await converges(['user', { name: 'ada', locked: true }]);
      expect([(await session).code, await canLogIn('ada')]).toEqual([255, false]);
      await converges(['user', { name: 'ada', locked: false }]);
      expect(await canLogIn('ada')).toBe(true);
      await converges(['user', { name: 'ada', present: false, remove_home: true }]);
    });

    test('keys that sshd refuses for a locked password are not compliant', async () => {
      await sh(host, 'useradd -m bob');
      const keys = ['authorized-keys', { user: 'bob', keys: [key] }] as const;
      const [, command = 'false'] = /unknown .*; run "(.*)"/.exec(`${await enforce(keys)}`) ?? [];
      expect(await canLogIn('bob')).toBe(false);
      await sh(host, command);
      expect(await enforce(keys)).toEqual(['authorized-keys compliant']);
      expect(await canLogIn('bob')).toBe(true);
    });
  });

  test('file rules converge, and an edit keeps the owner and mode', async () => {
    await sh(
      host,
      `echo one >/etc/site.conf; chown games /etc/site.conf; chmod 640 /etc/site.conf
      tar -cf /srv/site.tar -C /etc skel`,
    );
    await converges(
      ['file-line', { file: '/etc/site.conf', line: 'two' }],
      ['file-content', { file: '/etc/new.conf', content: 'one', permissions: '0640' }],
      ['file-block', { file: '/etc/profile', block: 'true', start: '# from', end: '# to' }],
      ['file-rights', { file: '/etc/issue', group: 'games', permissions: '0640' }],
      ['directory', { directory: '/opt/site', owner: 'games', permissions: '2750' }],
      ['symlink', { link: '/opt/current', target: 'site' }],
      ['archive', { file: '/srv/site.tar', directory: '/opt', creates: '/opt/skel/.profile' }],
      ['command', { run: ['touch', '/opt/done'], creates: '/opt/done' }],
      ['hosts-entry', { address: '10.0.0.1', names: ['db'] }],
    );
    expect(await sh(host, 'stat -c "%U %a" /etc/site.conf')).toBe('games 640');
  });

  test('rules for the kernel converge', async () => {
    await sh(
      host,
      'mount --bind /proc/sys/net /proc/sys/net; mount -o remount,bind,rw /proc/sys/net',
    );
    const tmpfs = { mount_point: '/mnt', device: 'tmpfs', type: 'tmpfs' };
    await converges(
      ['route', { to: '10.9.0.0/16', via: network.address }],
      ['sysctl', { key: 'net.ipv4.ip_local_port_range', value: '20000 50000' }],
      ['mount', { ...tmpfs, options: 'size=1m,noexec' }],
    );
    await converges(['mount', { ...tmpfs, options: 'size=2m,nosuid' }]);
    await converges(['mount', { mount_point: '/mnt', present: false }]);
  });

  test('a cron job is not compliant with a daemon that ignores it', async () => {
    const [result] = await enforce([
      'cron-job',
      { name: 'a', schedule: '@daily', command: 'true' },
    ]);
    expect(result).toMatch(/drifted install cron or cronie/);
  });

  describe('an OpenRC service', () => {
    const RUNNING = ['service', { service: 'site', running: true, enabled: true }] as const;
    const isRunning = async () => (await host.sh('pgrep -f setInterval')).code === 0;
    beforeAll(() =>
      sh(host, `cat >/etc/init.d/site <<'END'\n${DAEMON}\nEND\nchmod 755 /etc/init.d/site`),
    );

    test('is started, started again after a crash, and stopped', async () => {
      await converges(RUNNING);
      await sh(host, 'kill -KILL "$(cat /run/site.pid)"');
      await expect.poll(isRunning).toBe(false);
      await converges(RUNNING);
      expect(await isRunning()).toBe(true);
      await converges(['service', { service: 'site', running: false, enabled: false }]);
      expect(await isRunning()).toBe(false);
    });

    test('is not disabled while the boot runlevel starts it', async () => {
      await sh(host, 'rc-update add site boot');
      const [result] = await enforce(['service', { service: 'site', enabled: false }]);
      expect(result).toMatch(/drifted .*"rc-update delete site boot"/);
    });
  });
});
