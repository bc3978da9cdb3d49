// @module-tag linux
import { symlinkSync } from 'node:fs';
import { beforeEach, expect, test } from 'vitest';
import { withoutSudoUser } from '@/agent/compliance/inspection/formats/sudoers-users';
import { changeText } from '@/agent/compliance/planning/change';
import { user } from '@/agent/compliance/rule-types/user';
import { SmallMachine } from './small-machine';

const PASSWD = 'root:x:0:0::/root:/bin/sh\nada:x:4321:4321::/home/ada:/bin/sh\n';
const LOCK = 'run usermod --lock --expiredate 1 -- ada';
let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
  machine.put('/etc/passwd', PASSWD);
  machine.put('/etc/group', 'ada:x:4321:\nsudo:x:27:ada\nadm:x:4:\n');
  return () => machine.remove();
});

async function plan(wanted: object): Promise<string[]> {
  return (await machine.inspect(user, { name: 'ada', ...wanted })).changes.map(changeText);
}

function addProcess(pid: number, uid: number, cgroup: string, more = ''): void {
  machine.put(`/proc/${pid}/status`, `Name:\tsh\nUid:\t${uid}\t${uid}\n${more}`);
  machine.put(`/proc/${pid}/cgroup`, `0::${cgroup}\n`);
}

test.each([
  [{ name: 'bob', groups: 'sudo,bob' }, ['run useradd --groups sudo --create-home -- bob']],
  [{ name: 'bob', home_dir: '/srv/app' }, ['run useradd --home-dir /srv/app -- bob']],
  [{}, []],
  [{ create_home: true }, ['create directory /home/ada']],
  [{ groups: [27, 'ada'] }, []],
  [{ groups: '' }, ["run usermod --groups '' -- ada"]],
  [{ groups: ['adm'], append: 'True' }, ['run usermod --groups adm,sudo -- ada']],
])('%j plans %j', async (wanted, expected) => {
  expect(await plan(wanted)).toEqual(expected);
});

test.each([
  ['!$y$x', '', true, [LOCK]],
  ['!', '0', true, [LOCK]],
  ['!', '99999', true, [LOCK]],
  ['!', '1', true, []],
  ['!', '99999', false, []],
  ['!', '1', false, ['run usermod --expiredate -1 -- ada']],
  ['!$y$x', '1', false, ['run usermod --unlock --expiredate -1 -- ada']],
])('password %s, expiry %j and locked: %s', async (password, expiry, locked, expected) => {
  machine.put('/etc/shadow', `ada:${password}:1:::::${expiry}:\n`);
  expect(await plan({ locked })).toEqual(expected);
});

test('a removal names every effect, and spares containers and other users', async () => {
  for (const name of ['ada', 'adam']) {
    machine.put(`/home/${name}/.ssh/authorized_keys`, 'key');
    machine.put(`/var/spool/cron/crontabs/${name}`, '@daily true\n');
    machine.put(`/var/lib/systemd/linger/${name}`, '');
    machine.put(`/etc/sudoers.d/${name}`, `${name} ALL=(ALL) ALL\n`);
    machine.put(`/etc/cron.d/${name}`, `* * * * * ${name} true\n@daily root mail ada\n`);
  }
  addProcess(10, 0, '/user.slice/user-4321.slice/session-1.scope');
  addProcess(11, 4321, '/system.slice/cron.service');
  addProcess(12, 4321, '/machine.slice/a.scope', 'NSpid:\t12\t1\n');
  addProcess(13, 43210, '/');
  expect(await plan({ present: false })).toEqual([
    LOCK,
    'run setpriv --reuid=4321 sh -c kill -KILL 11 (ends the processes of ada)',
    'run systemctl stop user-4321.slice (ends the sessions of ada)',
    'remove /var/lib/systemd/linger/ada',
    'remove /etc/sudoers.d/ada',
    'remove /var/spool/cron/crontabs/ada',
    'write /etc/cron.d/ada',
    'remove /home/ada/.ssh/authorized_keys',
    'run userdel -- ada',
  ]);
});

test('a lock keeps the crontab only if cron uses PAM', async () => {
  machine.put('/var/spool/cron/ada', '');
  expect(await plan({ locked: true })).toEqual([LOCK, 'remove /var/spool/cron/ada']);
  machine.put('/etc/pam.d/crond', '');
  expect(await plan({ locked: true })).toEqual([LOCK]);
});

test('a service keeps running, and prevents the removal', async () => {
  addProcess(10, 4321, '/system.slice/shop.service');
  expect(await plan({ present: false })).toEqual([LOCK]);
  expect((await machine.inspect(user, { name: 'ada', present: false })).remark).toContain(
    'shop.service',
  );
});

test('a shared home keeps its keys and data', async () => {
  machine.put('/etc/passwd', `${PASSWD}bob:x:5:5::/home/ada/:/bin/sh\n`);
  machine.put('/home/ada/.ssh/authorized_keys', 'key');
  expect(await plan({ present: false })).toEqual([LOCK, 'run userdel -- ada']);
  expect(await plan({ present: false, remove_home: true })).toEqual([LOCK]);
});

test('a linked .ssh directory is not followed', async () => {
  machine.put('/home/ada/other/authorized_keys', 'key');
  symlinkSync('other', machine.at('/home/ada/.ssh'));
  expect(await plan({ present: false })).toEqual([LOCK, 'run userdel -- ada']);
});

test.each([{ locked: true }, { present: false }])('%j is refused for root', async (wanted) => {
  machine.put('/etc/passwd', `${PASSWD}toor:x:0:0::/root:/bin/sh\n`);
  await expect(plan({ name: 'root', ...wanted })).rejects.toThrow('root cannot be');
  await expect(plan({ name: 'toor', ...wanted })).rejects.toThrow('shares UID 0');
});

test.each([
  ['ada ALL=/a, \\\n /b\nbob ALL=/c\n', 'bob ALL=/c\n'],
  ['bob ,\\\n "ada",%adm ALL=/a\n', 'bob, %adm ALL=/a\n'],
  ['# ada \\\n#4321 ALL=/a', '# ada \\\n'],
  ['User_Alias A = ada, bob : B = eve,ada\n', 'User_Alias A = bob : B = eve\n'],
  ['ALL, !ada ada=(ada) /a\n', 'ALL, !ada ada=(ada) /a\n'],
])('sudoers %j becomes %j', (before, text) => {
  expect(withoutSudoUser(before, ['ada', '#4321'])).toEqual({ text, isInAlias: false });
});

test("an alias's only member needs manual remediation", async () => {
  machine.put('/etc/sudoers', 'User_Alias A = bob\n');
  expect(await machine.inspect(user, { name: 'bob', present: false })).toMatchObject({
    changes: [],
    differences: [{ found: 'an alias' }],
  });
});

test.each([
  ['/', '4321', true],
  ['/system.slice/ssh.service', '4321', true],
  ['/system.slice/shop.service', '4321', false],
  ['/docker/a', '4321', false],
  ['/', '4294967295', false],
])(
  'a root process in %s with login UID %s is never killed; reported: %s',
  async (cgroup, login, isReported) => {
    machine.put('/etc/shadow', 'ada:!:1:::::1:\n');
    addProcess(10, 0, cgroup);
    machine.put('/proc/10/loginuid', login);
    expect(await machine.inspect(user, { name: 'ada', locked: true })).toMatchObject({
      differences: isReported ? [{ found: 'PID 10' }] : [],
      changes: [],
    });
    expect(await plan({ present: false })).toEqual(isReported ? [] : ['run userdel -- ada']);
  },
);

test('create: false locks an existing user and leaves a missing one absent', async () => {
  expect(await plan({ locked: true, create: false })).toEqual([LOCK]);
  expect(await plan({ name: 'bob', locked: true, create: false })).toEqual([]);
});

test.each([
  ['Bob ALL=ALL\n', ['remove /etc/sudoers.d/a']],
  ['BOB ALL=ALL\n', ['remove /etc/sudoers.d/a']],
  ['User_Alias BOB = eve\nBOB ALL=ALL\n', []],
  ['Defaults !case_insensitive_user\nBob ALL=ALL\n', []],
])('a removal of bob with the entries %j plans %j', async (text, expected) => {
  machine.put('/etc/sudoers.d/a', text);
  expect(await plan({ name: 'bob', present: false })).toEqual(expected);
});

test.each([
  ['app:x:1500:', {}, '', '--gid app '],
  ['app:x:900:', { uid: 900 }, '', '--uid 900 --gid app '],
  ['app:x:900:', { groups: 'app' }, '', '--gid app '],
  ['app:x:900:', {}, '', '--no-user-group '],
  ['app:x:1500:', {}, 'USERGROUPS_ENAB no', ''],
])('a new user with the group %s, %j and %j', async (line, wanted, defaults, options) => {
  machine.put('/etc/group', `${line}\n`);
  machine.put('/etc/login.defs', defaults);
  expect(await plan({ name: 'app', ...wanted })).toEqual([
    `run useradd ${options}--create-home -- app`,
  ]);
});

test.each([
  [{ present: false }, 1],
  [{ locked: true, create: false }, 1],
  [{ shell: '/bin/bash' }, 1],
  [{ shell: '/bin/sh' }, 0],
])('%j gives %i differences for a user of a directory service', async (wanted, count) => {
  machine.put('/etc/nsswitch.conf', 'passwd: files ldap\n');
  machine.askPrefix = ['sh', '-c', 'echo bob:*:7000:7000::/home/bob:/bin/sh'];
  const { differences, changes } = await machine.inspect(user, { name: 'bob', ...wanted });
  expect([differences.length, changes]).toEqual([count, []]);
});

test('a lock that PAM would not read is reported', async () => {
  machine.put('/etc/passwd', PASSWD.replace('ada:x:', 'ada:$y$x:'));
  machine.put('/etc/shadow', 'ada:!:1:::::1:\n');
  expect((await machine.inspect(user, { name: 'ada', locked: true })).remark).toContain('pwconv');
});
