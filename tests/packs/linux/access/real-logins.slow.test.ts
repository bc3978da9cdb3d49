// Covers: packs/linux/access
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { canCompareWith } from '@/tests/agent/compliance/formats/differential';
import { type HostFile, type LoginHost, PASSWORD_HASH } from './login-host';
import { LOGIN_PROGRAMS, runLogins } from './run-logins';
import { RHEL, UBUNTU } from './stock-files';
import type { LoginResult } from './try-logins';

type Files = Readonly<Record<string, string | Omit<HostFile, 'path'>>>;

interface Case {
  readonly files: Files;
  readonly sshdArguments?: readonly string[];
  readonly ada: object;
  /** The node's causes. */
  readonly causes?: readonly string[];
}

const SSHD = '/etc/ssh/sshd_config';
const KEYS = '/home/ada/.ssh/authorized_keys';
const PASSWD = `root:x:0:0::/home/root:/bin/bash\nsshd:x:99:99::/run/sshd:/usr/sbin/nologin\nbob:x:1002:1002::/home/bob:/bin/sh\n`;
const shadow = (ada: string): string =>
  `root:*:20000::::::\nsshd:!:20000::::::\nbob:!:20000::::::\nada:${ada}\n`;
const BASE: Files = {
  '/etc/passwd': `${PASSWD}ada:x:1001:1001::/home/ada:/bin/bash\n`,
  '/etc/shadow': shadow(`${PASSWORD_HASH}:20000:0:99999:7:::`),
  '/etc/group':
    'root:x:0:\nada:x:1001:\nbob:x:1002:\nsudo:x:27:ada\nwheel:x:10:ada\nops:x:50:ada,bob\n',
  '/etc/hosts': '127.0.0.1 localhost web-1\n',
  '/etc/default/locale': '',
  '/etc/environment': '',
  '/etc/sudoers': '%sudo ALL=(ALL:ALL) ALL\n',
  '/etc/sudoers.d': {},
  [SSHD]: 'UsePAM yes\n',
  '/home/ada/.ssh': { uid: 1_001, gid: 1_001, mode: 0o700 },
  [KEYS]: '{{ed}} ada@laptop\n',
};
const WORKS = { keyLogin: 'yes', passwordLogin: 'yes', admin: 'yes' };
const sshd = (lines: string): Files => ({ [SSHD]: `UsePAM yes\n${lines}\n` });
const sudoers = (lines: string): Files => ({ '/etc/sudoers': `${lines}\n` });
const unknownAt = (field: string, source: string): object => ({
  [field]: 'unknown',
  causes: { [field]: expect.stringContaining(`${source}: `) },
});
const packaged = (path: string): string => (canCompareWith(path) ? readFileSync(path, 'utf8') : '');
const manyUsers = Array.from(
  { length: 5_000 },
  (_, at) => `u${at}:x:${at + 2_000}:50::/home/u${at}:/bin/sh\n`,
);

const STOCK: Readonly<Record<string, Files>> = {
  Debian: {
    [SSHD]: packaged('/usr/share/openssh/sshd_config'),
    '/etc/nsswitch.conf': packaged('/usr/share/libc-bin/nsswitch.conf'),
    '/etc/sudo.conf': packaged('/etc/sudo.conf'),
    '/etc/sudoers': UBUNTU['/etc/sudoers'] ?? '',
  },
  Ubuntu: UBUNTU,
  RHEL,
};

const CASES: Readonly<Record<string, Case>> = {
  ...Object.fromEntries(
    Object.entries(STOCK).map(([name, files]) => [name, { files, ada: WORKS }]),
  ),
  'a comma in DenyUsers denies nobody': { files: sshd('DenyUsers ada,bob'), ada: WORKS },
  'a Match block applies to its group': {
    files: sshd('Match Group ops\nPubkeyAuthentication no'),
    ada: { keyLogin: 'no', passwordLogin: 'yes' },
  },
  'a Match block for an address is unknown': {
    files: sshd('Match Address 10.0.0.1\nPubkeyAuthentication no'),
    ada: { ...unknownAt('keyLogin', `${SSHD}:3`), passwordLogin: 'yes' },
  },
  'AuthenticationMethods publickey allows keys only': {
    files: sshd('AuthenticationMethods publickey'),
    ada: { keyLogin: 'yes', passwordLogin: 'no' },
  },
  'a ForceCommand may start a shell': {
    files: sshd('ForceCommand /usr/sbin/login_duo'),
    ada: unknownAt('keyLogin', `${SSHD}:2`),
  },
  'a key command on the command line is another source': {
    files: { [KEYS]: '' },
    sshdArguments: [
      '-o',
      'AuthorizedKeysCommand /bin/echo %u',
      '-o',
      'AuthorizedKeysCommandUser root',
    ],
    ada: unknownAt('keyLogin', 'sshd -o'),
    causes: ['keys-command sshd -o: AuthorizedKeysCommand is set'],
  },
  'a cert-authority key is another source': {
    files: { [KEYS]: '# CA\ncert-authority {{ed}}\n' },
    ada: unknownAt('keyLogin', `${KEYS}:2`),
    causes: [`certificates ${KEYS}:2: cert-authority is set`],
  },
  'keys in wildcard files and with Latin-1 comments are listed': {
    files: {
      ...sshd('AuthorizedKeysFile .ssh/keys.d/*'),
      '/home/ada/.ssh/keys.d/a': '{{ed}} Ren\xe9\n{{rsa}} b\n',
    },
    ada: { keys: [{ comment: 'Ren\ufffd' }, { comment: 'b' }] },
  },
  'StrictModes refuses a shared directory': {
    files: { '/home/ada/.ssh': { uid: 1_001, gid: 50, mode: 0o775 } },
    ada: { keyLogin: 'no' },
  },
  "Debian's sshd accepts a private group": {
    files: { '/home/ada/.ssh': { uid: 1_001, gid: 1_001, mode: 0o775 } },
    ada: WORKS,
  },
  'revoked, short and DSA keys are unusable': {
    files: {
      ...sshd('RevokedKeys /etc/revoked\nRequiredRSASize 2048'),
      '/etc/revoked': '{{ed}}\n',
      [KEYS]: '{{ed}}\n{{shortRsa}}\n{{dsa}}\n{{rsa}}\n',
    },
    ada: { keys: [false, false, false, true].map((isUsable) => ({ isUsable })) },
  },
  'an RSA key needs both SHA-2 signatures': {
    files: { ...sshd('PubkeyAcceptedAlgorithms -rsa-sha2-512'), [KEYS]: '{{rsa}}\n' },
    ada: unknownAt('keyLogin', `${KEYS}:1`),
  },
  'a Match block cannot enable RSA keys': {
    files: {
      ...sshd('PubkeyAcceptedAlgorithms -rsa*\nMatch User ada\nPubkeyAcceptedAlgorithms rsa*'),
      [KEYS]: '{{rsa}}\n',
    },
    ada: unknownAt('keyLogin', `${SSHD}:4`),
  },
  'a later pattern may require a password': {
    files: sudoers('ada ALL=NOPASSWD: ALL\nada ALL=/usr/bin/'),
    ada: unknownAt('admin', '/etc/sudoers:2'),
  },
  'a right to a root shell is not a limited right': {
    files: sudoers('ada ALL=NOPASSWD: /bin/bash'),
    ada: unknownAt('admin', '/etc/sudoers:1'),
  },
  'a limit that prevents a shell is unknown': {
    files: { '/etc/security/limits.d/ada.conf': 'ada hard nproc 0\n' },
    ada: unknownAt('keyLogin', '/etc/security/limits.d/ada.conf:1'),
  },
  'a missing shell denies logins': {
    files: { '/etc/passwd': `${PASSWD}ada:x:1001:1001::/home/ada:/bin/missing\n` },
    ada: { keyLogin: 'no', passwordLogin: 'no' },
  },
  'an inactive password denies keys too': {
    files: { '/etc/shadow': shadow(`${PASSWORD_HASH}:100:0:90:7:30::`) },
    ada: { keyLogin: 'no', password: 'set' },
  },
  'PermitEmptyPasswords makes an expired password block keys': {
    files: {
      [SSHD]: 'PermitEmptyPasswords yes\n',
      '/etc/shadow': shadow(`${PASSWORD_HASH}:100:0:90:7:::`),
    },
    ada: unknownAt('keyLogin', '/etc/shadow:4'),
  },
  'a locked password leaves keys working': {
    files: { '/etc/shadow': shadow(`!${PASSWORD_HASH}:20000::::::`) },
    ada: { password: 'locked', keyLogin: 'yes', passwordLogin: 'no', admin: 'unknown' },
  },
  'an expired account logs in if PAM does not check it': {
    files: {
      '/etc/shadow': shadow('!:20000:::::1:'),
      '/etc/pam.d/sshd': { text: 'account sufficient pam_permit.so\n', isPrefix: true },
    },
    ada: { isExpired: true, keyLogin: 'yes' },
  },
  '/etc/nologin is unknown': {
    files: { '/etc/nologin': 'Closed\n' },
    ada: unknownAt('keyLogin', '/etc/nologin'),
  },
  'pam_access rules are unknown': {
    files: {
      '/etc/pam.d/sshd': { text: 'account required pam_access.so\n', isPrefix: true },
      '/etc/security/access.conf': '# Rules\n-:ada:ALL\n',
    },
    ada: unknownAt('keyLogin', '/etc/security/access.conf:2'),
  },
  'sudoers ignores case': { files: sudoers('%Ops ALL=(ALL) NOPASSWD: ALL'), ada: WORKS },
  'a local netgroup grants sudo': {
    files: {
      ...sudoers('+crew ALL=ALL'),
      '/etc/netgroup': 'crew (,ada,)\n',
      '/etc/nsswitch.conf': 'netgroup: files\n',
    },
    ada: WORKS,
  },
  'a NIS netgroup is unknown': {
    files: {
      ...sudoers('bob ALL=/bin/ls, \\\n /bin/id\n+crew ALL=ALL'),
      '/etc/nsswitch.conf': 'netgroup: nis\n',
    },
    ada: unknownAt('admin', '/etc/sudoers:3'),
    causes: ['sudo-directory /etc/sudoers:3: the netgroup may have members that are not known'],
  },
  "another user's password is unknown": {
    files: sudoers('Defaults targetpw\nALL ALL=(ALL) NOPASSWD: ALL'),
    ada: unknownAt('admin', '/etc/sudoers:1'),
  },
  'command arguments stay on the host': {
    files: sudoers('ada ALL=(bob) NOPASSWD: /usr/bin/mysql -psecret, (root) PASSWD: !ALL'),
    ada: {
      admin: 'no',
      sudo: [
        { command: '/usr/bin/mysql …', runAs: 'bob', needsPassword: false },
        { command: '!ALL', runAs: 'root', needsPassword: true },
      ],
    },
  },
  'sudo neither logs nor mails an unresolvable host name or a syntax error': {
    files: {
      ...sudoers(
        'Defaults fqdn, logfile=/var/log/sudo.log, mailerpath=/etc/mailer\nnot valid\nada ALL=ALL',
      ),
      '/etc/mailer': { text: '#!/bin/sh\n: >/var/mail/root\n', mode: 0o755 },
      '/etc/hosts': '',
    },
    ada: WORKS,
  },
  '5,000 accounts': {
    files: {
      '/etc/passwd': `${BASE['/etc/passwd']}${manyUsers.join('')}`,
      ...sshd('Match Group ops\nX11Forwarding no'),
    },
    ada: WORKS,
    causes: ['too-many /etc/passwd:1002: the account is not fully listed'],
  },
};

function hostOf({ files, sshdArguments = [] }: Case): LoginHost {
  return {
    sshdArguments,
    files: Object.entries({ ...BASE, ...files }).map(([path, file]) => ({
      path,
      ...(typeof file === 'string' ? { text: file } : file),
    })),
    trials: { ada: ['ed', 'rsa', 'shortRsa', 'dsa'], bob: ['ed'] },
  };
}

describe.runIf(canCompareWith(...LOGIN_PROGRAMS))('with the real sshd, PAM and sudo', () => {
  let results: ReadonlyMap<string, LoginResult | undefined>;

  beforeAll(async () => {
    const all = await runLogins(Object.values(CASES).map(hostOf));
    results = new Map(Object.keys(CASES).map((name, at) => [name, all[at]]));
  });

  test.each(Object.entries(CASES))('%s', (name, { ada, causes = [] }) => {
    const { inventory, wrong, written, laterPrograms } = results.get(name) ?? {};
    expect(inventory?.accounts.find((account) => account.name === 'ada')).toMatchObject(ada);
    expect(inventory?.causes.map(({ gap, text }) => `${gap} ${text}`)).toEqual(causes);
    expect({ wrong, written, laterPrograms }).toEqual({
      wrong: [],
      written: [],
      laterPrograms: [],
    });
    expect(JSON.stringify(inventory)).not.toMatch(/secret|rounds=/);
  });

  test.each(Object.keys(STOCK))('stock %s has no unknown', (name) => {
    expect(JSON.stringify(results.get(name)?.inventory)).not.toContain('unknown');
  });
});
