import { hostname } from 'node:os';
import { expect, test } from 'vitest';
import { accountInventory } from '@/packs/linux/access/account-inventory';
import {
  canCompareWith,
  runInside,
  testMachine,
} from '@/tests/agent/compliance/formats/differential';
import { hostWith } from '@/tests/support/recorded-host';

const withTools = test.runIf(canCompareWith('/usr/sbin/sshd', '/usr/bin/sudo', '/usr/bin/passwd'));
const USERS = ['ada', 'bob', 'cy', 'dee'];
const ACCOUNTS = {
  '/etc/passwd': `root:x:0:0::/root:/bin/sh\nsshd:x:99:99::/:/bin/false\n${USERS.map((name, at) => `${name}:x:${1_001 + at}:100::/home/${name}:/bin/sh\n`).join('')}`,
  '/etc/group': 'root:x:0:\nusers:x:100:\nops:x:50:ada,bob\n',
  '/etc/shadow':
    'root:*:1::::::\nada:$y$a:1::::::\nbob:!$y$b:1::::::\ncy::1::::::\ndee:*:1::::::\n',
};

/** The same files for the real programs, in a private /etc, and for the inventory. */
function hostOf(added: Record<string, string>) {
  const files = { ...ACCOUNTS, ...added };
  const machine = testMachine();
  for (const [path, text] of Object.entries(files)) machine.put(path, text, 0o440);
  return {
    run: (script: string) => runInside(machine, script),
    async accounts(more: Record<string, string> = {}) {
      const { accounts } = await accountInventory(
        hostWith({ ...files, ...more }, { hostname: hostname() }),
      );
      return accounts.filter(({ name }) => USERS.includes(name));
    },
  };
}

withTools('the password status is that of passwd -S', async () => {
  const host = hostOf({});
  const letters = { set: 'P', locked: 'L', empty: 'NP', unknown: '?' };
  expect((await host.accounts()).map(({ password }) => letters[password])).toEqual(
    USERS.map((name) => host.run(`passwd -S ${name}`).split(' ')[1]),
  );
});

withTools('keys have the fingerprints and comments of ssh-keygen -l', async () => {
  const host = hostOf({});
  const [ed, rsa, ec] = ['ed25519', 'rsa', 'ecdsa'].map((type) =>
    host.run(`ssh-keygen -q -t ${type} -N "" -C "${type} key" -f ${type}; cat ${type}.pub`).trim(),
  );
  const text = `# ${ed}\n\n  ${ed}\ncommand="echo \\"a b\\"",no-pty ${rsa}\nnot a key\nfrom="10.*"\t${ec}\n`;
  const listed = hostOf({ '/keys': text }).run('ssh-keygen -lf keys').trim().split('\n');
  const [ada] = await host.accounts({ '/home/ada/.ssh/authorized_keys': text });
  expect(listed).toHaveLength(3);
  expect(ada?.keys.map(({ fingerprint, comment }) => `${fingerprint} ${comment}`)).toEqual(
    listed.map((line) => line.replace(/^\d+ | \(\w+\)$/g, '')),
  );
});

withTools.each([
  '',
  'AuthorizedKeysFile /keys/%u .ssh/other',
  'AuthorizedKeysFile /keys/all\nMatch Group ops\nAuthorizedKeysFile /keys/%u',
  'Match User *,!bob\nAuthorizedKeysFile %h/.ssh/other\nPasswordAuthentication no',
  'PubkeyAuthentication no\nMatch User ada\nPubkeyAuthentication yes',
])('key files and methods are those of sshd -T for %j', async (config) => {
  const host = hostOf({
    '/etc/ssh/sshd_config': `UsePAM yes\nKbdInteractiveAuthentication no\n${config}\n`,
  });
  const key = host
    .run('mkdir -p -m 755 run/sshd; ssh-keygen -q -t ed25519 -N "" -C "" -f key; cat key.pub')
    .trim();
  const paths = ['ada', 'bob'].flatMap((name) => [
    ...['authorized_keys', 'authorized_keys2', 'other'].map((file) => `/home/${name}/.ssh/${file}`),
    ...[`/keys/${name}`, '/keys/all'],
  ]);
  const accounts = await host.accounts(
    Object.fromEntries(paths.map((path) => [path, `${key} ${path}`])),
  );
  for (const { name, keys, keyLogin, passwordLogin } of accounts.slice(0, 2)) {
    const printed = host.run(`mount -n --bind run /run; sshd -T -h "$PWD/key" -C user=${name}`);
    const value = (keyword: string) => new RegExp(`^${keyword} (.*)`, 'm').exec(printed)?.[1] ?? '';
    expect(keys.map(({ comment }) => comment)).toEqual(
      value('authorizedkeysfile')
        .split(' ')
        .map((path) => path.replace('%u', name).replace(/^(?:%h\/)?\./, `/home/${name}/.`)),
    );
    expect(keyLogin).toBe(value('pubkeyauthentication'));
    expect(passwordLogin).toBe(name === 'ada' ? value('passwordauthentication') : 'no');
  }
});

withTools.each([
  '%ops ALL=(ALL:ALL) ALL',
  '%users,!bob ALL=ALL\ncy ALL=(root) !ALL',
  'ALL,!%ops ALL=(ALL) NOPASSWD: ALL',
  'User_Alias A = #1003, dee\nA ALL=(ALL,!root) ALL\nada elsewhere=ALL\nbob ALL=/usr/bin/id',
  'Cmnd_Alias EVERY = ALL\ndee ALL=(bob) /usr/bin/id, (root) EVERY',
])('sudo rights are those of sudo -l -U for %j', async (sudoers) => {
  const host = hostOf({
    '/etc/sudoers': `Defaults !fqdn\nroot ALL=(ALL) ALL\n${sudoers}\n`,
    '/etc/pam.d/sudo': 'account required pam_permit.so\nsession required pam_permit.so\n',
  });
  const accounts = await host.accounts();
  expect(accounts.map(({ admin }) => admin !== 'no')).toEqual(
    USERS.map((name) => host.run(`sudo -l -U ${name} /usr/bin/env || true`).includes('/env')),
  );
  expect(accounts.map(({ sudo }) => sudo.length > 0)).toEqual(
    USERS.map((name) => host.run(`sudo -l -U ${name}`).includes('may run the following')),
  );
});
