import { appendFileSync, readFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import { DAY_MS } from '@/common/base/duration';
import { forgetDroppedCluster } from '@/packs/postgresql/cluster-memory';
import clusters from '@/packs/postgresql/collectors/postgresql_clusters';
import sequences from '@/packs/postgresql/collectors/postgresql_sequences';
import * as queries from '@/packs/postgresql/query-postgresql';
import { watch } from '@/packs/postgresql/session';
import { parseInfo } from '@/packs/redis/protocol/info';
import { writeProblem } from '@/packs/redis/write-refusals';
import reloads from '@/packs/webserver/collectors/webserver_reloads';
import { RunningChecks } from '../agent/monitoring/checks/running-checks';
import { packParameters, shippedPack } from '../support/pack-parameters';
import { hostWith } from '../support/recorded-host';
import { watchedHost } from './linux/watched-host';
import { PackRig } from './pack-rig';

const REPLICA = 'role:slave\nmaster_link_status:up';

test.each([
  ['role:master\nmin_slaves_good_slaves:0', 'NONE', 0, /min-replicas-to-write/],
  ['role:master\nmin_slaves_good_slaves:1', 'NOREPLICAS', 9, /min-replicas-to-write/],
  [REPLICA, 'READONLY', 9, /read-only replica/],
  ['maxmemory:9\nmaxmemory_policy:volatile-lru', 'OOM', 9, /no key can be evicted/],
  ['cluster_enabled:1', 'CLUSTERDOWN', 9, /cluster is down/],
  // A failover, a promoted replica, and faults that other checks report.
  [REPLICA, 'READONLY', 3, /^$/],
  ['role:master', 'READONLY', 9, /^$/],
  ['role:slave\nmaster_link_status:down', 'READONLY', 9, /^$/],
  ['maxmemory:9\nmaxmemory_policy:noeviction', 'OOM', 9, /^$/],
])('Redis with %j and %s errors in %d runs: %s', (state, error, runs, expected) => {
  const memory = new CollectorMemory();
  const problems = Array.from({ length: 12 }, (_, run) =>
    writeProblem(parseInfo(`${state}\nerrorstat_${error}:count=${500 + Math.min(run, runs)}`), {
      host: hostWith({}).later(run * 10_000),
      memory,
    }),
  );
  expect(problems.at(-1)).toMatch(expected);
});

test('MySQL alerts when a writable server becomes read-only without being a replica', async () => {
  const agent = new RunningChecks(shippedPack('mysql'));
  const see = async (data: object) => {
    agent.data.mysql = { product: 'MariaDB', ...data };
    return (await agent.collect(4)).filter((line) => line.startsWith('writes'));
  };
  for (const data of [
    { read_only: true },
    { read_only: false },
    { read_only: true, replica_running: 1 },
  ])
    expect(await see(data)).toEqual([]);
  expect(await see({ read_only: true })).toEqual([
    expect.stringContaining('critical: MariaDB does not accept writes'),
  ]);
  expect(await see({ read_only: false })).toEqual([
    expect.stringContaining('ok: MariaDB has read_only off'),
  ]);
});

function postgres(files = {}, links = {}) {
  return hostWith(
    {
      '/var/run/postgresql/.s.PGSQL.5432.lock': '7\n/data\n',
      '/proc/7/comm': 'postgres\n',
      '/proc/7/task/7/children': '8 9 ',
      '/data/postmaster.opts': 'postgres "-D" "/data" "-c" "config_file=/etc/pg/main.conf"',
      '/etc/pg/main.conf': "#default_transaction_read_only = on\ninclude_dir = 'conf.d'\n",
      ...files,
    },
    { links },
  );
}

function watchPostgres(collectors = [clusters]) {
  const watched = watchedHost('postgresql', collectors, {
    socket_directory: '/var/run/postgresql',
  });
  watched.agent.data.postgresql = 'not-eligible';
  return watched;
}

const READ_ONLY = { '/data/postgresql.auto.conf': "default_transaction_read_only = 'on'" };
const WAITING = {
  '/data/postgresql.auto.conf': "synchronous_standby_names = '*'",
  '/proc/8/cmdline': 'postgres: 15/main: app shop [local] COMMIT waiting for 0/3000148',
};

test.each([
  [READ_ONLY, 1],
  [{ '/etc/pg/conf.d/a.conf': 'Default_Transaction_Read_Only true # why' }, 1],
  [WAITING, 1],
  [{ ...WAITING, '/proc/9/cmdline': 'postgres: walsender rep ::1(4) streaming 0/3000148' }, 0],
  [{ ...READ_ONLY, '/data/standby.signal': '' }, 0],
  [{ '/etc/pg/conf.d/a.conf.bak': 'default_transaction_read_only = on' }, 0],
])('PostgreSQL with %j has %d write problems, once it was writable', async (files, count) => {
  const { see } = watchPostgres();
  expect([...(await see(postgres(files))), ...(await see(postgres()))]).toEqual([]);
  expect(await see(postgres(files))).toEqual(
    new Array(count).fill(
      expect.stringContaining('critical: postgresql:5432 does not accept writes'),
    ),
  );
});

test.each([
  ['LOG:  invalid value for parameter "work_mem": "secret"', /reload: invalid value .*"work_mem"$/],
  ['LOG:  syntax error in file "/a.conf" line 3, near token "x"', /syntax error .* line 3$/],
  ['LOG:  pg_hba.conf was not reloaded', /pg_hba.conf was not reloaded$/],
  ['LOG:  parameter "port" cannot be changed without restarting the server', /^$/],
  ['ERROR:  invalid value for parameter "work_mem": "LOG:  x"', /^$/],
])('PostgreSQL logs %s at a reload', async (message, expected) => {
  const { agent, see, restart } = watchPostgres();
  const log = `${agent.directory}/postgresql.log`;
  const reload = (line: string) =>
    appendFileSync(log, `09:00 UTC [7] LOG:  received SIGHUP\n09:00 UTC [7] ${line}\n`);
  const host = postgres({}, { '/proc/7/fd/2': log });
  await see(host, 1);
  reload(message);
  const changes = await see(host);
  expect(changes.join()).toMatch(expected);
  restart({ keepsMemory: true });
  expect(await see(host)).toEqual([]);
  reload('LOG:  parameter "work_mem" changed to "8MB"');
  expect(await see(host)).toHaveLength(changes.length);
});

test.each([
  ['7#7: bind() to 0.0.0.0:81 failed (98: Address already in use)', /^warning: .*0.0.0.0:81/],
  [
    '7#7: unknown directive "secret" in /etc/nginx/a.conf:3',
    /: an error in \/etc\/nginx\/a.conf:3;/,
  ],
  ['7#7: cannot load certificate "/a.pem": BIO_new_file() failed', /certificate "\/a.pem";/],
  // The collector runs after each line.
  [
    '7#7: bind() to [::]:81 failed (98: Address already in use)\n7#7: still could not bind()',
    /\[::\]:81/,
  ],
  ['7#7: still could not bind()', /^warning: .*: an error;/],
  [
    '7#7: bind() to [::]:81 failed (98: Address already in use)\n7#7: no "events" section',
    /: an error;/,
  ],
  // From nginx -t.
  ['70#70: unknown directive "typo" in /etc/nginx/a.conf:3', /^ok/],
])('nginx logs %s, which counts until its workers are replaced', async (message, expected) => {
  const rig = new PackRig('webserver', reloads);
  const log = rig.write('error.log', '');
  const runWorker = (pid: number) => {
    const files = {
      '/proc/7/comm': 'nginx',
      '/proc/7/cmdline': 'nginx: master process',
      '/proc/7/task/7/children': `8 ${pid} `,
      '/proc/8/cmdline': 'nginx: worker process is shutting down',
      [`/proc/${pid}/cmdline`]: 'nginx: worker process',
    };
    rig.setFiles(hostWith(files, { links: { '/proc/7/fd/2': log } }));
  };
  runWorker(8);
  expect(await rig.check('reloads')).toMatch(/^ok/);
  for (const line of message.split('\n')) {
    appendFileSync(log, `2026/01/01 00:00:00 [emerg] ${line}\n`);
    await rig.check('reloads');
  }
  rig.restart();
  expect(await rig.check('reloads')).toMatch(expected);
  runWorker(9);
  expect(await rig.check('reloads')).toMatch(/^ok/);
});

function titled(first: string, second = 'checkpointer ', files = {}) {
  return postgres({
    '/proc/8/cmdline': `postgres: 17/main: ${first}\0\0`,
    '/proc/9/cmdline': `postgres: 17/main: ${second}\0\0`,
    ...files,
  });
}

const STANDBY = {
  '/data/standby.signal': '',
  '/data/postgresql.auto.conf': "primary_conninfo = 'host=a'",
};
const ready = (number: number) => ({ [`/data/pg_wal/archive_status/0${number}.ready`]: '' });
const session = (command: string) => `app shop ::1(5000) ${command}`;
const OPEN = 'idle in transaction';
const sessions = (...commands: string[]) =>
  postgres({
    '/proc/7/task/7/children': commands.map((_, at) => 8 + at).join(' '),
    ...Object.fromEntries(
      commands.map((command, at) => [`/proc/${8 + at}/cmdline`, `postgres: ${session(command)}`]),
    ),
  });
const ticks = (count: number) => ({
  '/proc/8/stat': `8 (postgres) S ${'0 '.repeat(10)}${count} 0`,
});

test.each([
  [
    'a blocked migration',
    () => titled(session('ALTER TABLE waiting'), session('idle in transaction')),
    /^warning: .*PID 9/,
  ],
  [
    'a read behind a rewrite',
    () => titled(session('SELECT waiting'), session('VACUUM')),
    /^warning: .*VACUUM/,
  ],
  [
    'a client that retries',
    (run) => titled(session('UPDATE waiting'), session('idle in transaction'), ticks(run)),
    /^warning/,
  ],
  [
    'a contended row',
    (run) => titled(session('UPDATE waiting'), session('UPDATE'), ticks(run)),
    /^ok/,
  ],
  [
    'an advisory lock',
    (run) => titled(session('SELECT waiting'), session(run === 1 ? 'idle' : 'COPY')),
    /^ok/,
  ],
  [
    'an advisory lock and a standby',
    () => titled(session('SELECT waiting'), 'walsender shop ::1(4) START REPLICATION'),
    /^ok/,
  ],
  ['a read beside an idle session', () => sessions('SELECT waiting', OPEN, 'idle'), /^warning/],
  ['a read behind the only other session', () => sessions('SELECT waiting', OPEN), /^warning/],
  [
    'a read behind a migration',
    () => sessions('SELECT waiting', 'ALTER TABLE', 'idle'),
    /^warning/,
  ],
  [
    'reads that accumulate',
    () => sessions(...new Array(5).fill('SELECT waiting'), OPEN, 'idle'),
    /^critical/,
  ],
  [
    'a blocked read and a late idle session',
    (run) => sessions('SELECT waiting', OPEN, run > 3 ? 'idle' : OPEN),
    /^warning/,
  ],
  [
    'a concurrent index build',
    () => titled(session('CREATE INDEX waiting'), session('COPY')),
    /^ok/,
  ],
])('PostgreSQL process titles with %s, across an agent restart', async (_, hostAt, expected) => {
  const rig = new PackRig('postgresql', clusters);
  for (let run = 0; run < 6; run++) {
    rig.setFiles(hostAt(run));
    await rig.check('locks', 30_000);
  }
  rig.restart();
  expect(await rig.check('locks')).toMatch(expected);
});

test.each([
  ['', /^warning: .*not connected/],
  ["restore_command = 'cp'", /^not for/],
])('a PostgreSQL standby replaces primary_conninfo with %j', async (settings, expected) => {
  const rig = new PackRig('postgresql', clusters);
  rig.setFiles(titled('walreceiver streaming 0/1', undefined, STANDBY));
  await rig.check('replication');
  const files = { ...STANDBY, '/data/postgresql.auto.conf': settings };
  rig.setFiles(titled('startup waiting for 01', undefined, files));
  expect(await rig.check('replication')).toMatch(expected);
});

test.each([
  [
    'replication',
    () => titled('startup waiting for 01', undefined, STANDBY),
    /^warning: .*not connected/,
  ],
  ['replication', () => titled('walreceiver streaming 0/1', undefined, STANDBY), /^ok/],
  ['replication', () => titled('walreceiver ', undefined, STANDBY), /^ok/],
  [
    'replication',
    () => titled('startup waiting for 01', undefined, { '/data/standby.signal': '' }),
    /^not for/,
  ],
  ['archiving', () => titled('archiver failed on 01', undefined, ready(1)), /^critical: .*failing/],
  ['archiving', () => titled('archiver archiving 01', undefined, ready(1)), /^critical: .*hangs/],
  ['archiving', (run) => titled(`archiver archiving 0${run}`, undefined, ready(run)), /^ok/],
  ['archiving', () => titled('walwriter ', undefined, ready(1)), /^not for/],
])('PostgreSQL %s without a login, case %#', async (check, hostAt, expected) => {
  const rig = new PackRig('postgresql', clusters);
  rig.setFiles(hostAt(1));
  await rig.check(check);
  rig.setFiles(hostAt(2));
  expect(await rig.check(check)).toMatch(expected);
});

/** A server with a log, whose relation files all have one size. */
async function loggingPostgres(collectors = [clusters]) {
  const watched = watchPostgres(collectors);
  const { agent } = watched;
  const path = `${agent.directory}/postgresql.log`;
  const running = (bytes: number | undefined, pid = 7) => ({
    ...postgres(
      {
        '/var/run/postgresql/.s.PGSQL.5432.lock': `${pid}\n/data\n`,
        [`/proc/${pid}/comm`]: 'postgres\n',
        '/data/base/1/PG_VERSION': '17',
      },
      { [`/proc/${pid}/fd/2`]: path },
    ),
    sizeBytes: () => bytes,
    wallMs: () => agent.clock.wallMs(),
  });
  await watched.see(running(8_192), 1);
  const log = (line: string) => appendFileSync(path, `09:00 UTC [8] app@shop ${line}\n`);
  return { ...watched, running, log };
}

const INVALID_PAGE = 'invalid page in block 0 of relation base/5/9';
const SHORT_FILE = 'could not read block 0 in file "base/5/9": read only 0 of 8192 bytes';
const NO_FILE = 'could not open file "base/5/9": No such file or directory';
const CORRUPT = [expect.stringMatching(/^corruption critical: .*\(database shop\).*Forget/)];

test.each([
  [INVALID_PAGE, 8_192, 0],
  [SHORT_FILE, 0, undefined],
  [NO_FILE, undefined, 8_192],
])('"%s" recovers when its file is replaced', async (error, damaged, repaired) => {
  const { see, running, log } = await loggingPostgres();
  log(`STATEMENT:  -- ERROR:  ${error}`);
  expect(await see(running(damaged))).toEqual([]);
  log(`ERROR:  ${error}`);
  expect(await see(running(damaged), 9)).toEqual(CORRUPT);
  expect(await see(running(repaired))).toEqual([
    'corruption ok: postgresql:5432/base/5/9 was replaced or removed',
  ]);
});

test.each([
  [INVALID_PAGE, 'base/5/9', 8_192],
  [NO_FILE, 'base/5/9', undefined],
  ['invalid page in block 0 of relation pg_tblspc/1/PG_17/5/9', 'pg_tblspc/1/PG_17/5/9', undefined],
  ['index "ids" contains unexpected zero page at block 0', 'ids', undefined],
  ['missing chunk number 0 for toast value 1 in pg_toast_9', 'pg_toast_9', undefined],
])('"%s" outlasts silence and restarts, until it is forgotten', async (error, object, bytes) => {
  const { agent, see, restart, running, log } = await loggingPostgres();
  log(`ERROR:  ${error}`);
  expect(await see(running(bytes), 9)).toEqual(CORRUPT);
  expect(await see(hostWith({}))).toEqual([]);
  agent.data.postgresql = { available: 0 };
  await see(running(bytes));
  await see(hostWith({}), 9);
  restart({ keepsMemory: true });
  agent.data.postgresql = { available: 1 };
  const later = { ...running(bytes, 70), wallMs: () => agent.clock.wallMs() + 2 * DAY_MS };
  await see(later, 9);
  const name = `postgresql:5432/${object}`;
  expect(agent.states('corruption')[name]).toBe('critical');
  expect(agent.runner.forget(name)).toEqual(['postgresql.corruption']);
  expect(await see(later, 9)).toEqual([expect.stringContaining('forgotten')]);
  log(`ERROR:  ${error}`);
  expect(await see(later)).toEqual(CORRUPT);
});

/** Scans of four tables: one bad page, and three with an error, zeroed and ignored. */
const POSTGRESQL_18 = readFileSync(
  'tests/fixtures/services/postgresql-18-invalid-pages.txt',
  'utf8',
).split('\n');

test.each([
  ['every severity', /./, ['16384', '16387', '16390', '16393']],
  ['errors only', / ERROR: /, ['16384', '16387']],
  ['pages that were only read ahead', / LOG: /, ['16384', '16387', '16390', '16393']],
])('PostgreSQL 18 reports bad pages at the first scan: %s', async (_, kept, files) => {
  const { agent, see, running } = await loggingPostgres();
  const lines = POSTGRESQL_18.filter((line) => kept.test(line));
  appendFileSync(`${agent.directory}/postgresql.log`, `${lines.join('\n')}\n`);
  expect((await see(running(8_192), 9)).sort()).toEqual(
    files.map((file) => expect.stringContaining(`critical: postgresql:5432/base/5/${file} is`)),
  );
  expect((await see(running(0))).sort()).toEqual(
    files.map((file) => `corruption ok: postgresql:5432/base/5/${file} was replaced or removed`),
  );
});

test.each([
  'WARNING:  invalid page in block 0 of relation base/5/9_fsm; zeroing out page',
  'LOG:  invalid page in block 0 of relation "base/5/9_vm"; zeroing out page',
  `LOG:  statement: -- ${INVALID_PAGE}`,
  `LOG:  ${NO_FILE}`,
])('"%s" is no corruption', async (line) => {
  const { see, running, log } = await loggingPostgres();
  log(line);
  expect(await see(running(8_192), 9)).toEqual([]);
});

test('without a login, an exhausted sequence stays critical until it is forgotten', async () => {
  vi.spyOn(watch, 'undetected').mockReturnValue(undefined);
  vi.spyOn(queries, 'queryPostgresql').mockResolvedValue({
    kind: 'not-eligible',
    reason: 'no login',
  });
  onTestFinished(() => void vi.restoreAllMocks());
  const { agent, see, running, log } = await loggingPostgres([clusters, sequences]);
  for (let round = 0; round < 2; round++) {
    log('ERROR:  nextval: reached maximum value of sequence "ids" (32767)');
    expect(await see(running(0), 12)).toEqual([
      expect.stringMatching(/^sequences critical.*Forget/),
    ]);
    expect(agent.runner.forget('shop.ids')).toEqual(['postgresql.sequences']);
    expect(await see(running(0), 6)).toEqual([expect.stringContaining('forgotten')]);
  }
});

const MAIN = '/etc/postgresql/17/main/postgresql.conf';

test.each([
  [MAIN, {}, false],
  [MAIN, { '/etc/postgresql/17/other/postgresql.conf': 'port = 5433' }, false],
  [MAIN, { [MAIN]: '' }, true],
  [MAIN, { '/data/PG_VERSION': '17' }, true],
  [MAIN, { '/etc/postgresql/18/main/postgresql.conf': 'port = 5432' }, true],
  ['/data/postgresql.conf', {}, true],
])('a stopped cluster of %s with %o is expected: %s', async (config, files, isExpected) => {
  const host = postgres({ '/data/postmaster.opts': `"config_file=${config}"` });
  const context = {
    host,
    memory: new CollectorMemory(),
    parameters: packParameters('postgresql', { socket_directory: '/var/run/postgresql' }),
  };
  watch.answered(context);
  await clusters.collect(context);
  const later = { ...context, host: hostWith(files) };
  forgetDroppedCluster(later);
  expect(watch.isExpected(later)).toBe(isExpected);
});

test('PostgreSQL rejects clients from its log line until a connection is free', async () => {
  const { agent, see } = watchPostgres();
  const log = `${agent.directory}/postgresql.log`;
  const client = `postgres: ${session('idle')}`;
  const host = (second: string) =>
    postgres(
      {
        '/etc/pg/conf.d/a.conf': 'max_connections = 5',
        '/proc/8/cmdline': client,
        '/proc/9/cmdline': second,
      },
      { '/proc/7/fd/2': log },
    );
  expect(await see(host(client))).toEqual([]);
  appendFileSync(log, '09:00 UTC [10] app@shop FATAL:  sorry, too many clients already\n');
  expect(await see(host(client), 9)).toEqual([expect.stringMatching(/critical: .*are in use/)]);
  expect(await see(host('postgres: checkpointer'))).toEqual([expect.stringMatching(/^writes ok/)]);
});
