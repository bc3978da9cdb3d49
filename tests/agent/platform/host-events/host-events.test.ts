import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { hostEvents } from '@/agent/platform/host-events/host-events';
import { readDnfLine, readPacmanLine } from '@/agent/platform/host-events/package-log';
import { SmallMachine } from '../../compliance/small-machine';

const AT = new Date('2026-12-23T10:00:00').getTime();

/** An entry as login(1) writes it on x86-64. */
function utmp(type: number, user: string, host: string, atMs: number): Buffer {
  const entry = Buffer.alloc(384);
  entry.writeInt16LE(type, 0);
  entry.write(user, 44);
  entry.write(host, 76);
  entry.writeUInt32LE(atMs / 1_000, 340);
  return entry;
}

test('lists package changes, logins and boots in a time range, newest first', async () => {
  const machine = new SmallMachine();
  onTestFinished(() => machine.remove());
  machine.put(
    '/var/log/dpkg.log',
    [
      '2026-12-22 10:00:00 install old:amd64 <none> 1',
      '2026-12-23 10:00:01 startup archives unpack',
      '2026-12-23 10:00:02 upgrade nginx:amd64 1.22.1-8 1.22.1-9',
      '2026-12-23 10:00:02 status half-configured nginx:amd64 1.22.1-9',
      '2026-12-23 10:00:04 remove telnetd:amd64 0.17 <none>',
      '',
    ].join('\n'),
  );
  const logins = [
    utmp(2, 'reboot', '6.1', AT + 1_000),
    utmp(7, 'ada', '192.0.2.7', AT + 3_000),
    utmp(8, '', '', AT + 3_500),
  ];
  writeFileSync(machine.at('/var/log/wtmp'), Buffer.concat(logins));
  const deps = { root: machine.root, architecture: 'x64' };
  const traces = await hostEvents(deps, AT, AT + 60_000);
  expect(traces.map(({ atMs, text }) => [atMs - AT, text])).toEqual([
    [4_000, 'telnetd 0.17 was removed'],
    [3_000, 'ada signed in from 192.0.2.7'],
    [2_000, 'nginx 1.22.1-9 was upgraded'],
    [1_000, 'the host booted'],
  ]);
  expect(await hostEvents({ ...deps, root: '/nowhere' }, AT, AT + 60_000)).toEqual([]);
});

test('reads the log formats of dnf and pacman', () => {
  const atMs = Date.UTC(2026, 11, 23, 10, 0, 1);
  expect(
    readDnfLine('2026-12-23T10:00:01+0000 SUBDEBUG Installed: nginx-1:1.20.1-14.el9.x86_64'),
  ).toEqual({ atMs, kind: 'package', text: 'nginx-1:1.20.1-14.el9.x86_64 was installed' });
  expect(
    readPacmanLine('[2026-12-23T11:00:01+0100] [ALPM] upgraded nginx (1.24.0-1 -> 1.24.0-2)'),
  ).toEqual({ atMs, kind: 'package', text: 'nginx 1.24.0-2 was upgraded' });
  expect(readPacmanLine('[2026-12-23T11:00:01+0100] [PACMAN] Running pacman')).toBeUndefined();
});

test('reads the logs of dnf5 and apk', async () => {
  const machine = new SmallMachine();
  onTestFinished(() => machine.remove());
  machine.put(
    '/var/log/dnf5.log',
    ['start', 'stop']
      .map(
        (step) =>
          `2026-12-23T11:00:01+0100 [7] INFO RPM callback install ${step} "jq-0:1.7-1.x86_64" total 9\n`,
      )
      .join(''),
  );
  machine.put(
    '/var/log/apk.log',
    '(1/1) Purging cut (1)\n\nRunning `apk upgrade` at 2026-12-23 10:00:02\n( 1/12) Upgrading jq (1.6-r0 -> 1.7-r0)\n',
  );
  const fromMs = Date.UTC(2026, 11, 23, 10);
  expect(
    await hostEvents({ root: machine.root, architecture: 'x64' }, fromMs, Infinity),
  ).toMatchObject([
    { atMs: fromMs + 2_000, text: 'jq 1.7-r0 was upgraded' },
    { atMs: fromMs + 1_000, text: 'jq-0:1.7-1.x86_64 was installed' },
  ]);
});

test.runIf(existsSync('/usr/bin/sqlite3')).each([
  [512, 30_000],
  [4_096, 30_000],
  [65_536, 3],
])('reads a wtmpdb database with %i-byte pages and %i logins', async (pageBytes, count) => {
  const machine = new SmallMachine();
  onTestFinished(() => machine.remove());
  machine.put('/var/log/wtmp.db', '');
  execFileSync('/usr/bin/sqlite3', [
    machine.at('/var/log/wtmp.db'),
    `PRAGMA page_size = ${pageBytes};
    CREATE TABLE wtmp(ID INTEGER PRIMARY KEY, Type, User, Login, Logout, TTY, RemoteHost, Service);
    INSERT INTO wtmp(Type, User, Login, RemoteHost)
      SELECT 3, 'u' || value, (${AT} + value * 1000) * 1000, '192.0.2.7' FROM generate_series(1, ${count});
    INSERT INTO wtmp(Type, User, Login) VALUES (1, 'reboot', ${AT * 1_000});`,
  ]);
  const textsAt = async (atMs: number) =>
    (await hostEvents({ root: machine.root, architecture: 'x64' }, atMs, atMs)).map(
      ({ text }) => text,
    );
  expect(await textsAt(AT)).toEqual(['the host booted']);
  for (const login of [count, (count * 2) / 3])
    expect(await textsAt(AT + login * 1_000)).toEqual([`u${login} signed in from 192.0.2.7`]);
});
