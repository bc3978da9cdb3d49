// @module-tag linux
import { expect, test, vi } from 'vitest';
import { NO_AGENT } from '@/agent/collectors/agent-view';
import type { Host } from '@/agent/collectors/host';
import { ACCOUNT_LIMITS, accountSummary, hostAccount } from '@/common/fleet/host-account';
import {
  DOCUMENT_LENGTH_MAX,
  documentForProtocol,
  isKnownToProtocol,
} from '@/common/protocol/node-document';
import { accountInventory } from '@/packs/linux/access/account-inventory';
import privileges from '@/packs/linux/collectors/privileges';
import { collectFrom, hostWith } from '@/tests/support/recorded-host';
import { PASSWORD_HASH } from './login-host';
import { RHEL, UBUNTU } from './stock-files';

const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl';
const KEYS = '/home/ada/.ssh/authorized_keys';
const SSHD = '/etc/ssh/sshd_config';
const BASE = {
  ...UBUNTU,
  '/etc/passwd':
    'root:x:0:0::/root:/bin/sh\nada:x:1001:100::/home/ada:/bin/sh\nlp:x:7:7::/:/usr/sbin/nologin\n',
  '/etc/group': 'sudo:x:27:ada\nwheel:x:10:ada\nusers:x:100:\n',
  '/etc/shadow': `root:*:1::::::\nada:${PASSWORD_HASH}:1::::::\nlp:*:1::::::\n`,
  ...{ '/bin/sh': 'ELF', '/usr/sbin/sshd': 'ELF', '/usr/bin/sudo': 'ELF' },
  [KEYS]: `${KEY} ada@laptop\n`,
};
const SSHD_OUTPUT = `port 22
usepam yes
permitrootlogin without-password
pubkeyauthentication yes
passwordauthentication yes
kbdinteractiveauthentication no
gssapiauthentication yes
strictmodes yes
forcecommand none
authorizedkeysfile .ssh/authorized_keys
pubkeyacceptedalgorithms ssh-ed25519,rsa-sha2-512
`;
/** As sudo-rs prints it: after a warning, without Defaults, and without the file of an entry. */
const SUDO_OUTPUT = `/etc/sudoers:9:1: expected user name
User ada may run the following commands on plain:

Sudoers entry:
    RunAsUsers: ALL
    RunAsGroups: ALL
    Commands:
\tALL

Sudoers entry:
    RunAsUsers: root
    Options: !authenticate
    Commands:
\t/usr/bin/mysql -psecretword
`;

type Files = Parameters<typeof hostWith>[0];

/** A host whose sshd and sudo give fixed answers. real-logins.slow.test.ts runs the real ones. */
function answeringHost(files: Files = {}, facts: Parameters<typeof hostWith>[1] = {}): Host {
  const host = hostWith({ ...BASE, ...files }, facts);
  const listing = (name: string): string =>
    `${name === 'ada' ? SUDO_OUTPUT : `User ${name} is not allowed to run sudo on plain.\n`}\n@@ exit 0\n`;
  return {
    ...host,
    permissions: (path) =>
      host.exists(path)
        ? { uid: 0, gid: 0, mode: path.endsWith('sudo') ? 0o104755 : 0o100755 }
        : undefined,
    async run(words) {
      const names = words.slice(words.indexOf('--') + 1);
      const stdout = words[0] === 'unshare' ? names.map(listing).join('') : SSHD_OUTPUT;
      return { is: 'ended', code: 0, stdout, stderr: '' };
    },
  };
}

const { signal } = new AbortController();
const read = (files: Files = {}) => accountInventory(answeringHost(files), signal);
const adaWith = async (files: Files) =>
  (await read(files)).accounts.find(({ name }) => name === 'ada');
const usersOf = (count: number, nameOf: (at: number) => string): string =>
  Array.from({ length: count }, (_, at) => `${nameOf(at)}:x:${at + 2_000}:1::/:/bin/sh\n`).join('');

test('accounts go only to the reporter, without hashes or command arguments', async () => {
  using reported = vi.spyOn(NO_AGENT, 'reportAccounts');
  const outcome = await collectFrom(privileges, answeringHost());
  const [inventory] = reported.mock.lastCall ?? [];
  expect(inventory?.accounts.map(({ name }) => name)).toEqual(['root', 'ada']);
  expect(inventory?.accounts[1]).toMatchObject({
    ...{ password: 'set', keyLogin: 'yes', passwordLogin: 'yes', admin: 'yes' },
    keys: [{ comment: 'ada@laptop', isRestricted: false, isUsable: true }],
    sudo: [{ command: 'ALL' }, { command: '/usr/bin/mysql …', needsPassword: false }],
  });
  expect(JSON.stringify(inventory)).not.toMatch(/secret|rounds=/);
  expect(JSON.stringify(outcome)).not.toContain('ada');
});

test.each(Object.entries({ UBUNTU, RHEL }))(
  '%s with an unconfigured SSSD has no unknown',
  async (_, files) => {
    const inventory = await read(files);
    expect(inventory.accounts.map(({ causes }) => causes)).toEqual([undefined, undefined]);
    expect(inventory.gaps).toEqual([]);
    expect(JSON.stringify(inventory)).not.toContain('unknown');
  },
);

test.each([
  ['keyLogin', `${KEYS}:1`, { [KEYS]: `future-option ${KEY}\n` }],
  ['keyLogin', `${KEYS}:1`, { [KEYS]: `command="backup" ${KEY}\n${KEY}\n` }],
  ['keyLogin', `${KEYS}:1`, { [KEYS]: `${KEY.slice(0, -4)}\n` }],
  [
    'keyLogin',
    '/etc/pam.d/common-account:1',
    { '/etc/pam.d/common-account': 'account required pam_duo.so\n' },
  ],
  ['keyLogin', '/etc/pam.d/sshd:1', { '/etc/pam.d/sshd': '@include missing\n' }],
  ['keyLogin', '/etc/passwd:1', { '/etc/passwd': 'ada:x:1001:100::/home/ada:/usr/bin/sudo\n' }],
  ['keyLogin', 'sshd is not installed', { '/usr/sbin/sshd': null }],
  ['passwordLogin', '/etc/passwd:2', { '/etc/shadow': '' }],
  [
    'passwordLogin',
    '/etc/pam.d/common-auth:1',
    { '/etc/shadow': 'ada:!:1::::::\n', '/etc/pam.d/common-auth': 'auth sufficient pam_ldap.so\n' },
  ],
  ['admin', '/etc/sudoers:1', { '/etc/sudoers': 'Defaults future_setting\n' }],
  [
    'admin',
    '/etc/passwd:2',
    { '/etc/passwd': 'bob:x:1001:100::/:/bin/sh\nada:x:1001:100::/:/bin/sh\n' },
  ],
] as const)('%s is unknown because of %s', async (field, source, files) => {
  expect(await adaWith(files)).toMatchObject({
    [field]: 'unknown',
    causes: { [field]: expect.stringContaining(source) },
  });
});

test.each([
  [
    'directory',
    '/etc/nsswitch.conf:1',
    { '/etc/nsswitch.conf': 'passwd: files [NOTFOUND=continue] ldap\n' },
  ],
  ['directory', '/etc/nsswitch.conf:1', { '/etc/sssd/sssd.conf': '[sssd]\n' }],
  ['directory', '/etc/nsswitch.conf:1', { '/etc/userdb/eve.user': '{}' }],
  ['directory', '/etc/ssh/sshd_config.d/50-redhat.conf:4', { ...RHEL, '/etc/krb5.keytab': 'key' }],
  [
    'sudo-directory',
    '/etc/nsswitch.conf:2',
    { '/etc/nsswitch.conf': 'passwd: files # ldap\nsudoers: ldap\n' },
  ],
  [
    'sudo-directory',
    '/etc/security/group.conf:1',
    { '/etc/security/group.conf': '*;*;*;Al0000-2400;sudo\n' },
  ],
  ['sudo-directory', '/etc/sudoers:1', { '/etc/sudoers': 'bob 10.0.0.0/8=ALL\n' }],
  ['sudo-directory', '/usr/bin/sudo-rs', { '/usr/bin/sudo-rs': 'ELF', '/etc/sudoers-rs': '' }],
  ['sudo-directory', '/etc/sudo.conf:1', { '/etc/sudo.conf': 'Plugin other other.so\n' }],
  ['unreadable', `${SSHD}:2`, { [SSHD]: 'UsePAM yes\nFutureKeyword yes\n' }],
  ['unreadable', `${KEYS}:2`, { [KEYS]: `${KEY}\nfuture-type AAAA\n` }],
  ['unreadable', KEYS, { [KEYS]: { denied: true } }],
] as const)('the node has the gap %s because of %s', async (gap, source, files) => {
  expect(await read(files)).toMatchObject({
    gaps: [gap],
    causes: [{ gap, text: expect.stringContaining(`${source}: `) }],
  });
});

test('without answers from sshd and sudo, keys are listed and nothing is certain', async () => {
  const run: Host['run'] = async () => ({ is: 'failed', reason: 'timed out after 5s' });
  const { accounts, gaps } = await accountInventory({ ...answeringHost(), run }, signal);
  expect(gaps).toEqual(['unreadable', 'sudo-directory']);
  expect(accounts[1]).toMatchObject({
    ...{ keyLogin: 'unknown', passwordLogin: 'unknown', admin: 'unknown' },
    keys: [{ isUsable: false }],
    causes: { admin: 'sudo -l: timed out after 5s' },
  });
  expect(accounts[0]).toMatchObject({ name: 'root', keys: [], keyLogin: 'unknown' });
});

test.each([
  ['yes', 'root ALL=(ALL:ALL) ALL\nada ALL=(ALL:ALL) ALL\n'],
  ['unknown', 'root ALL=(ALL:ALL) ALL\nada ALL=(:ops) ALL\n'],
  ['unknown', 'ada ALL=(ALL:ALL) ALL\n'],
])('the listing of sudo-rs gives %s for %j', async (admin, sudoers) => {
  const host = answeringHost(
    { '/etc/sudoers': sudoers, '/usr/lib/cargo/bin/sudo': 'ELF' },
    { links: { '/usr/bin/sudo': '/usr/lib/cargo/bin/sudo' } },
  );
  expect((await accountInventory(host, signal)).accounts[1]).toMatchObject({ admin });
});

test('a configuration that the listener has not loaded is unknown', async () => {
  const listener = {
    '/run/sshd.pid': '7\n',
    '/proc/7/cmdline': 'sshd: /usr/sbin/sshd -D [listener] 0 of 10-100 startups',
    '/proc/7/status': 'Uid:\t0\t0\t0\t0\n',
  };
  const causesAt = async (changedMs: number, path = SSHD) => {
    const modified = { '/run/sshd.pid': 2, [path]: changedMs };
    return (await accountInventory(answeringHost(listener, { modified }), signal)).causes;
  };
  expect(await causesAt(1)).toEqual([]);
  expect(await causesAt(3, `${SSHD}.d`)).toHaveLength(1);
  expect(await causesAt(3)).toEqual([
    { gap: 'unreadable', text: expect.stringContaining('reload sshd') },
  ]);
});

test('sudo is asked once for accounts that no rule distinguishes, and in batches about the others', async () => {
  const named = Array.from({ length: 150 }, (_, at) => `u${at} ALL=ALL\n`).join('');
  const host = answeringHost({
    '/etc/passwd': usersOf(900, (at) => `u${at}`),
    '/etc/sudoers': named,
  });
  const run = vi.spyOn(host, 'run');
  const scans = [];
  for (let count = 0; count < 3; count++) scans.push((await accountInventory(host, signal)).gaps);
  expect(scans).toEqual([['sudo-directory'], [], []]);
  expect(
    run.mock.calls.map(([words]) =>
      words[0] === 'unshare' ? words.length - words.indexOf('--') - 1 : 'sshd',
    ),
  ).toEqual(['sshd', 100, 51]);
});

test('an unreadable sudoers file makes the host unknown', async () => {
  const host = answeringHost({ '/etc/sudoers': { denied: true } });
  // A recorded host would take `/etc/sudoers/.` for a directory.
  const exists = (path: string): boolean => !path.endsWith('/.') && host.exists(path);
  expect(await accountInventory({ ...host, exists }, signal)).toEqual({
    accounts: [],
    gaps: ['unreadable'],
    causes: [{ gap: 'unreadable', text: 'Cannot read /etc/sudoers: permission denied' }],
  });
});

test('a home on a network file system is not touched, even through a link', async () => {
  const mountinfo = '36 35 0:9 / /net rw - nfs4 nas:/home rw\n';
  const host = answeringHost(
    { '/proc/self/mountinfo': mountinfo },
    { links: { '/home/ada': '../net/ada' } },
  );
  const calls = (['exists', 'readLink', 'tryText', 'list', 'permissions'] as const).map((name) =>
    vi.spyOn(host, name),
  );
  expect((await accountInventory(host, signal)).gaps).toEqual(['network-home']);
  expect(calls.flatMap(({ mock }) => mock.calls).join()).not.toMatch(/\/net\b|ada\/\.ssh/);
});

test('lists above their limits are marked, and still fit their documents', async () => {
  const keys = Array.from(
    { length: 300 },
    (_, at) => `${KEY.slice(0, -3)}${at + 100} ${'c'.repeat(200)}\n`,
  );
  const { accounts, gaps } = await read({
    '/etc/passwd': `${BASE['/etc/passwd']}${usersOf(1_100, (at) => `u${at}`.padEnd(60, 'x'))}`,
    [KEYS]: keys.join(''),
  });
  expect([accounts.length, gaps]).toEqual([ACCOUNT_LIMITS.accounts, ['too-many']]);
  expect(hostAccount.parse(accounts[1]).gaps).toEqual(['too-many']);
  for (const document of [accounts[1], accounts.map(({ name }) => name)])
    expect(JSON.stringify(document).length).toBeLessThan(DOCUMENT_LENGTH_MAX);
});

test('an older server is not sent accounts', () => {
  for (const kind of ['account', 'account-summary'] as const) {
    const known = [13, 14].map((version) =>
      isKnownToProtocol(version, { kind, key: '', json: '{}' }),
    );
    expect(known).toEqual([false, true]);
  }
});

test('a server with protocol 14 gets the gaps, without the fields that it would reject', async () => {
  const { accounts, gaps, causes } = await read({ [KEYS]: `cert-authority ${KEY}\n` });
  const documents = [
    { kind: 'account', key: 'ada', json: JSON.stringify(accounts[1]) },
    {
      kind: 'account-summary',
      key: '',
      json: JSON.stringify(accountSummary.parse({ count: 2, gaps, causes })),
    },
  ] as const;
  for (const document of documents) {
    expect(documentForProtocol(15, document).json).toContain('causes');
    expect(documentForProtocol(14, document).json).toContain('"gaps":["certificates"]');
    expect(documentForProtocol(14, document).json).not.toMatch(/causes|isUsable/);
  }
});
