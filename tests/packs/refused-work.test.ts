import { appendFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import clusters from '@/packs/postgresql/collectors/postgresql_clusters';
import { parseInfo } from '@/packs/redis/protocol/info';
import { writeProblem } from '@/packs/redis/write-refusals';
import reloads from '@/packs/webserver/collectors/webserver_reloads';
import { RunningChecks } from '../agent/monitoring/checks/running-checks';
import { shippedPack } from '../support/pack-parameters';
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
    expect.stringContaining('ok: MariaDB accepts writes'),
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

function watchPostgres() {
  const watched = watchedHost('postgresql', [clusters], {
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
  // From nginx -t.
  ['70#70: unknown directive "typo" in /etc/nginx/a.conf:3', /^ok/],
])('nginx logs %s, which counts until its workers are replaced', async (message, expected) => {
  const rig = new PackRig('webserver', reloads);
  const log = rig.write('error.log', '');
  const useWorker = (pid: number) => {
    const files = {
      '/proc/7/comm': 'nginx',
      '/proc/7/cmdline': 'nginx: master process',
      '/proc/7/task/7/children': `8 ${pid} `,
      '/proc/8/cmdline': 'nginx: worker process is shutting down',
      [`/proc/${pid}/cmdline`]: 'nginx: worker process',
    };
    rig.setFiles(hostWith(files, { links: { '/proc/7/fd/2': log } }));
  };
  useWorker(8);
  expect(await rig.check('reloads')).toMatch(/^ok/);
  appendFileSync(log, `2026/01/01 00:00:00 [emerg] ${message}\n`);
  await rig.check('reloads');
  rig.restart();
  expect(await rig.check('reloads')).toMatch(expected);
  useWorker(9);
  expect(await rig.check('reloads')).toMatch(/^ok/);
});
