import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { expect, test } from 'vitest';
import { RejectedConfiguration } from '@/agent/compliance/definitions/define-rule-type';
import { changeText } from '@/agent/compliance/planning/change';
import { authorizedKeys } from '@/agent/compliance/rule-types/authorized-keys';
import { sshd } from '@/agent/compliance/rule-types/sshd';
import { accessOf } from '@/packs/sshd/access';
import { readServerConfig } from '@/packs/sshd/server-config';
import { hostWith } from '@/tests/support/recorded-host';
import {
  canCompareWith,
  expectAgreement,
  filesOf,
  installPrograms,
  runInside,
  testMachine,
} from './differential';

const MAIN = '/etc/ssh/sshd_config';
const KEYS = '/home/me/.ssh/authorized_keys';
const INCLUDED = {
  '/etc/ssh/extra/1.conf': 'PermitRootLogin yes\nMatch User nobody\n',
  '/etc/ssh/extra/a b.conf': 'PermitRootLogin no\n',
};
const withOpenSsh = test.runIf(canCompareWith('/usr/sbin/sshd'));

function sshServer() {
  const machine = testMachine();
  installPrograms(machine, '/usr/sbin/sshd');
  machine.put('/etc/passwd', 'root:x:0:0::/:/bin/sh\nsshd:x:99:99::/:/bin/false\n');
  for (const [path, text] of Object.entries(INCLUDED)) machine.put(path, text);
  runInside(machine, 'mkdir -p -m 755 run/sshd; ssh-keygen -q -t ed25519 -N "" -f key');
  const effective = (keyword: string) =>
    runInside(machine, 'mount -n --bind run /run; sshd -T -h "$PWD/key"')
      .split('\n')
      .filter((line) => line.startsWith(`${keyword.toLowerCase()} `))
      .map((line) => line.slice(keyword.length + 1));
  return { machine, effective };
}

const ROOT_LOGIN = [
  'PermitRootLogin yes # for now',
  'PermitRootLogin yes\r',
  '\tpermitrootlogin = "NO"',
  "PermitRootLogin='yes'",
  '#PermitRootLogin yes',
  'Match all\nPermitRootLogin yes',
  'PermitRootLogin no\nMatch All # x\nPermitRootLogin yes',
  'Include ext*/[0-9].conf # x',
  'Include "/etc/ssh/extra/a b.conf"',
];

withOpenSsh.each([
  ['PermitRootLogin', 'no', ROOT_LOGIN],
  ['MaxAuthTries', '6', ['Include sshd_config.d/*.conf', 'MaxAuthTries 06', 'MaxAuthTries=3']],
  [
    'LoginGraceTime',
    '90',
    ['LoginGraceTime 1m30s', 'LoginGraceTime 90S', 'Match all\nLoginGraceTime 90m'],
  ],
  ['Ciphers', 'aes256-ctr', ['Ciphers aes256-ctr', 'Ciphers +aes256-ctr', '']],
  ['MaxStartups', '10:30:100', ['', 'MaxStartups 10', 'MaxStartups 10:30:100']],
  ['AllowUsers', 'a b', ['AllowUsers b a # c', 'AllowUsers a\nAllowUsers "b"', 'AllowUsers c']],
  [
    'KbdInteractiveAuthentication',
    'no',
    [
      'ChallengeResponseAuthentication no',
      'ChallengeResponseAuthentication yes',
      'KbdInteractiveAuthentication No',
    ],
  ],
])('the setting %s agrees with sshd -T', async (keyword, value, fragments) => {
  const { machine, effective } = sshServer();
  await expectAgreement(machine, {
    type: sshd,
    parameters: { settings: { [keyword]: value } },
    path: MAIN,
    texts: await filesOf(fragments, 5),
    isInEffect: () => [...new Set(effective(keyword))].sort().join(' ') === value,
  });
});

withOpenSsh.each([
  ['PermitRootLogin', '^yes$', ROOT_LOGIN],
  ['Ciphers', '3des', ['Ciphers -3des-cbc', 'Ciphers +3des-cbc', 'Ciphers aes256-ctr # no 3des']],
  ['MACs', '(^|,)hmac-md5', ['MACs -hmac-md5*', 'MACs ^hmac-md5', '']],
  ['MACs', 'sha1', ['', 'MACs -*sha1*', 'MACs hmac-sha2-256']],
  ['UsePAM', '^no$', ['', 'UsePAM yes', 'UsePAM no']],
  ['AllowUsers', '^root$', ['AllowUsers a', 'AllowUsers b root', 'AllowUsers c\nAllowUsers root']],
])('a refused %s agrees with sshd -T', async (keyword, pattern, fragments) => {
  const { machine, effective } = sshServer();
  await expectAgreement(machine, {
    type: sshd,
    parameters: { refused: { [keyword]: pattern } },
    path: MAIN,
    texts: await filesOf(fragments, 4),
    isInEffect: () => !effective(keyword).some((value) => new RegExp(pattern).test(value)),
  });
});

withOpenSsh('the collector agrees with sshd -T', async () => {
  const { machine, effective } = sshServer();
  for (const text of await filesOf(
    [
      'Port 2200\r',
      'ListenAddress 127.0.0.1:2222',
      'ListenAddress [::1]:2223 # x',
      'ListenAddress ::1',
      'PasswordAuthentication yes',
      'Match User a\nPasswordAuthentication yes\nMatch all\nPasswordAuthentication no',
    ],
    6,
  )) {
    machine.put(MAIN, text);
    const access = accessOf((await readServerConfig(hostWith({ [MAIN]: text })))?.settings ?? []);
    const ports = effective('listenaddress').map((address) => Number(address.split(':').at(-1)));
    expect(new Set(access.ports), text).toEqual(new Set(ports));
    expect(access.password_authentication, text).toBe(
      effective('passwordauthentication').includes('yes'),
    );
  }
});

const keyOf = (letter: string) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA${letter.repeat(42)}`;
const [A, B] = [keyOf('A'), keyOf('B')];

function userWithKeys(text: string) {
  const machine = testMachine();
  machine.put(KEYS, text, 0o600);
  chmodSync(machine.at('/home/me/.ssh'), 0o700);
  return machine;
}

withOpenSsh('exclusive keys agree with ssh-keygen', async () => {
  const machine = userWithKeys(`${A}\n`);
  const fingerprints = () =>
    [...new Set(runInside(machine, `ssh-keygen -lf .${KEYS} || true`).match(/SHA256:\S+/g))].join();
  const expected = fingerprints();
  await expectAgreement(machine, {
    type: authorizedKeys,
    parameters: { user: 'me', keys: [`${A} laptop`], exclusive: true },
    path: KEYS,
    mode: 0o600,
    texts: await filesOf([
      `${A}\r`,
      `  ${A.replace(' ', '\t')} desktop`,
      ` # ${A}`,
      ` # ${B}`,
      `${A} replaces ${B}`,
      `command="echo \\" ${A} " ${B}`,
      B,
    ]),
    isInEffect: () => fingerprints() === expected,
  });
});

test.each([
  [['from="192.0.2.1"', 'from="192.0.2.2"'], ['from="192.0.2.1"', 'from="192.0.2.2"'], 0],
  [['from="192.0.2.1"', 'from="192.0.2.2"'], ['from="192.0.2.2"'], 1],
  [['no-pty,command="a,b"'], ['command="a,b",No-Pty'], 0],
  [['restrict,pty'], ['pty,restrict'], 1],
  [['restrict'], ['restrict', ''], 1],
])('key options %j against %j give %i differences', async (wanted, found, count) => {
  const machine = userWithKeys(found.map((options) => `${options} ${A}\n`).join(''));
  const parameters = { user: 'me', keys: wanted.map((options) => `${options} ${A}`) };
  expect((await machine.inspect(authorizedKeys, parameters)).differences).toHaveLength(count);
  expect((await machine.mend(authorizedKeys, parameters)).differences).toEqual([]);
});

test.each([
  [`${KEYS}2`, B, 'other keys'],
  [MAIN, 'AuthorizedKeysFile /etc/keys/%u', '/etc/keys/%u'],
])('%s affects which keys are authorised', async (path, text, found) => {
  const machine = userWithKeys(`${A}\n`);
  machine.put(path, text);
  expect(
    await machine.inspect(authorizedKeys, { user: 'me', keys: [A], exclusive: true }),
  ).toMatchObject({ differences: [{ found }], changes: [] });
});

withOpenSsh('key files in Match blocks agree with sshd -T', async () => {
  const { machine } = sshServer();
  machine.put('/etc/passwd', `${machine.text('/etc/passwd')}me:x:0:0::/home/me:/bin/sh\n`);
  machine.put('/etc/group', 'me:x:0:\nops:x:50:other,me\nsftp:x:51:other\n');
  machine.put(KEYS, `${A}\n`, 0o600);
  chmodSync(machine.at('/home/me/.ssh'), 0o700);
  machine.put('/etc/keys/me', `${B}\n`);
  machine.put('/etc/ssh/keys.conf', 'Match Group ops\nAuthorizedKeysFile /etc/keys/%u\n');
  const filesFrom = (address: string) =>
    runInside(
      machine,
      `mount -n --bind run /run; sshd -T -h "$PWD/key" -C user=me,host=a,addr=${address}`,
    ).match(/^authorizedkeysfile .*/m)?.[0] ?? '';
  await expectAgreement(machine, {
    type: authorizedKeys,
    parameters: { user: 'me', keys: [A], exclusive: true },
    path: MAIN,
    texts: await filesOf(
      [
        'Match User me\nAuthorizedKeysFile /etc/keys/%u',
        'Match user *,!m?\nAuthorizedKeysFile /etc/keys/%u',
        'Match Group ops\nAuthorizedKeysFile .ssh/authorized_keys /etc/keys/%u',
        'Match Group sftp\nAuthorizedKeysFile /etc/keys/%u',
        'Match User me Group m*\nAuthorizedKeysFile .ssh/authorized_keys',
        'Match Address 192.0.2.1\nAuthorizedKeysFile .ssh/authorized_keys /etc/keys/%u',
        'Match User other\nInclude keys.conf',
      ],
      5,
    ),
    isInEffect: () =>
      !['192.0.2.1', '192.0.2.2'].some((address) => filesFrom(address).includes('/etc/keys')),
  });
});

const UNIT = '/etc/systemd/system/ssh.service';

withOpenSsh.each([
  ['-o PermitRootLogin=yes', { settings: { PermitRootLogin: 'no' } }],
  [
    '-o "PermitRootLogin yes"',
    { refused: { PermitRootLogin: '^yes$' }, instead: { PermitRootLogin: 'no' } },
  ],
  ['-p 2222', { settings: { Port: 22 } }],
  ['-f /etc/ssh/extra/1.conf', { settings: { PermitRootLogin: 'no' } }],
])('the arguments %s override the file, which is left alone', async (words, wanted) => {
  const { machine } = sshServer();
  machine.put(MAIN, 'PermitRootLogin no\nPort 22\n');
  expect((await machine.inspect(sshd, wanted)).differences).toEqual([]);
  machine.put(UNIT, `ExecStart=/usr/sbin/sshd -D ${words}\n`);
  expect(await machine.inspect(sshd, wanted)).toMatchObject({
    differences: [{}],
    changes: [],
    remark: expect.stringContaining('arguments of sshd'),
  });
});

withOpenSsh.each([
  ['LoginGraceTime 90', { settings: { LoginGraceTime: '1m30s' } }, 0],
  ['', { settings: { PermitRootLogin: 'prohibit-password', LogLevel: 'info' } }, 0],
  ['Port 2222\nListenAddress 127.0.0.1', { settings: { ListenAddress: '127.0.0.1' } }, 0],
  ['Port 2222\nListenAddress 127.0.0.1:22', { settings: { Port: 2222 } }, 1],
  [
    'Subsystem sftp internal-sftp\nSubsystem a /b',
    { settings: { Subsystem: 'sftp internal-sftp' } },
    0,
  ],
  ['Protocol 2', { settings: { Protocol: 2 } }, 0],
  ['', { refused: { ForceCommand: '.+' } }, 0],
  ['', { refused: { Banner: '^none$' } }, 1],
  ['Match User a\nAllowTcpForwarding all', { refused: { AllowTcpForwarding: '^yes$' } }, 2],
])('%j and %j give %i differences', async (text, wanted, count) => {
  const { machine } = sshServer();
  machine.put(MAIN, `${text}\n`);
  expect((await machine.inspect(sshd, wanted)).differences).toHaveLength(count);
});

withOpenSsh('a configuration that sshd rejects is never compliant', async () => {
  const { machine } = sshServer();
  machine.put(MAIN, 'PermitRootLogin no\nNonsense yes\n');
  await expect(machine.inspect(sshd, { settings: { PermitRootLogin: 'no' } })).rejects.toThrow(
    RejectedConfiguration,
  );
});

withOpenSsh.each([
  ['', 0],
  ['PubkeyAuthentication no\nMatch Address 10.0.0.0/8\nPubkeyAuthentication yes', 0],
  ['PubkeyAcceptedAlgorithms -rsa*,ssh-rsa', 1],
  ['RequiredRSASize 2048', 1],
  ['RevokedKeys /etc/ssh/missing', 1],
  ['RevokedKeys /etc/ssh/user.pub', 1],
  ['RevokedKeys /etc/ssh/listed.krl', 1],
  ['RevokedKeys /etc/ssh/empty.krl', 0],
])('a deployed key with %j gives %i differences', async (text, count) => {
  const { machine } = sshServer();
  machine.put('/etc/passwd', `${machine.text('/etc/passwd')}me:x:0:0::/home/me:/bin/sh\n`);
  machine.put(MAIN, `${text}\n`);
  const script = `ssh-keygen -q -t rsa -b 1024 -N '' -f user
    ssh-keygen -q -k -f listed.krl user.pub; ssh-keygen -q -k -f empty.krl`;
  execFileSync('sh', ['-ec', script], { cwd: machine.at('/etc/ssh') });
  machine.put('/home/me/.profile', '');
  const keys = [machine.text('/etc/ssh/user.pub')?.trim()];
  expect((await machine.mend(authorizedKeys, { user: 'me', keys })).differences).toHaveLength(
    count,
  );
});

withOpenSsh.each([
  ['DenyUsers m*', 'DenyUsers'],
  ['DenyUsers me@10.*', undefined],
  ['AllowUsers root,me', 'AllowUsers'],
  ['AllowUsers root me@10.*', undefined],
  ['AllowUsers root\nMatch Address 10.0.0.0/8\nAllowUsers me', undefined],
  ['AllowGroups root', 'AllowGroups'],
  ['AllowGroups root m?', undefined],
  ['Match User me\nDenyGroups me', 'DenyGroups'],
  ['PermitRootLogin no', 'PermitRootLogin'],
  ['PubkeyAuthentication no', 'PubkeyAuthentication'],
  ['PubkeyAuthentication no\nMatch Address 10.0.0.0/8\nPubkeyAuthentication yes', undefined],
])('a deployed key with %j is in doubt because of %s', async (text, setting) => {
  const { machine } = sshServer();
  machine.put('/etc/passwd', `${machine.text('/etc/passwd')}me:x:0:0::/home/me:/bin/sh\n`);
  machine.put(MAIN, `${text}\n`);
  machine.put('/home/me/.profile', '');
  const { differences, doubt } = await machine.mend(authorizedKeys, { user: 'me', keys: [A] });
  expect([differences, doubt?.replace(/.* but | of sshd .*/g, '')]).toEqual([[], setting]);
});

/** ssh.socket lists `listed`, and port 22 or 2222 is open on all IPv6 addresses. */
function socketHost(text: string, listed: number, open: '0016' | '08AE') {
  const { machine } = sshServer();
  machine.put(MAIN, `${text}\n`);
  machine.put('/run/systemd/system/.keep', '');
  machine.put('/proc/1/net/tcp6', ` 0: ${'0'.repeat(32)}:${open} 0:0000 0A 0:0 00:0 0 0 0 77 1\n`);
  const unit = `Id=ssh.socket\nActiveState=active\nListen=[::]:${listed} (Stream)`;
  const script = 'case " $* " in *" systemctl show "*) echo "$0" ;; *) exec "$@" ;; esac';
  machine.askPrefix = ['sh', '-c', script, unit, ...machine.askPrefix];
  return machine;
}

withOpenSsh.each([
  [{ Port: 2222 }, 2222, '08AE', 0],
  [{ Port: 2222 }, 22, '0016', 1],
  [{ Port: 2222 }, 2222, '0016', 1],
  [{ ListenAddress: '0.0.0.0' }, 2222, '08AE', 1],
] as const)(
  '%j with a socket for %i and the open port %s',
  async (settings, listed, open, count) => {
    const text = 'Port' in settings ? 'Port 2222' : 'Port 2222\nListenAddress 0.0.0.0';
    const { differences, changes } = await socketHost(text, listed, open).inspect(sshd, {
      settings,
    });
    expect([differences.length, changes]).toEqual([count, []]);
  },
);

withOpenSsh('a generated socket is restarted, unless sshd would reject the result', async () => {
  const machine = socketHost('AddressFamily inet', 22, '0016');
  machine.put('/usr/lib/systemd/system-generators/sshd-socket-generator', '');
  const { changes } = await machine.inspect(sshd, { settings: { Port: 2222 } });
  expect(changes.map(changeText)).toEqual([
    `write ${MAIN}`,
    'run systemctl daemon-reload',
    'run systemctl restart ssh.socket',
  ]);
  await expect(machine.inspect(sshd, { settings: { ListenAddress: '::1' } })).rejects.toThrow(
    'does not accept',
  );
});
