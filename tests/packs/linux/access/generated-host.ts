import { DAY_MS } from '@/common/base/duration';
import { seededRandom } from '@/common/base/random';
import {
  type HostFile,
  KEY_NAMES,
  type KeyName,
  type LoginHost,
  PASSWORD_HASH,
} from './login-host';

/** Lines that a Match block may contain. */
const SSHD_LINES = [
  ...['PasswordAuthentication no', 'PasswordAuthentication yes', 'PubkeyAuthentication no'],
  ...[
    'KbdInteractiveAuthentication yes',
    'PermitEmptyPasswords yes',
    'MaxSessions 0',
    'PermitTTY no',
  ],
  ...['yes', 'no', 'prohibit-password', 'forced-commands-only'].map(
    (value) => `PermitRootLogin ${value}`,
  ),
  ...[
    'ada',
    'a* root',
    'ada,bob',
    '!bob',
    'Ada',
    'b?b ada@127.0.0.2',
    '*@127.0.0.0/8',
    'ada@*',
  ].flatMap((list) => [`AllowUsers ${list}`, `DenyUsers ${list}`]),
  ...['ops', 'ops,dev', 'o* root', 'ada', 'Ops'].flatMap((list) => [
    `AllowGroups ${list}`,
    `DenyGroups ${list}`,
  ]),
  ...['publickey', 'password', 'publickey password', 'publickey,password', 'any'].map(
    (methods) => `AuthenticationMethods ${methods}`,
  ),
  ...[
    'none',
    '/etc/keys/%u',
    '.ssh/authorized_keys /etc/keys/%u',
    '.ssh/keys.d/*',
    '%h/.ssh/authorized_keys2',
  ].map((files) => `AuthorizedKeysFile ${files}`),
  ...['internal-sftp', '/bin/true', 'eval "$SSH_ORIGINAL_COMMAND"', 'none'].map(
    (command) => `ForceCommand ${command}`,
  ),
  ...['revoked', 'revoked-invalid', 'missing'].map((file) => `RevokedKeys /etc/ssh/${file}`),
  ...['-ssh-ed25519', 'ssh-ed25519', '-rsa-sha2-512', '-rsa*', '-ecdsa*'].map(
    (list) => `PubkeyAcceptedAlgorithms ${list}`,
  ),
  ...[
    'RequiredRSASize 2048',
    'RequiredRSASize 3072',
    'ChrootDirectory /etc/keys',
    'MaxAuthTries 2',
  ],
  ...[
    'AuthorizedKeysCommand /bin/cat /etc/keys/%u',
    'TrustedUserCAKeys /etc/ssh/revoked',
    'X11Forwarding no',
  ],
];
const MATCHES = [
  ...[
    'User ada',
    'User *,!ada',
    'User b*,root',
    'Group ops',
    'Group *,!dev',
    'User ada Group dev',
    'all',
  ],
  ...['Address 127.0.0.2', 'Address *,!127.0.0.2', 'User bob Address 127.0.0.1', 'LocalPort 22'],
];
const KEY_OPTIONS = [
  ...[
    'restrict',
    'no-pty,No-X11-Forwarding',
    'restrict,pty',
    'environment="A=b"',
    'permitopen="db:5432"',
  ],
  ...[
    'command="true"',
    'from="127.0.0.2"',
    'expiry-time="20200101"',
    'cert-authority',
    'no-such-option',
    '#',
  ],
];
const SHELLS = [
  '/bin/bash',
  '',
  '/usr/sbin/nologin',
  '/bin/false',
  '/bin/missing',
  '/etc/passwd',
  '/bin/cat',
  '/etc/bin/nologin',
];
const HASHES = [`!${PASSWORD_HASH}`, '*', '!', '', 'plain'];
const SUDO_USERS = [
  ...[
    'ada',
    'ada',
    'bob',
    'Ada',
    '%ops',
    '%ops',
    '%Ops',
    '%dev',
    '#1002',
    '%#2000',
    'ALL',
    'ALL, !bob',
    '%ops, !ada',
  ],
  ...['TEAM', 'ALL, !TEAM', '+crew', '"bob"', '\\x61da', '%ada', 'ALL, !%dev'],
];
const SUDO_HOSTS = [
  'web-1',
  'db-1',
  'web-*',
  'ALL, !web-1',
  'HERE',
  '127.0.0.1',
  'web-1.example.com',
  'db-1.example.com',
];
const SUDO_TARGETS = [
  '',
  '(root)',
  '(ALL:ALL)',
  '(bob)',
  '(ALL, !root)',
  '(#0)',
  '(%root)',
  '(:ops)',
  '(Root)',
  '(BOSS)',
];
const SUDO_COMMANDS = [
  ...[
    '!ALL',
    '/usr/bin/id',
    'ALL, !/usr/bin/passwd',
    'ALL, !/usr/bin/*',
    '/usr/bin/',
    'EVERY',
    '!EVERY',
    'NOEXEC: ALL',
  ],
  ...[
    '/usr/bin/id, PASSWD: ALL',
    '/usr/bin/id, (root) ALL',
    'sudoedit /etc/motd',
    '/usr/bin/env a\\,b',
  ],
];
const SUDO_DEFAULTS = [
  ...[
    'Defaults !authenticate',
    'Defaults:ada !authenticate',
    'Defaults rootpw',
    'Defaults:%ops targetpw',
  ],
  ...[
    'Defaults:bob requiretty',
    'Defaults runas_default=bob',
    'Defaults !case_insensitive_user',
    'Defaults passwd_tries=0',
  ],
  ...[
    'Defaults env_keep += "A B", timestamp_timeout=0',
    'Defaults>root authenticate',
    'Defaults exempt_group=ops',
  ],
  ...[
    'Defaults logfile=/var/log/sudo.log',
    'not valid',
    'ada ALL=(ALL) NOTAFTER=20200101000000Z ALL',
  ],
];
const PAM_LINES = [
  ...[
    'account required pam_access.so',
    'account required pam_time.so',
    'account sufficient pam_permit.so',
  ],
  ...[
    'account requisite pam_deny.so',
    'account required pam_succeed_if.so user ingroup ops',
    'account optional pam_echo.so',
  ],
  ...[
    'auth sufficient pam_permit.so',
    'auth required pam_deny.so',
    'auth required pam_faillock.so preauth',
  ],
  ...[
    'auth sufficient pam_unix.so nodelay',
    'auth substack common-auth',
    'auth [success=done default=die] pam_localuser.so',
  ],
  ...[
    'session required pam_deny.so',
    'session required pam_missing.so',
    '-session optional pam_missing.so',
  ],
  ...[
    'account [success=1 default=ignore] pam_localuser.so',
    'account include common-account',
    'account required pam_shells.so',
  ],
];

class Dice {
  readonly #random;

  constructor(seed: number) {
    // Neighbouring seeds would start alike.
    this.#random = seededRandom(Math.imul(seed, 0x9e3779b1));
    for (let count = 0; count < 8; count++) this.#random.next();
  }

  chance(share: number): boolean {
    return this.#random.next() < share;
  }

  pick<Value>(values: readonly Value[]): Value {
    return values[Math.floor(this.#random.next() * values.length)] as Value;
  }

  /** `usual`, except in `share` of the calls. */
  rarely<Value>(share: number, values: readonly Value[], usual: Value): Value {
    return this.chance(share) ? this.pick(values) : usual;
  }

  /** Up to `countMax` results. */
  some<Value>(countMax: number, create: () => Value): Value[] {
    return Array.from({ length: Math.floor(this.#random.next() * (countMax + 1)) }, create);
  }
}

const IDS = { root: 0, ada: 1_001, bob: 1_002 };
const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

/** A host with three accounts, whose every setting is sometimes unusual. */
export function generatedHost(seed: number, wallMs: number): LoginHost {
  const dice = new Dice(seed);
  const keys = Object.entries(IDS).map(([name, uid]) => ({ name, ...keyFiles(dice, name, uid) }));
  const sshd = sshdFiles(dice);
  const tried = keys.filter(({ name }) => name !== 'root' || dice.chance(0.3));
  return {
    files: [
      ...accountFiles(dice, Math.floor(wallMs / DAY_MS)),
      ...keys.flatMap(({ files }) => files),
      ...sshd.files,
      ...sudoFiles(dice),
      ...pamFiles(dice),
    ],
    sshdArguments: sshd.words,
    from: dice.pick(['127.0.0.1', '127.0.0.2']),
    trials: Object.fromEntries(tried.map(({ name, names }) => [name, names])),
  };
}

function accountFiles(dice: Dice, today: number): HostFile[] {
  const passwd = Object.entries(IDS).map(([name, id]) => {
    const shell = dice.rarely(name === 'root' ? 0 : 0.12, SHELLS, '/bin/sh');
    return `${name}:${dice.rarely(0.02, [PASSWORD_HASH, '*'], 'x')}:${id}:${id}::/home/${name}:${shell}`;
  });
  const ages = [
    ...[
      `${today - 200}:0:90:7:30:`,
      `${today - 100}:0:90:7:30:`,
      `${today - 10}:0:90:7:30:`,
      `${today - 200}:0:90:7::`,
    ],
    ...[
      '0:::::',
      `${today - 120}:0:90:7:30:`,
      `${today - 121}:0:90:7:30:`,
      '::90:::',
      `${today + 5}::1:::`,
    ],
    ...[0, 1, today - 1, today, today + 1].map((expiry) => `${today}:::::${expiry}`),
  ];
  const shadow = Object.keys(IDS).map(
    (name) =>
      `${name}:${dice.rarely(0.25, HASHES, PASSWORD_HASH)}:${dice.rarely(0.2, ages, `${today - 1}:0:99999:7::`)}:`,
  );
  const members = (): string => dice.pick(['ada', 'bob', 'ada,bob', '']);
  const groups = Object.entries(IDS).map(([name, id]) => `${name}:x:${id}:`);
  return [
    { path: '/etc/passwd', text: textOf([...passwd, 'sshd:x:99:99::/run/sshd:/bin/false']) },
    { path: '/etc/shadow', text: textOf([...shadow, 'sshd:*:1::::::']), mode: 0o600 },
    {
      path: '/etc/group',
      text: textOf([...groups, `ops:x:2000:${members()}`, `dev:x:2001:${members()}`]),
    },
    {
      path: '/etc/hosts',
      text: `127.0.0.1 localhost\n127.0.1.1 ${dice.pick(['web-1', 'web-1.example.com web-1', 'other'])}\n`,
    },
    {
      path: '/etc/nsswitch.conf',
      text: `passwd: files\ngroup: files\nhosts: files\nnetgroup: ${dice.rarely(0.2, ['nis'], 'files')}\n`,
    },
    { path: '/etc/netgroup', text: `crew (,${dice.pick(['ada', 'bob', ''])},)\n` },
    { path: '/etc/bin/nologin', link: '/bin/sh' },
    ...(dice.chance(0.02) ? [{ path: '/etc/nologin', text: 'Closed.\n' }] : []),
  ];
}

function keyFiles(dice: Dice, name: string, uid: number): { files: HostFile[]; names: KeyName[] } {
  const names = [
    dice.rarely<KeyName>(0.4, KEY_NAMES, 'ed'),
    ...(dice.chance(0.25) ? [dice.pick(KEY_NAMES)] : []),
  ];
  const lines = names.map(
    (key) =>
      `${dice.rarely(0.2, KEY_OPTIONS, '')} {{${key}}}${dice.pick([' laptop', ' Ren\xe9', '', '\r'])}`,
  );
  const rights = (modes: readonly number[], mode: number) => ({
    uid: dice.rarely(0.04, [0, IDS.bob], uid),
    gid: dice.rarely(0.2, [0, 2_000], uid),
    mode: dice.rarely(0.1, modes, mode),
  });
  const home = `/home/${name}`;
  const places = [`${home}/.ssh/authorized_keys2`, `${home}/.ssh/keys.d/team`, `/etc/keys/${name}`];
  const path = dice.rarely(0.2, places, `${home}/.ssh/authorized_keys`);
  const text = textOf([...dice.rarely(0.02, [['not a key']], []), ...lines]);
  const isLinked = path.startsWith('/etc') && dice.chance(0.3);
  return {
    names: [...new Set(names)],
    files: [
      { path: home, ...rights([0o775, 0o777, 0o700, 0o750], 0o755) },
      { path: `${home}/.ssh`, ...rights([0o770, 0o775, 0o707, 0o600], 0o700) },
      { path, text, ...rights([0o664, 0o666, 0o644, 0o640, 0o200], 0o600) },
      ...(isLinked ? [{ path: `${home}/.ssh/authorized_keys`, link: path }] : []),
    ],
  };
}

function sshdFiles(dice: Dice): { files: HostFile[]; words: string[] } {
  // sshd does not start if AuthenticationMethods requires a disabled method.
  const excluded = dice.pick([/^AuthenticationMethods/, /Authentication no$/]);
  const line = (): string => dice.pick(SSHD_LINES.filter((each) => !excluded.test(each)));
  const block = (criteria: string): string[] => [
    `Match ${criteria}`,
    /^(?:User|Group) [^*]/.test(criteria) ? dice.pick(SSHD_LINES) : line(),
  ];
  const blocks = (countMax: number): string[] =>
    dice.some(countMax, () => block(dice.pick(MATCHES))).flat();
  const main = [
    'Include /etc/ssh/sshd_config.d/*.conf',
    ...dice.some(2, line),
    ...dice.rarely(0.1, [['StrictModes no']], []),
    `UsePAM ${dice.rarely(0.2, ['no'], 'yes')}`,
    ...['KbdInteractiveAuthentication no', 'AuthorizedKeysCommandUser root'],
    ...blocks(2),
  ];
  const path = dice.rarely(0.1, ['/etc/ssh/other_config'], '/etc/ssh/sshd_config');
  // The process title loses the quotes of a value with several words.
  const option = dice.chance(0.15) ? ['-o', line()] : [];
  return {
    words: [...(path.endsWith('/sshd_config') ? [] : ['-f', path]), ...option],
    files: [
      { path: '/etc/ssh/sshd_config', text: 'DenyUsers *\n' },
      { path, text: textOf(main) },
      {
        path: '/etc/ssh/sshd_config.d/10-site.conf',
        text: dice.chance(0.25) ? textOf([line(), ...blocks(1)]) : '',
      },
      { path: '/etc/ssh/revoked', text: `# Lost\n{{${dice.pick(['ed', 'rsa', 'other'])}}}\n` },
      { path: '/etc/ssh/revoked-invalid', text: 'not a key\n' },
      { path: '/etc/keys' },
    ],
  };
}

function sudoFiles(dice: Dice): HostFile[] {
  const rule = (): string =>
    [
      dice.pick(SUDO_USERS),
      `${dice.rarely(0.12, SUDO_HOSTS, 'ALL')} =`,
      dice.rarely(0.5, SUDO_TARGETS, '(ALL)'),
      dice.pick(['', 'NOPASSWD:']),
      dice.rarely(0.35, SUDO_COMMANDS, 'ALL'),
    ].join(' ');
  const main = [
    ...['Defaults env_reset', 'User_Alias TEAM = %dev, #1001', 'Host_Alias HERE = web-1, db-1'],
    ...['Runas_Alias BOSS = root, bob', 'Cmnd_Alias EVERY = ALL', 'root ALL=(ALL:ALL) ALL'],
    ...(dice.chance(0.3) ? [dice.pick(SUDO_DEFAULTS)] : []),
    ...[rule(), ...dice.some(1, rule), '@includedir /etc/sudoers.d'],
  ];
  return [
    { path: '/etc/sudoers', text: textOf(main), mode: 0o440 },
    {
      path: `/etc/sudoers.d/${dice.rarely(0.15, ['team.conf', 'team~'], 'team')}`,
      text: textOf(dice.some(2, rule)),
      mode: dice.rarely(0.1, [0o666, 0o644], 0o440),
    },
  ];
}

function pamFiles(dice: Dice): HostFile[] {
  const access = dice.pick(['', '', '-:ada:ALL\n', '+:(ops):ALL\n-:ALL:ALL\n']);
  return [
    ...['sshd', 'sudo']
      .filter(() => dice.chance(0.2))
      .map((service) => ({
        path: `/etc/pam.d/${service}`,
        text: `${dice.pick(PAM_LINES)}\n`,
        isPrefix: true,
      })),
    { path: '/etc/security/access.conf', text: access },
    ...(dice.chance(0.02)
      ? [{ path: '/etc/security/limits.d/ada.conf', text: 'ada - maxlogins 0\n' }]
      : []),
  ];
}
