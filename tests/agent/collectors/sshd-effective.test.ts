// @module-tag linux
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import {
  askSshd,
  expandKeyFiles,
  findSshdServers,
  keyFilePatternsOf,
  type SshdHost,
} from '@/agent/collectors/service/sshd-effective';

const ROOT_MOUNT = '20 1 8:1 / / rw - ext4 /dev/sda1 rw\n';

function hostOf(given: Record<string, string>): SshdHost {
  const files: Record<string, string> = {
    '/usr/sbin/sshd': '',
    '/proc/1/mountinfo': ROOT_MOUNT,
    ...given,
  };
  return {
    read: async (path) => ({ path, text: files[path] ?? '' }),
    names: async (directory) =>
      Object.keys(files).flatMap((path) =>
        path.startsWith(`${directory}/`) ? path.slice(directory.length + 1).split('/', 1) : [],
      ),
    exists: async (path) => path in files,
    link: async (path) => files[path],
    pids: async () => ['7'],
    async run([program = '', ...words]) {
      const { status, stdout, stderr } = spawnSync(program, words, { encoding: 'utf8' });
      return { is: 'ended', code: status ?? 1, stdout, stderr };
    },
  };
}

const listener = (words: string) => ({
  '/proc/7/cmdline': `sshd: /usr/sbin/sshd -D ${words} [listener] 0 of 10-100 startups\0\0`,
  '/proc/7/status': 'Uid:\t0\t0\t0\t0\nNSpid:\t7\n',
  '/proc/7/mountinfo': ROOT_MOUNT,
  '/proc/7/exe': '/usr/sbin/sshd (deleted)',
});

const optionsOn = async (files: Record<string, string>) =>
  (await findSshdServers(hostOf(files))).flatMap(({ options }) => options.flat());

test.each([
  [
    '-o AuthorizedKeysCommand /bin/keys %u -p 22',
    ['-o', 'AuthorizedKeysCommand /bin/keys %u', '-p', '22'],
  ],
  ['-oPort=5 -f/etc/other -4', ['-o', 'Port=5', '-f', '/etc/other', '-4']],
  ['-E /var/log/ssh -o MACs -hmac-md5', ['-o', 'MACs -hmac-md5']],
])('options are recovered from the title %s', async (words, options) => {
  expect(await optionsOn(listener(words))).toEqual(options);
});

test.each([
  ['of an ordinary user', { '/proc/7/status': 'Uid:\t1000\t1000\t1000\t1000\n' }],
  ['of a renamed setuid program', { '/proc/7/exe': '/usr/bin/sudo' }],
  ['in a PID namespace', { '/proc/7/status': 'Uid:\t0\t0\t0\t0\nNSpid:\t7\t1\n' }],
  ['with another root directory', { '/proc/7/mountinfo': '9 1 0:50 / / rw - overlay x rw\n' }],
])('a process %s is ignored', async (_, files) => {
  expect(await optionsOn({ ...listener('-f /tmp/own'), ...files })).toEqual([]);
});

test('a program outside the system directories is never run', async () => {
  const host = hostOf({ ...listener('-p 5'), '/proc/7/exe': '/tmp/sshd', '/tmp/sshd': '' });
  expect(await findSshdServers(host)).toMatchObject([{ program: '/usr/sbin/sshd' }]);
});

test('without a listener, the unit, its drop-ins and its environment file decide', async () => {
  expect(
    await optionsOn({
      '/usr/lib/systemd/system/ssh.service':
        'EnvironmentFile=-/etc/default/ssh\nExecStart=/usr/sbin/sshd -p 1\n',
      '/etc/systemd/system/ssh.service.d/a.conf':
        'ExecStart=\nExecStart=/usr/sbin/sshd -D -o "AuthorizedKeysFile /k/%%u" \\\n $SSHD_OPTS\n',
      '/etc/default/ssh': `#SSHD_OPTS=-p 2\nSSHD_OPTS="-o 'UsePAM no'"\n`,
    }),
  ).toEqual(['-o', 'AuthorizedKeysFile /k/%u', '-o', 'UsePAM no']);
});

test.each([
  ['k/*', ['k/1', 'k/a']],
  ['k/[[:digit:]]', ['k/1']],
  ['k/[^0-9]', ['k/a']],
  ['?/[a+]', ['k/a']],
])('the key file %s is expanded', async (pattern, found) => {
  const host = hostOf({ '/h/k/1': '', '/h/k/a': '', '/h/k/.hidden': '' });
  expect(await expandKeyFiles([pattern, 'none'], { name: 'a', uid: 1, home: '/h' }, host)).toEqual(
    [pattern, ...found].map((path) => `/h/${path}`),
  );
});

const canAsk = existsSync('/usr/sbin/sshd') && spawnSync('unshare', ['-m', 'true']).status === 0;
test.runIf(canAsk)('sshd answers for a user, or rejects its file', { tags: ['root'] }, async () => {
  const directory = mkdtempSync(`${tmpdir()}/sshd-`);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  spawnSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', `${directory}/key`]);
  const path = `${directory}/config`;
  const ask = async (text: string) => {
    writeFileSync(path, text);
    const words = `-f ${path} -h ${directory}/key -o MaxAuthTries 2`;
    const host = hostOf({ ...listener(words), [path]: text });
    const [server] = await findSshdServers(host);
    return { server, answer: await askSshd(server, host, { user: 'root' }) };
  };
  const { server, answer } = await ask(
    'MaxAuthTries 9\nMatch User root\nAuthorizedKeysFile "a b" c\n',
  );
  expect(answer.settings.get('maxauthtries')).toEqual(['2']);
  expect(keyFilePatternsOf(answer.settings, server.config.settings)).toEqual(['a b', 'c']);
  expect((await ask('Nonsense yes\n')).answer.is).toBe('rejected');
});
