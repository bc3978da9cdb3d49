import { expect, test } from 'vitest';
import packageState from '@/packs/linux/collectors/package_state';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

const STATUS = '/var/lib/dpkg/status';
const stanza = (status: string, name = 'shop') =>
  `Package: ${name}\nStatus: ${status}\nArchitecture: all\n\n`;

function dpkg(status = 'install ok installed', files = {}, lock = '/srv/app.lock') {
  const locks = '1: POSIX  ADVISORY  WRITE 77 08:01:99 0 EOF\n';
  return hostWith(
    { [STATUS]: stanza(status), '/proc/locks': locks, ...files },
    { links: { '/proc/77/fd/3': lock } },
  );
}

const start = () => watchedHost('linux', [packageState]);
const FIX = 'run dpkg --configure -a';

test.each([
  [dpkg('install ok half-configured'), `package shop is half-configured; ${FIX}`],
  [dpkg('hold ok unpacked'), `package shop is unpacked but not configured; ${FIX}`],
  [dpkg('deinstall ok half-installed'), 'package shop is half-installed; reinstall or remove shop'],
  [
    dpkg('install reinstreq half-installed'),
    'package shop must be reinstalled; reinstall or remove shop',
  ],
  [dpkg('install ok triggers-pending'), `package shop has pending triggers; ${FIX}`],
  [dpkg('install ok triggers-awaited'), `package shop awaits triggers; ${FIX}`],
  [
    dpkg(undefined, { '/var/lib/dpkg/updates/0001': stanza('install ok half-configured') }),
    `dpkg was interrupted, package shop is half-configured; ${FIX}`,
  ],
  [
    dpkg(undefined, { '/var/lib/dpkg/triggers/Unincorp': 'ldconfig -\n' }),
    `the dpkg trigger ldconfig is pending; ${FIX}`,
  ],
  [
    dpkg(undefined, {
      [STATUS]: stanza('install ok unpacked', 'app') + stanza('install ok half-configured'),
    }),
    `package shop is half-configured, package app is unpacked but not configured; ${FIX}`,
  ],
])('an unfinished installation alerts until it is finished: %#', async (broken, text) => {
  const { see, restart } = start();
  await see(dpkg());
  expect(await see(broken)).toEqual([expect.stringContaining(text)]);
  restart();
  expect(await see(dpkg('install ok unpacked', {}, '/var/lib/dpkg/lock'))).toEqual([]);
  expect(await see(dpkg('deinstall ok config-files'))).toEqual([
    'packages ok: dpkg has no unfinished installations',
  ]);
});

test('a running installation is quiet until it has made no progress for an hour', async () => {
  const { see } = start();
  const running = dpkg('install ok half-configured', {}, '/var/lib/dpkg/lock-frontend');
  expect(await see(running, 120)).toEqual([]);
  expect(await see(running)).toEqual([expect.stringContaining('no progress for an hour')]);
});

function rpm(names: string[], files = {}) {
  const database = '/var/lib/rpm/rpmdb.sqlite';
  const lines = ['rpm', 'kernel-core', 'kernel-core', ...names].map(
    (name, at) => `${name} x86_64 ${at}-1\n`,
  );
  return {
    ...hostWith({ [database]: '', ...files }, { modified: { [database]: names.length } }),
    run: async () => ({ is: 'ended', code: 0, stdout: lines.join(''), stderr: '' }),
  };
}

test.each([
  [rpm(['bash', 'bash']), 'two versions of bash'],
  [rpm([], { '/var/lib/yum/transaction-all.2026-01-01.00:00.00': '' }), 'yum transaction'],
])('an interrupted rpm transaction alerts only after a clean state: %#', async (broken, text) => {
  const { see } = start();
  expect([...(await see(broken)), ...(await see(rpm(['bash'])))]).toEqual([]);
  expect(await see(broken)).toEqual([expect.stringContaining(text)]);
});
