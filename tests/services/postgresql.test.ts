// Covers: packs/postgresql
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { describe, expect, test, vi } from 'vitest';
import { builtAgentPrints } from './support/built-agent';
import { packOnMachine } from './support/pack-on-machine';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';
import { makeTlsFiles, type TlsFiles } from './support/tls-files';

const VERSIONS = '/usr/lib/postgresql';
const newest = existsSync(VERSIONS)
  ? readdirSync(VERSIONS).sort((a, b) => Number(b) - Number(a))
  : [];
const BIN = join(VERSIONS, newest[0] ?? '15', 'bin');
const program = (name: string) => join(BIN, name);
const isReady = hasPrograms(program('postgres'), program('initdb')) && process.getuid?.() === 0;

interface StartOptions {
  readonly port: number;
  /** The primary to replicate from. */
  readonly follows?: { readonly directory: string; readonly port: number };
  readonly settings?: readonly string[];
  readonly tls?: Pick<TlsFiles, 'cert' | 'key'>;
}

async function startPostgres({ port, follows, settings = [], tls }: StartOptions) {
  const server = await startService({
    user: 'postgres',
    prepare: (directory, asUser) => {
      const data = join(directory, 'data');
      // A key that others may read is refused.
      if (tls !== undefined) asUser('install', '-m', '600', tls.key, join(directory, 'key.pem'));
      if (follows === undefined) {
        // As Debian sets it up: the system's user through the socket, a password over TCP.
        const auth = ['--auth-local=peer', '--auth-host=scram-sha-256'];
        asUser(program('initdb'), '-D', data, '-N', '-E', 'UTF8', '--locale=C', ...auth);
      } else {
        const from = ['-h', follows.directory, '-p', String(follows.port)];
        asUser(program('pg_basebackup'), ...from, '-D', data, '-R', '-X', 'stream', '-c', 'fast');
      }
    },
    command: (directory) => [
      program('postgres'),
      ...(tls === undefined ? [] : tlsWords(join(directory, 'key.pem'), tls.cert)),
      ...['-D', join(directory, 'data'), '-k', directory, '-p', String(port)],
      ...['-c', 'listen_addresses=127.0.0.1', '-c', 'fsync=off', '-c', 'shared_buffers=16MB'],
      ...settings.flatMap((setting) => ['-c', setting]),
    ],
    isReady: () => succeeds(program('pg_isready'), '-h', '127.0.0.1', '-p', String(port)),
  });
  const sql = (statement: string) =>
    execFileSync(
      'setpriv',
      [
        ...['--reuid=postgres', '--regid=postgres', '--clear-groups', program('psql')],
        ...['-X', '-h', server.directory, '-p', String(port), '-At', '-c', statement],
      ],
      { encoding: 'utf8', cwd: '/', stdio: 'pipe' },
    ).trim();
  return { server, sql, directory: server.directory };
}

function tlsWords(key: string, cert: string): string[] {
  const settings = ['ssl=on', `ssl_cert_file=${cert}`, `ssl_key_file=${key}`];
  return settings.flatMap((setting) => ['-c', setting]);
}

describe.runIf(isReady)('postgresql', () => {
  test('peer authentication works over the socket, and metrics match psql', async () => {
    const port = await freePort();
    const { server, sql, directory } = await startPostgres({
      port,
      settings: ['max_connections=30'],
    });
    await using _server = server;
    using pack = await packOnMachine('postgresql', { port, socket_directory: directory });
    expect(await pack.run()).toMatchObject({
      state: 'missing-configuration',
      reason: expect.stringContaining('role "root" does not exist'),
      fix: expect.stringContaining('sudo -u postgres createuser --role=pg_monitor root'),
    });

    sql('CREATE ROLE root LOGIN IN ROLE pg_monitor');
    sql('CREATE TABLE goods (id int)');
    using allowed = await packOnMachine('postgresql', { port, socket_directory: directory });
    expect(await allowed.run()).toMatchObject({ state: 'ok', reason: '' });
    sql('INSERT INTO goods SELECT generate_series(1, 500)');
    expect(allowed.facts).toMatchObject({
      version: sql('SHOW server_version').split(' ', 1)[0],
      is_standby: false,
    });
    const inserted = async () => {
      await allowed.run();
      return allowed.value('tup_inserted/s');
    };
    await expect.poll(inserted).toBeGreaterThan(0);
    expect(allowed.value('max_connections')).toBe(30);
    expect(allowed.value('xid_age')).toBe(
      Number(sql('SELECT max(age(datfrozenxid)) FROM pg_database')),
    );
    expect(allowed.value('archive_failing')).toBeUndefined();

    expect(await allowed.verdicts.groups()).toEqual(['postgresql']);
    expect(await allowed.verdicts.check('answers')).toMatch(
      /^ok: PostgreSQL \d+\.\d+ responded in/,
    );
    expect(await allowed.verdicts.check('connections')).toMatch(
      /^ok: 1 of 30 PostgreSQL connections/,
    );
    expect(await allowed.verdicts.check('wraparound')).toMatch(
      /^ok: 0\.0 % of PostgreSQL transaction IDs/,
    );
    expect(await allowed.verdicts.check('transactions')).toMatch(/^ok: .* for 0 min/);
    for (const other of ['replication', 'slots', 'archiving']) {
      expect(await allowed.verdicts.check(other)).toBe('not for this machine');
    }

    const printed = builtAgentPrints('postgresql', { port, socket_directory: directory });
    expect(printed).toContain('collector.postgresql.available = 1');
    const sizes = await allowed.runOf('postgresql_databases');
    expect(sizes).toMatchObject({ state: 'ok' });
    expect(allowed.numberOf('postgresql_databases', 'databases.postgres.size_bytes')).toBe(
      Number(sql("SELECT pg_database_size('postgres')")),
    );

    await server.kill();
    await allowed.run();
    expect(await allowed.verdicts.check('answers')).toMatch(
      /^critical: PostgreSQL is not responding: /,
    );
    expect(await allowed.runOf('postgresql_databases')).toMatchObject({ state: 'not-eligible' });
  });

  test('a password authenticates over TCP and is never reported', async () => {
    const port = await freePort();
    const { server, sql } = await startPostgres({
      port,
      settings: ['max_connections=6', 'superuser_reserved_connections=1'],
    });
    await using _server = server;
    sql("CREATE ROLE opsbro LOGIN IN ROLE pg_monitor PASSWORD 'correct horse'");
    const login = { port, socket_directory: '', user: 'opsbro' };
    using right = await packOnMachine('postgresql', { ...login, password: 'correct horse' });
    expect(await right.run()).toMatchObject({ state: 'ok' });
    expect(right.everything()).not.toContain('correct horse');
    using wrong = await packOnMachine('postgresql', { ...login, password: 'tr0ub4dor' });
    expect(await wrong.run()).toMatchObject({
      state: 'missing-configuration',
      reason: expect.stringContaining('password authentication failed for user "opsbro"'),
      fix: expect.stringContaining('opsbro packs parameters set postgresql password -'),
    });
    expect(wrong.everything()).not.toContain('tr0ub4dor');
    using none = await packOnMachine('postgresql', login);
    expect(await none.run()).toMatchObject({ state: 'missing-configuration' });

    server.signal('SIGSTOP');
    await right.run();
    expect(await right.verdicts.check('answers')).toMatch(/^critical: .* timed out$/);
    server.signal('SIGCONT');
    await right.run();
    expect(await right.verdicts.check('answers')).toMatch(/^ok/);
    expect(await right.verdicts.check('permissions')).toMatch(/^ok/);

    sql("CREATE ROLE shop LOGIN PASSWORD 'x'; REVOKE pg_monitor FROM opsbro");
    const shop = { host: '127.0.0.1', port, user: 'shop', password: 'x', database: 'postgres' };
    // These sessions end with the server.
    const connect = () =>
      vi.waitFor(() => new pg.Client(shop).on('error', () => undefined).connect(), {
        timeout: 120_000,
        interval: 250,
      });
    for (let count = 0; count < 4; count += 1) await connect();
    const connections = () => right.run().then(() => right.verdicts.check('connections'));
    await expect.poll(connections).toMatch(/^warning: 5 of 6/);
    expect(right.value('oldest_transaction_seconds')).toBeUndefined();
    expect(await right.verdicts.check('permissions')).toMatch(/^warning: .*GRANT pg_monitor/);
    await connect();
    await right.run();
    expect(await right.verdicts.check('answers')).toMatch(/^critical: .*not accepting connections/);
  });

  test.each([
    ['chown root: pg_dynshmem/*', 'could not open shared memory segment', ['root', 'absent']],
    ['chown root: global/pg_filenode.map', 'Permission denied', ['root', 'absent']],
    ['rm global/pg_filenode.map', 'No such file or directory', ['root', 'absent']],
    ['mv base lost', 'subdirectory "base/', ['root']],
    ['chown root: base/*/PG_VERSION', 'Permission denied', ['root']],
  ])('a server that only returns errors is critical: %s', async (fault, error, users) => {
    const port = await freePort();
    const { server, sql, directory } = await startPostgres({
      port,
      settings: ['dynamic_shared_memory_type=mmap'],
    });
    await using _server = server;
    sql('CREATE ROLE root LOGIN IN ROLE pg_monitor');
    execFileSync('sh', ['-c', fault], { cwd: join(directory, 'data') });
    expect(() => sql('SELECT 1')).toThrow(error);
    for (const user of users) {
      using pack = await packOnMachine('postgresql', { port, socket_directory: directory, user });
      await pack.run();
      const verdict = await pack.verdicts.check('answers');
      expect(verdict).toMatch(/^critical: /);
      expect(verdict).toContain(error);
    }
  });

  test('a missing privilege or database is a set-up task, and a missing library is not', async () => {
    const port = await freePort();
    const { server, sql, directory } = await startPostgres({ port });
    await using _server = server;
    const verdict = async (database: string): Promise<string> => {
      const parameters = { port, socket_directory: directory, database };
      using pack = await packOnMachine('postgresql', parameters);
      const { state } = await pack.run();
      return `${state}, ${await pack.verdicts.check('answers')}`;
    };
    sql('CREATE ROLE root LOGIN');
    sql('REVOKE CONNECT ON DATABASE template1 FROM PUBLIC');
    sql('REVOKE SELECT ON pg_stat_activity FROM PUBLIC');
    for (const database of ['postgres', 'template0', 'template1', 'absent'])
      expect(await verdict(database), database).toMatch(/^missing-configuration, ok: /);
    sql("ALTER DATABASE postgres SET session_preload_libraries = 'uninstalled'");
    expect(await verdict('postgres')).toMatch(/^ok, critical: .*"uninstalled"/);
  });

  test('a standby, its slot and archiving that fails are seen from both sides', async () => {
    const [port, standbyPort] = [await freePort(), await freePort()];
    const primary = await startPostgres({
      port,
      settings: ['archive_mode=on', 'archive_command=false'],
    });
    await using _primary = primary.server;
    primary.sql('CREATE ROLE root LOGIN IN ROLE pg_monitor');
    primary.sql("SELECT pg_create_physical_replication_slot('forgotten', true)");
    const follows = { directory: primary.directory, port };
    const standby = await startPostgres({ port: standbyPort, follows });
    await using _standby = standby.server;
    using pack = await packOnMachine('postgresql', { port, socket_directory: primary.directory });
    using other = await packOnMachine('postgresql', {
      port: standbyPort,
      socket_directory: standby.directory,
    });
    const receiving = async () => {
      await other.run();
      return other.value('standby_receiving');
    };
    await expect.poll(receiving).toBe(1);
    expect(other.facts).toMatchObject({ is_standby: true });
    expect(await other.verdicts.check('replication')).toMatch(
      /^ok: the PostgreSQL standby is [\d.]+ s behind/,
    );

    primary.sql('SELECT pg_switch_wal()');
    const failing = async () => {
      await pack.run();
      return pack.value('archive_failing');
    };
    await expect.poll(failing).toBe(1);
    expect(pack.value('replicas')).toBe(1);
    expect(pack.value('slots_inactive')).toBe(1);
    expect(pack.value('slot_retained_bytes')).toBeGreaterThan(1_000_000);
    expect(await pack.verdicts.check('archiving')).toMatch(
      /^critical: PostgreSQL's archive_command is failing/,
    );
    expect(await pack.verdicts.check('slots')).toMatch(
      /^ok: the PostgreSQL slot .* retains 0\.0 GB/,
    );

    await primary.server.kill();
    await expect.poll(receiving).toBe(0);
    expect(await other.verdicts.check('replication')).toMatch(/^warning: /);
  });

  test('lock waits name their blocker and no literal', async () => {
    const port = await freePort();
    const { server, sql, directory } = await startPostgres({
      port,
      settings: ['max_prepared_transactions=1'],
    });
    await using _server = server;
    sql("CREATE ROLE root LOGIN IN ROLE pg_monitor; CREATE ROLE app LOGIN SUPERUSER PASSWORD 'x'");
    sql("CREATE TABLE goods AS SELECT 'a' AS name");
    using pack = await packOnMachine('postgresql', {
      port,
      socket_directory: directory,
      lock_wait_warning: 0,
    });
    const locks = () => pack.run().then(() => pack.verdicts.check('locks'));
    const login = { host: '127.0.0.1', port, user: 'app', password: 'x', database: 'postgres' };
    const [holder, waiter] = [1, 2].map(() => new pg.Client(login).on('error', () => undefined));
    await Promise.all([holder.connect(), waiter.connect()]);
    const update = "UPDATE goods SET name = 'hush'";
    const blocker = `blocked by PID ${holder.processID} (app, idle in transaction)`;
    for (const [hold, wait, release, expected] of [
      [`BEGIN; ${update}`, update, 'END', `(UPDATE), ${blocker}`],
      ['BEGIN; TABLE goods', 'ALTER TABLE goods ADD id int', 'END', `(ALTER), ${blocker}`],
      ['BEGIN; LOCK goods', 'SELECT FROM goods', 'END', `(SELECT), ${blocker}`],
      [`BEGIN; ${update}; PREPARE TRANSACTION 'a'`, update, "COMMIT PREPARED 'a'", 'prepared'],
      [`BEGIN; ${update}`, 'CREATE INDEX CONCURRENTLY ON goods (name)', 'END', 'ok: '],
      ['SELECT pg_advisory_lock(1)', 'SELECT pg_advisory_lock(1)', 'DISCARD ALL', 'ok: '],
    ]) {
      await holder.query(hold);
      const waiting = waiter.query(wait);
      await expect
        .poll(() => locks().then(() => pack.value('connections_waiting_for_lock')))
        .toBe(1);
      expect(await locks()).toContain(expected);
      await Promise.all([holder.query(release), waiting]);
      await expect.poll(locks).toMatch(/^ok/);
    }
    expect(pack.everything()).not.toContain('hush');
  });

  test('sequences are compared with their own limit and that of their column', async () => {
    const port = await freePort();
    const { server, sql, directory } = await startPostgres({ port });
    await using _server = server;
    sql("CREATE ROLE root LOGIN IN ROLE pg_monitor PASSWORD 'x'");
    sql("DO $$ BEGIN FOR n IN 1..260 LOOP EXECUTE 'CREATE SEQUENCE s' || n; END LOOP; END $$");
    using local = await packOnMachine('postgresql', { port, socket_directory: directory });
    using remote = await packOnMachine('postgresql', { port, socket_directory: '', password: 'x' });
    const sequences = (pack: typeof local) =>
      pack.runOf('postgresql_sequences').then(() => pack.verdicts.check('sequences'));
    expect(await sequences(remote)).toMatch(
      /^pending: .*GRANT SELECT ON ALL SEQUENCES IN SCHEMA public/,
    );
    for (const [definition, value, expected] of [
      [
        'CREATE TABLE t (id serial)',
        2_147_483_647,
        /^critical: .*postgres\.shop\.t_id_seq has reached/,
      ],
      ['CREATE TABLE t (id smallint GENERATED ALWAYS AS IDENTITY)', 29_000, /^warning: .*88 %/],
      [
        "CREATE SEQUENCE t_id_seq; CREATE TABLE t (id int DEFAULT nextval('t_id_seq'))",
        2.1e9,
        /^critical: .*t\.id, integer/,
      ],
      ['CREATE TABLE t (id serial); ALTER TABLE t ALTER id TYPE bigint', 2.1e9, /^critical/],
      ['CREATE SEQUENCE t_id_seq AS int INCREMENT -1', -2.1e9, /^critical: .*-2147483648/],
      [
        'CREATE TABLE t (id bigserial UNIQUE, up int REFERENCES t (id))',
        2.1e9,
        /^critical: .*t\.up, integer/,
      ],
      [
        'CREATE TABLE t (id serial PRIMARY KEY); CREATE TABLE u (t int PRIMARY KEY REFERENCES t); CREATE TABLE v (u smallint REFERENCES u)',
        4e4,
        /^critical: .*v\.u, smallint/,
      ],
      [
        'CREATE TABLE t (a int, id bigserial, PRIMARY KEY (a, id)); CREATE TABLE u (t int, a smallint, FOREIGN KEY (a, t) REFERENCES t)',
        2.1e9,
        /^critical: .*u\.t, integer/,
      ],
      [
        'CREATE TABLE t (id bigserial PRIMARY KEY, a int UNIQUE); CREATE TABLE u (t bigint REFERENCES t, a int REFERENCES t (a))',
        3e9,
        /^ok/,
      ],
      ['CREATE TABLE t (id bigserial)', 3e9, /^ok/],
      ['CREATE SEQUENCE t_id_seq MAXVALUE 9 CYCLE', 9, /^ok/],
    ] as const) {
      sql(
        `CREATE SCHEMA shop; SET search_path = shop; ${definition}; SELECT setval('t_id_seq', ${value}); CHECKPOINT`,
      );
      await expect.poll(() => sequences(local)).toMatch(expected);
      sql('GRANT SELECT ON ALL SEQUENCES IN SCHEMA shop, public TO root');
      await expect.poll(() => sequences(remote)).toMatch(expected);
      sql('DROP SCHEMA shop CASCADE');
    }
    sql('REVOKE SELECT ON ALL SEQUENCES IN SCHEMA public FROM root');
    await expect.poll(() => sequences(remote)).toMatch(/^unknown: .*GRANT SELECT/);
  });

  test('TLS requires a trusted certificate', async () => {
    using files = await makeTlsFiles();
    const [plain, port] = [await freePort(), await freePort()];
    const { server: without } = await startPostgres({ port: plain });
    await using _without = without;
    const { server, sql } = await startPostgres({ port, tls: files });
    await using _server = server;
    sql("CREATE ROLE watcher LOGIN PASSWORD 'secret' IN ROLE pg_monitor");
    const login = { user: 'watcher', password: 'secret' };
    const base = { ...login, host: 'localhost', port, tls: true, socket_directory: '' };
    const { ca, otherCa } = files;
    const answerWith = async (change: Readonly<Record<string, unknown>>) => {
      using pack = await packOnMachine('postgresql', { ...base, ...change });
      const { state, reason, fix } = await pack.run();
      return [state, reason, fix, pack.facts.problem ?? ''].join(' | ');
    };
    expect(await answerWith({ tls_ca: ca })).toBe('ok |  |  | ');
    const nobody = /^missing-configuration . .*: its certificate is not trusted.* tls_ca parameter/;
    expect(await answerWith({})).toMatch(nobody);
    expect(await answerWith({ tls_ca: otherCa })).toMatch(nobody);
    expect(await answerWith({ tls_ca: ca, host: '127.0.0.1' })).toMatch(
      /^missing-configuration . cannot connect to 127\.0\.0\.1:\d+: its certificate does not match the host name/,
    );
    expect(await answerWith({ tls_ca: ca, port: plain })).toMatch(
      /The server does not support SSL connections$/,
    );
  });
});
