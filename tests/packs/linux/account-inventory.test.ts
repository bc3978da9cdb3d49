// @module-tag linux
import { expect, test, vi } from 'vitest';
import { NO_AGENT } from '@/agent/collectors/agent-view';
import { ACCOUNT_LIMITS, hostAccount } from '@/common/fleet/host-account';
import { DOCUMENT_LENGTH_MAX, isKnownToProtocol } from '@/common/protocol/node-document';
import { accountInventory } from '@/packs/linux/access/account-inventory';
import privileges from '@/packs/linux/collectors/privileges';
import { collectFrom, hostWith } from '../../support/recorded-host';

const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl';
const KEYS = '/home/ada/.ssh/authorized_keys';
const SSHD = '/etc/ssh/sshd_config';
const BASE = {
  '/etc/passwd':
    'root:x:0:0::/root:/bin/sh\nada:x:1001:100::/home/ada:/bin/bash\nlp:x:7:7::/:/usr/sbin/nologin\n',
  '/etc/group': 'sudo:x:27:ada\nusers:x:100:\n',
  '/etc/shadow': 'root:*:1::::::\nada:$y$secrethash:1::::::\nlp:*:1::::::\n',
  '/etc/sudoers': '%sudo ALL=(ALL:ALL) ALL\nada ALL=NOPASSWD: /usr/bin/mysql -psecretword\n',
  [SSHD]: 'UsePAM yes\nKbdInteractiveAuthentication no\n',
  [KEYS]: `${KEY} ada@laptop\n`,
};

type Files = Parameters<typeof hostWith>[0];
const read = (files: Files = {}) => accountInventory(hostWith({ ...BASE, ...files }));
const adaWith = async (files: Files) =>
  (await read(files)).accounts.find(({ name }) => name === 'ada');

test('accounts go only to the reporter, without hashes or command arguments', async () => {
  using reported = vi.spyOn(NO_AGENT, 'reportAccounts');
  const outcome = await collectFrom(privileges, hostWith(BASE));
  const [inventory] = reported.mock.lastCall ?? [];
  expect(inventory?.accounts.map(({ name }) => name)).toEqual(['root', 'ada']);
  expect(inventory?.accounts[1]).toMatchObject({
    ...{ password: 'set', keyLogin: 'yes', passwordLogin: 'yes', admin: 'yes' },
    keys: [{ comment: 'ada@laptop', isRestricted: false }],
    sudo: [{ command: 'ALL' }, { command: '/usr/bin/mysql …', needsPassword: false }],
  });
  expect(JSON.stringify(inventory)).not.toContain('secret');
  expect(JSON.stringify(outcome)).not.toContain('ada');
});

test.each([
  [
    { '/etc/shadow': 'ada:!$y$x:1::::::\n' },
    { keyLogin: 'yes', passwordLogin: 'no', admin: 'unknown' },
  ],
  [{ '/etc/shadow': 'ada:!:1::::::\n', [SSHD]: 'UsePAM no\n' }, { keyLogin: 'no' }],
  [
    { '/etc/shadow': 'ada:$y$x:1:::::1:\n' },
    { isExpired: true, keyLogin: 'no', passwordLogin: 'no' },
  ],
  [{ [KEYS]: `command="backup" ${KEY}\n` }, { keyLogin: 'unknown' }],
  [{ [SSHD]: 'AllowGroups staff\n' }, { keyLogin: 'no', passwordLogin: 'no' }],
  [{ [SSHD]: 'AllowUsers bob ada@10.*\n' }, { keyLogin: 'unknown' }],
  [{ [SSHD]: 'DenyUsers a*\n' }, { keyLogin: 'no' }],
  [{ [SSHD]: 'Match Address 10.0.0.1\nPubkeyAuthentication no\n' }, { keyLogin: 'unknown' }],
  [{ [SSHD]: null }, { keyLogin: 'unknown' }],
  [{ '/etc/sudoers': 'ada web-*=ALL\n' }, { admin: 'unknown' }],
  [{ '/etc/sudoers': 'Defaults targetpw\nALL ALL=(ALL) ALL\n' }, { admin: 'unknown' }],
])('%j gives %j', async (files, expected) => {
  expect(await adaWith(files)).toMatchObject(expected);
});

test.each([
  ['directory', { '/etc/nsswitch.conf': 'passwd: files [NOTFOUND=continue] ldap\n' }],
  ['sudo-directory', { '/etc/nsswitch.conf': 'passwd: files systemd # sss\nsudoers: sss\n' }],
  ['keys-command', { [SSHD]: 'AuthorizedKeysCommand /usr/bin/keys %u\n' }],
  ['certificates', { [SSHD]: 'TrustedUserCAKeys /etc/ssh/ca\n' }],
  ['unreadable', { [KEYS]: { denied: true } }],
] as const)('%s is reported as unknown', async (gap, files) => {
  expect((await read(files)).gaps).toEqual([gap]);
});

test('without a shadow entry, the password and what depends on it are unknown', async () => {
  const ada = await adaWith({ '/etc/shadow': '' });
  expect(ada).toMatchObject({ password: 'unknown', passwordLogin: 'unknown', admin: 'unknown' });
});

test('an unreadable sudoers file makes the host unknown', async () => {
  const host = hostWith({ ...BASE, '/etc/sudoers': { denied: true } });
  // A recorded host would take `/etc/sudoers/.` for a directory.
  const exists = (path: string): boolean => !path.endsWith('/.') && host.exists(path);
  expect(await accountInventory({ ...host, exists })).toEqual({
    accounts: [],
    gaps: ['unreadable'],
  });
});

test('a home on a network file system is not touched, even through a link', async () => {
  const mountinfo = '36 35 0:9 / /net rw - nfs4 nas:/home rw\n';
  const host = hostWith(
    { ...BASE, '/proc/self/mountinfo': mountinfo },
    { links: { '/home/ada': '../net/ada' } },
  );
  const calls = [vi.spyOn(host, 'exists'), vi.spyOn(host, 'readLink'), vi.spyOn(host, 'tryText')];
  expect((await accountInventory(host)).gaps).toEqual(['network-home']);
  expect(calls.flatMap(({ mock }) => mock.calls).join()).not.toMatch(/\/net|ada\/\.ssh/);
});

test('lists above their limits are marked, and still fit their documents', async () => {
  const users = Array.from(
    { length: 1_100 },
    (_, at) => `${`u${at}`.padEnd(60, 'x')}:x:${at + 2_000}:1::/:/bin/sh\n`,
  );
  const { accounts, gaps } = await read({
    '/etc/passwd': `${BASE['/etc/passwd']}${users.join('')}`,
    [KEYS]: `${KEY} ${'c'.repeat(200)}\n`.repeat(300),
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
