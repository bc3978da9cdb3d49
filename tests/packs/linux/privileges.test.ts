import { chmodSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { createSystemHost } from '@/agent/collectors/system-host';
import { checkSignals } from '@/common/monitoring/health-signals';
import privileges from '@/packs/linux/collectors/privileges';
import { FakeClock } from '../../support/fake-clock';
import { collectFrom, hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

const SUDOERS = 'root ALL=(ALL:ALL) ALL\n%sudo ALL=(ALL:ALL) ALL\n@includedir /etc/sudoers.d\n';
const GROUP = 'root:x:0:\nsudo:x:27:old\ndocker:x:99:\nops:x:50:ada,bob\n';
const PASSWD = 'root:x:0:0::/root:\nold:x:1000:100::/:\nada:x:1001:100::/:\nbob:x:1002:100::/:\n';
const BASE = {
  '/etc/passwd': PASSWD,
  '/etc/group': GROUP,
  '/etc/sudoers': SUDOERS,
  '/etc/sudoers.d/backup': 'backup ALL=NOPASSWD: /bin/tar, !/bin/tar -x*\n',
};
const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl';
const ANY = 'may run any command as root with sudo';

const host = (files = {}) => hostWith({ ...BASE, ...files }, { hostname: 'web-1.example.org' });
const rule = (text: string) => ({ '/etc/sudoers.d/new': `${text}\n` });

async function start() {
  const watched = watchedHost('linux', [privileges]);
  expect(await watched.see(host())).toEqual([]);
  return watched;
}

test.each([
  [`ada ${ANY}, without a password (/etc/sudoers.d/new)`, rule('ada ALL=(ALL) NOPASSWD: ALL')],
  [`ada ${ANY}`, rule('#1001 ALL = ALL # ticket 7')],
  [`ada (group ops) ${ANY} (/etc/sudoers.d/new); bob`, rule('%ops ALL=ALL')],
  [`%domain admins ${ANY}`, rule('"%domain admins" ALL=ALL')],
  [`every user ${ANY}`, rule('ALL,!bob ALL=ALL')],
  [
    'bob may run /bin/sh as root',
    rule('User_Alias A = ada : B = bob\nCmnd_Alias C = \\\n /bin/sh -c secret\nB ALL=C'),
  ],
  ['ada may run /bin/ls as postgres', rule('ada db-1=ALL : web-*=(postgres) /bin/ls')],
  [`old ${ANY}, without a password`, rule('old web-1=(ALL) NOPASSWD:ALL')],
  [
    'asks for no password: Defaults:old !authenticate',
    rule('Defaults:old !lecture, !authenticate'),
  ],
  ['backup may run /bin/tar', { '/etc/sudoers.d/backup': 'backup ALL=NOPASSWD: /bin/tar\n' }],
  ['(/etc/web-1.rules)', { ...rule('#include ../%h.rules'), '/etc/web-1.rules': 'ada ALL=ALL' }],
  [`ada (group sudo) ${ANY}`, { '/etc/group': GROUP.replace('old', 'old,ada') }],
  ['eve (group sudo)', { '/etc/passwd': `${PASSWD}eve:x:1003:27::/:\n` }],
  ['ada is in the group docker', { '/etc/group': GROUP.replace('99:', '99:ada') }],
  ['ada is in the group docker', { '/etc/group': GROUP.replace(/(27|99):/g, '$1:ada,') }],
  ['ada is in the group wheel', { '/etc/group': `${GROUP}wheel:x:10:ada\n` }],
  [
    'bob (group ops) may run any command as root with doas',
    { '/etc/doas.conf': 'permit persist setenv { A=b } :ops\n' },
  ],
  ['polkit rule', { '/etc/polkit-1/rules.d/a.rules': 'polkit.addRule(() => polkit.Result.YES);' }],
  ['polkit rule', { '/etc/polkit-1/localauthority/50-local.d/a.pkla': '[a]\nResultAny=yes\n' }],
  [
    'SHA256:+DiY3wvvV6TuJJhbpZisF/zLDA0zPMSvHdkr4UvCOqU (ada) may log in as root',
    { '/root/.ssh/authorized_keys': `command="a b",no-pty ${KEY} ada\n` },
  ],
  [
    '(/etc/ssh/keys/root)',
    { '/etc/ssh/sshd_config': 'AuthorizedKeysFile /etc/ssh/keys/%u', '/etc/ssh/keys/root': KEY },
  ],
])('%s is one alert until it is revoked: %j', async (text, files) => {
  const { see, restart } = await start();
  const changes = await see(host(files));
  expect(changes).toEqual([expect.stringContaining(text)]);
  expect(changes[0]).toMatch(/^privileges warning: new privilege: /);
  expect(changes[0]).not.toContain('secret');
  restart({ keepsMemory: true });
  expect(await see(host(files))).toEqual([]);
  expect(await see(host())).toEqual([expect.stringMatching(/^privileges ok: .* was revoked/)]);
});

test.each([
  ['a comment', rule('# ada ALL=ALL\n#ada ALL=ALL')],
  ['a setting and an unused alias', rule('Defaults env_keep += "A B"\nUser_Alias A = ada')],
  ['a rule for other hosts', rule('Host_Alias DB = db-1, db-2\nada DB=ALL\nbob ALL,!web-1=ALL')],
  ['a rule for root, or for an empty group', rule('root ALL=NOPASSWD: ALL\n%docker ALL=ALL')],
  [
    'files that sudo skips',
    { '/etc/sudoers.d/a.bak': 'ada ALL=ALL', '/etc/sudoers.d/a~': 'ada ALL=ALL' },
  ],
  [
    'a moved rule that now needs a password',
    { '/etc/sudoers.d/backup': null, ...rule('backup ALL = /bin/tar,!/bin/tar -x*') },
  ],
  ['an include cycle', rule('@include /etc/sudoers')],
  ['a UID 0 user, which system.security reports', { '/etc/passwd': `${PASSWD}toor:x:0:0::/:\n` }],
  [
    'denials',
    { '/etc/doas.conf': 'deny ada', '/etc/polkit-1/rules.d/a.rules': 'polkit.Result.NO' },
  ],
  ['a disabled key', { '/root/.ssh/authorized_keys': `# ${KEY}` }],
])('%s is no new privilege', async (_, files) => {
  const { see } = await start();
  expect(await see(host(files))).toEqual([]);
});

test('an accepted grant stays quiet, but a wider one alerts', async () => {
  const { agent, see, restart } = await start();
  const granted = host(rule('ada ALL=/bin/ls'));
  const [, name] = /opsbro monitoring forget (\S+)$/.exec((await see(granted))[0]);
  expect(agent.runner.forget(name)).toEqual(['linux.privileges']);
  expect(await see(granted)).toEqual([expect.stringContaining('forgotten by an operator')]);
  restart({ keepsMemory: true });
  expect(await see(granted)).toEqual([]);
  expect(await see(host(rule('ada ALL=/bin/ls, /bin/sh')))).toEqual([
    expect.stringContaining('new privilege: ada may run /bin/sh as root'),
  ]);
});

test('a change lasts until its last grant is revoked', async () => {
  const { see } = await start();
  expect(await see(host(rule('ada, bob ALL=NOPASSWD: ALL')))).toHaveLength(1);
  expect(await see(host(rule('bob ALL=ALL')))).toEqual([]);
});

test('an old grant may vanish for a moment, but is new after five minutes', async () => {
  const { see } = await start();
  const without = host({ '/etc/sudoers.d/backup': null });
  expect([...(await see(without)), ...(await see(host()))]).toEqual([]);
  await see(without, 1);
  await see({ ...without, wallMs: () => without.wallMs() + 300_000 }, 1);
  expect(await see(host())).toEqual([expect.stringContaining('backup may run /bin/tar')]);
});

test('an unreadable file is an error, not a revocation', async () => {
  const broken = host({ '/etc/sudoers': { error: 'EIO' } });
  await expect(
    collectFrom(privileges, {
      ...broken,
      exists: (path) => !path.endsWith('/.') && broken.exists(path),
    }),
  ).rejects.toThrow('Cannot read /etc/sudoers');
});

test.each([
  ['was installed by its package', 1_000, 0],
  ['was changed long after its installation', 3_600_000, 1],
])('a setuid program that %s', async (_, changedMs, alerts) => {
  const { see } = await start();
  const list = '/var/lib/dpkg/info/find.list';
  const files = { ...BASE, '/var/lib/dpkg/status': 'Package: find', [list]: '/.\n/bin/find\n' };
  const changed = {
    ...hostWith(files, { modified: { [list]: 0 } }),
    changedMs: () => changedMs,
    setuidRootFiles: (directory) => (directory === '/usr/bin' ? ['/usr/bin/find'] : []),
  };
  expect(await see(changed, 6)).toHaveLength(alerts);
});

test('only executable setuid files of root are listed, and links are not followed', () => {
  const directory = mkdtempSync(`${tmpdir()}/opsbro-setuid-`);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const mode of [0o4755, 0o4644, 0o2755]) {
    writeFileSync(`${directory}/${mode.toString(8)}`, '');
    chmodSync(`${directory}/${mode.toString(8)}`, mode);
  }
  symlinkSync('4755', `${directory}/link`);
  expect(createSystemHost(new FakeClock()).setuidRootFiles(directory)).toEqual(
    process.getuid() === 0 ? [`${directory}/4755`] : [],
  );
});

test('a deployed grant does not roll back its revision', () => {
  expect(
    checkSignals({ id: 'linux.privileges', state: 'warning', output: '', soft: null }),
  ).toEqual([]);
});
