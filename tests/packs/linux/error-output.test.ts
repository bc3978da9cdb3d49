import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import errorOutput from '@/packs/linux/collectors/error_output';
import { isErrorLine } from '@/packs/linux/error-output/error-line';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

const BLOCKED =
  "ERROR 1129 (HY000): Host '192.0.2.4' is blocked because of many connection errors; unblock with 'mariadb-admin flush-hosts'";

test.each([
  BLOCKED,
  'pymysql.err.OperationalError: (1129, "Host is blocked")',
  '2026-01-01 00:00:00.1 UTC [7] app@shop FATAL:  could not open shared memory segment',
  '2026/01/01 00:00:00 [error] 7#7: *1 connect() failed (111: Connection refused) while connecting to upstream, client: ::1',
  '{"level":"error","msg":"job lost"}',
  'dial tcp 192.0.2.4:5432: connection refused',
  'java.lang.NullPointerException',
])('an error: %s', (line) => {
  expect(isErrorLine(line, 6)).toBe(true);
});

test.each([
  "2026-01-01  0:00:00 5 [Warning] Access denied for user ''@'192.0.2.4' (using password: NO)",
  '2026-01-01  0:00:00 5 [Warning] Aborted connection 5 (Got an error reading communication packets)',
  '2026-01-01 00:00:00.1 UTC [7] LOG:  could not receive data from client',
  '2026/01/01 00:00:00 [error] 7#7: *1 open() "/srv/.env" failed (2: No such file or directory), client: ::1',
  "[Thu Jan 01 00:00:00 2026] [php:error] [pid 7] script '/srv/x.php' not found or unable to stat",
  '::1 - - [01/Jan/2026 00:00:00] "GET /error.php HTTP/1.1" 404 -',
  '2026-01-01 00:00:00.1 UTC [7] root@postgres FATAL:  role "root" does not exist',
  'level=info msg="retried after an error"',
  'synchronised 12 files with 0 errors, failed=0',
])('no error: %s', (line) => {
  expect(isErrorLine(line, 6)).toBe(false);
});

const GROUPS = '/sys/fs/cgroup/system.slice';
const NOW_MS = 1e9;

/** @param journal by unit, the messages of the last two minutes */
function systemd(
  journal: Record<string, string[]>,
  { log = '', flags = '02101', spanMs = 119_000 } = {},
) {
  const files = {
    '/run/systemd/journal/socket': '',
    '/usr/bin/journalctl': '',
    '/proc/self/mountinfo': '30 1 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n',
    [`${GROUPS}/shop.service/cgroup.procs`]: '7\n',
    '/proc/7/fd/2': '',
    '/proc/7/fdinfo/2': `pos:\t0\nflags:\t${flags}\n`,
    ...Object.fromEntries(
      Object.keys(journal).map((unit) => [`${GROUPS}/${unit}/cgroup.events`, 'populated 1\n']),
    ),
  };
  const entries = Object.entries(journal).flatMap(([unit, lines]) =>
    lines.map((MESSAGE, at) => {
      const time = `${1_000 * (NOW_MS - (spanMs * (at + 1)) / lines.length)}`;
      return `${JSON.stringify({ MESSAGE, PRIORITY: '6', _SYSTEMD_UNIT: unit, __MONOTONIC_TIMESTAMP: time })}\n`;
    }),
  );
  return {
    ...hostWith(files, { links: { '/proc/7/fd/2': log || 'socket:[1]' } }),
    sinceBootMs: () => NOW_MS,
    async *streamOutput() {
      yield Buffer.from(entries.join(''));
    },
  };
}

function start() {
  const { agent, see, restart } = watchedHost('linux', [errorOutput]);
  /** The collector runs every two minutes. */
  async function pass(minutes: number, host, before = () => {}): Promise<string[]> {
    const changes: string[] = [];
    for (let at = 0; at < minutes; at += 2) {
      before();
      changes.push(...(await see(host, 1)), ...(await agent.collect(3)));
    }
    return changes;
  }
  return { agent, pass, restart };
}

const times = (count: number, line: string): string[] => new Array(count).fill(line);

test('a service that starts to log errors alerts until it stops, also across a restart', async () => {
  const { pass, restart } = start();
  const quiet = systemd({ 'shop.service': [BLOCKED], 'ssh.service': [] });
  const failing = systemd({
    'shop.service': times(40, BLOCKED),
    'ssh.service': times(90, 'error: kex'),
  });
  expect(await pass(30, quiet)).toEqual([]);
  expect(await pass(4, failing)).toEqual([]);
  expect(await pass(4, quiet)).toEqual([]);
  expect(await pass(12, failing)).toEqual([
    expect.stringContaining(
      'warning: shop.service logs far more errors: 20 a minute (usually 0.5 a minute); see journalctl -u shop.service',
    ),
  ]);
  restart();
  expect(await pass(10, failing)).toEqual([]);
  expect(await pass(6, quiet)).toEqual([expect.stringContaining('ok: shop.service errors: 0.5')]);
});

test('a new service learns its own rate', async () => {
  const { agent, pass } = start();
  await pass(30, systemd({ 'blue.service': times(40, BLOCKED) }));
  expect(await pass(40, systemd({ 'green.service': times(40, BLOCKED) }))).toEqual([]);
  expect(agent.states('error-output')).toEqual({ 'green.service': 'ok' });
});

test('the rate in a busy journal is estimated from its newest entries', async () => {
  const { agent, pass } = start();
  const lines = [...times(10, BLOCKED), ...times(990, 'served')];
  await pass(4, systemd({ 'shop.service': lines }, { spanMs: 30_000 }));
  expect(agent.data.error_output).toMatchObject({ units: [{ per_minute: 20 }] });
});

test.each([
  ['writes', '02101', 1],
  ['only reads', '0100000', 0],
])('errors in a file that a service %s, across a rotation', async (_, flags, alerts) => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-errors-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const log = join(directory, 'shop.log');
  writeFileSync(log, `${BLOCKED}\n`.repeat(500));
  const { pass } = start();
  const host = systemd({ 'shop.service': [] }, { log, flags });
  expect(await pass(30, host)).toEqual([]);
  renameSync(log, `${log}.1`);
  expect(await pass(12, host, () => appendFileSync(log, `${BLOCKED}\n`.repeat(40)))).toEqual(
    new Array(alerts).fill(expect.stringContaining(`20 a minute (usually 0 a minute); see ${log}`)),
  );
});
