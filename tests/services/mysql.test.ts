// Covers: packs/mysql
import { execFileSync } from 'node:child_process';
import { appendFileSync, chownSync, mkdtempSync, rmSync, statSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { DAY_MS } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { builtAgentPrints } from './support/built-agent';
import { holdConnections } from './support/hold-connections';
import { packOnMachine } from './support/pack-on-machine';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';
import { makeTlsFiles } from './support/tls-files';

const SERVER = '/usr/sbin/mariadbd';
const INSTALL = '/usr/bin/mariadb-install-db';
const CLIENT = '/usr/bin/mariadb';
const USER = 'mysql';

/** An empty database with Debian's defaults: root authenticates through the socket. */
let empty: string;

async function startMariadb(port: number, ...words: string[]) {
  let socket = '';
  const server = await startService({
    user: USER,
    prepare: (directory, asUser) => {
      socket = join(directory, 'socket');
      asUser('cp', '-r', empty, join(directory, 'data'));
    },
    command: (directory) => [
      SERVER,
      '--no-defaults',
      `--datadir=${directory}/data`,
      `--socket=${directory}/socket`,
      `--port=${port}`,
      '--bind-address=127.0.0.1',
      '--innodb-buffer-pool-size=32M',
      ...words,
    ],
    isReady: () => succeeds(CLIENT, '--no-defaults', '--skip-ssl', '-S', socket, '-e', 'SELECT 1'),
  });
  return { server, socket, sql: (text: string) => sql(socket, text) };
}

function sql(socket: string, text: string): string {
  const words = ['--no-defaults', '-S', socket, '-N', '-e', text];
  return execFileSync(CLIENT, words, { encoding: 'utf8', stdio: 'pipe' });
}

// Socket authentication as the database root requires the system root user.
const isReady = hasPrograms(SERVER, INSTALL, CLIENT) && process.getuid?.() === 0;

describe.runIf(isReady)('mysql', () => {
  beforeAll(() => {
    empty = mkdtempSync(join(tmpdir(), 'opsbro-mysql-'));
    const [uid, gid] = ['-u', '-g'].map((flag) => Number(execFileSync('id', [flag, USER])));
    chownSync(empty, uid ?? 0, gid ?? 0);
    const words = ['--no-defaults', `--datadir=${empty}`, '--skip-test-db'];
    const root = ['--auth-root-authentication-method=socket', '--auth-root-socket-user=root'];
    const options = { uid: uid ?? 0, gid: gid ?? 0, stdio: 'pipe', cwd: empty } as const;
    execFileSync(INSTALL, [...words, ...root], options);
  });

  afterAll(() => rmSync(empty, { recursive: true, force: true }));

  test('root needs no password, and metrics match the native client', async () => {
    const port = await freePort();
    const { server, socket, sql } = await startMariadb(port, '--max-connections=20');
    await using _server = server;
    using pack = await packOnMachine('mysql', { socket });
    expect(await pack.run()).toMatchObject({ state: 'ok', reason: '' });
    expect(pack.facts).toMatchObject({
      product: 'MariaDB',
      version: sql("SELECT SUBSTRING_INDEX(VERSION(), '-', 1)").trim(),
      read_only: false,
    });
    expect(pack.value('max_connections')).toBe(20);
    expect(pack.value('innodb_buffer_pool_size')).toBe(33_554_432);

    sql(`CREATE DATABASE shop; CREATE TABLE shop.goods (id INT PRIMARY KEY);
      INSERT INTO shop.goods VALUES (1); INSERT INTO shop.goods VALUES (2); SELECT * FROM shop.goods`);
    await pack.run();
    expect(pack.value('com_insert/s')).toBeGreaterThan(0);
    expect(pack.value('com_select/s')).toBeGreaterThan(0);
    expect(await pack.verdicts.groups()).toEqual(['mysql']);
    expect(await pack.verdicts.check('answers')).toMatch(/^ok: MariaDB \d+\.\d+\.\d+ responded in/);
    expect(await pack.verdicts.check('connections')).toMatch(/^ok: \d of 20 MySQL connections/);
    expect(await pack.verdicts.check('replication')).toBe('not for this machine');
    expect(await pack.verdicts.check('galera')).toBe('not for this machine');
    expect(sql("SHOW GLOBAL STATUS LIKE 'Aborted_clients'")).toBe('Aborted_clients\t0\n');
    expect(builtAgentPrints('mysql', { socket })).toContain('collector.mysql.available = 1');

    await server.kill();
    await pack.run();
    expect(statSync(socket).isSocket()).toBe(true);
    expect(await pack.verdicts.check('answers')).toMatch(/^critical: .*connection refused$/);
  });

  test('a password user needs only one grant, and a wrong password is reported with a fix', async () => {
    const port = await freePort();
    const { server, sql } = await startMariadb(port);
    await using _server = server;
    sql(`CREATE USER opsbro@'127.0.0.1' IDENTIFIED BY 'correct horse';
      CREATE USER opsbro@localhost IDENTIFIED BY 'correct horse'`);
    const login = { socket: '', port, user: 'opsbro', password: 'correct horse' };
    using right = await packOnMachine('mysql', login);
    expect(await right.run()).toMatchObject({ state: 'ok' });
    expect(await right.verdicts.check('permissions')).toMatch(/^warning: .*REPLICA MONITOR/);
    sql("GRANT REPLICA MONITOR ON *.* TO opsbro@'127.0.0.1', opsbro@localhost");
    await right.run();
    expect(await right.verdicts.check('permissions')).toMatch(/^ok/);
    expect(right.everything()).not.toContain('correct horse');
    using wrong = await packOnMachine('mysql', { ...login, password: 'tr0ub4dor' });
    expect(await wrong.run()).toMatchObject({
      state: 'missing-configuration',
      reason: expect.stringContaining("Access denied for user 'opsbro'"),
      fix: expect.stringContaining('opsbro packs parameters set mysql password -'),
    });
    expect(wrong.everything()).not.toContain('tr0ub4dor');
    using none = await packOnMachine('mysql', { ...login, password: '' });
    expect(await none.run()).toMatchObject({
      state: 'missing-configuration',
      fix: expect.stringContaining('needs a password'),
    });
  });

  test('a server that only returns errors is critical, and a locked account is not', async () => {
    const temporary = mkdtempSync(join(tmpdir(), 'opsbro-tmpdir-'));
    onTestFinished(() => rmSync(temporary, { recursive: true, force: true }));
    execFileSync('chown', [USER, temporary]);
    const { server, socket, sql } = await startMariadb(await freePort(), `--tmpdir=${temporary}`);
    await using _server = server;
    const verdict = async (login: Record<string, string> = {}): Promise<string> => {
      using pack = await packOnMachine('mysql', { socket, ...login });
      const { state } = await pack.run();
      return `${state}, ${await pack.verdicts.check('answers')}`;
    };
    const login = { user: 'opsbro', password: 'correct horse' };
    sql("CREATE USER opsbro@localhost IDENTIFIED BY 'correct horse' ACCOUNT LOCK");
    expect(await verdict(login)).toMatch(/^missing-configuration, unknown: /);
    sql('ALTER USER opsbro@localhost PASSWORD EXPIRE ACCOUNT UNLOCK');
    expect(await verdict(login)).toMatch(/^missing-configuration, unknown: /);
    sql("ALTER USER opsbro@localhost IDENTIFIED BY 'correct horse' REQUIRE NONE");
    sql("SET GLOBAL init_connect = 'CALL gone.audit()'");
    expect(await verdict(login)).toMatch(/^ok, critical: .*init_connect command failed/);
    sql('SET GLOBAL tmp_memory_table_size = 0');
    rmSync(temporary, { recursive: true });
    expect(await verdict()).toMatch(/^ok, critical: .*No such file or directory/);
  });

  test('a hung server is critical within one run and then recovers', async () => {
    const port = await freePort();
    const { server, sql } = await startMariadb(port);
    await using _server = server;
    sql("CREATE USER many@'127.0.0.1' IDENTIFIED BY 'x'");
    using pack = await packOnMachine('mysql', { socket: '', port, user: 'many', password: 'x' });
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(/^ok/);
    server.signal('SIGSTOP');
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(/^critical: .* timed out$/);
    server.signal('SIGCONT');
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(/^ok/);
    sql('SET GLOBAL max_connections = 10');
    using _clients = await holdConnections(port, 12);
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(/^critical: .*(Too many connections)/);
  });

  test('a replica reports its lag and why replication stopped', async () => {
    const [port, replicaPort] = [await freePort(), await freePort()];
    const source = await startMariadb(port, '--log-bin=log', '--server-id=1');
    await using _source = source.server;
    const replica = await startMariadb(replicaPort, '--server-id=2');
    await using _replica = replica.server;
    source.sql(
      "CREATE USER repl@'127.0.0.1' IDENTIFIED BY 'x'; GRANT REPLICATION SLAVE ON *.* TO repl@'127.0.0.1'",
    );
    replica.sql(`CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_PORT=${port}, MASTER_USER='repl',
      MASTER_PASSWORD='x', MASTER_LOG_FILE='log.000001', MASTER_LOG_POS=4, MASTER_CONNECT_RETRY=1; START SLAVE`);
    replica.sql("GRANT REPLICA MONITOR ON *.* TO opsbro@localhost IDENTIFIED BY 'x'");
    using pack = await packOnMachine('mysql', {
      socket: replica.socket,
      user: 'opsbro',
      password: 'x',
    });
    const running = async () => {
      await pack.run();
      return pack.value('replica_running');
    };
    await expect.poll(running).toBe(1);
    await expect
      .poll(async () => {
        await pack.run();
        return pack.value('seconds_behind_master');
      })
      .toBe(0);
    expect(pack.facts).toMatchObject({ source: `127.0.0.1:${port}` });
    expect(await pack.verdicts.check('replication')).toBe(
      'ok: MySQL replication channel default is 0 s behind',
    );

    source.sql('CREATE DATABASE shop; CREATE TABLE shop.goods (id INT PRIMARY KEY)');
    const hasTable = () => succeeds(CLIENT, '-S', replica.socket, '-e', 'SELECT 1 FROM shop.goods');
    await expect.poll(hasTable).toBe(true);
    replica.sql('INSERT INTO shop.goods VALUES (1)');
    source.sql('INSERT INTO shop.goods VALUES (1)');
    await expect.poll(running).toBe(0);
    expect(await pack.verdicts.check('replication')).toMatch(
      /^critical: MySQL replication channel default is not replicating: .*Duplicate entry/,
    );

    expect(pack.facts.replication_sources).toMatchObject([
      { name: 'default', text: `replication channel default from 127.0.0.1:${port}` },
    ]);
    replica.sql('STOP SLAVE; RESET SLAVE ALL');
    await pack.run();
    expect(pack.facts.replication_sources).toEqual([]);
  });

  test.each(['ON', 'OFF'])(
    'lock waits name their blocker, with performance_schema=%s',
    async (mode) => {
      const { server, socket, sql } = await startMariadb(
        await freePort(),
        `--performance-schema=${mode}`,
        '--performance-schema-instrument=wait/lock/metadata/%=ON',
      );
      await using _server = server;
      sql("CREATE DATABASE shop; CREATE TABLE shop.goods (name text) SELECT 'a' AS name");
      using pack = await packOnMachine('mysql', { socket, lock_wait_warning: 0 });
      const locks = () => pack.run().then(() => pack.verdicts.check('locks'));
      const connect = () =>
        createConnection({
          socketPath: socket,
          user: 'root',
          database: 'shop',
          multipleStatements: true,
        });
      const update = "UPDATE goods SET name = 'hush'";
      const known = mode === 'ON' ? ', blocked by' : '; possible blocker:';
      for (const [hold, wait, expected] of [
        [`BEGIN; ${update}`, update, 'row locks, blocked by'],
        ['BEGIN; SELECT * FROM goods', 'ALTER TABLE goods ADD id int', `metadata locks${known}`],
        ['LOCK TABLES goods WRITE', 'SELECT * FROM goods', `metadata locks${known}`],
        ['FLUSH TABLES WITH READ LOCK', update, `READ LOCK or a backup)${known}`],
      ]) {
        const [holder, waiter] = [await connect(), await connect()];
        await holder.query(hold);
        const waiting = waiter.query(wait);
        // InnoDB refreshes its list of transactions only after 100 ms without a read.
        await expect
          .poll(locks, { interval: 300 })
          .toContain(`${expected} connection ${holder.threadId} (root, idle`);
        await pack.runOf('mysql_tables');
        expect(await pack.verdicts.check('corruption')).toMatch(/^(?:ok|pending)/);
        await Promise.all([holder.end(), waiting]);
        await waiter.end();
        await expect.poll(locks, { interval: 300 }).toMatch(/^ok/);
      }
      expect(pack.everything()).not.toContain('hush');
    },
  );

  test('IDs near their limit and corrupt tables are found with the documented grants', async () => {
    const { server, socket, sql } = await startMariadb(await freePort(), '--log-error=error.log');
    await using _server = server;
    sql("CREATE DATABASE `my-shop`; CREATE USER opsbro@localhost IDENTIFIED BY 'x'");
    const shop = (text: string) => sql(`USE \`my-shop\`; ${text}`);
    using pack = await packOnMachine('mysql', { socket, user: 'opsbro', password: 'x' });
    const check = (name: string) =>
      pack.runOf('mysql_tables').then(() => pack.verdicts.check(name));
    await pack.run();
    expect(await check('locks')).toMatch(/^unknown: .*GRANT PROCESS/);
    expect(await check('sequences')).toMatch(/^pending: .*GRANT REFERENCES/);
    sql('GRANT PROCESS, REFERENCES ON *.* TO opsbro@localhost');
    for (const [type, value, expected] of [
      ['int', 2_147_483_647, /^critical: .*my-shop\.t\.id \(int\) has reached/],
      ['int unsigned', 2_147_483_647, /^ok/],
      ['tinyint', 110, /^warning: .*127/],
      ['mediumint zerofill', 16e6, /^critical: .*16777215/],
      ['bigint unsigned', 18e18, /^critical: .*18446744073709551615/],
    ] as const) {
      shop(`CREATE OR REPLACE TABLE t (id ${type} AUTO_INCREMENT KEY); INSERT t VALUES (${value})`);
      await expect.poll(() => check('sequences')).toMatch(expected);
    }
    shop('DROP TABLE t; CREATE SEQUENCE s MAXVALUE 100 NOCACHE; DO SETVAL(s, 99)');
    await expect.poll(() => check('sequences')).toMatch(/^pending: .*GRANT SELECT/);
    shop('GRANT SELECT ON s TO opsbro@localhost');
    await expect.poll(() => check('sequences')).toMatch(/^critical: .*sequence my-shop\.s /);

    expect(await check('corruption')).toMatch(/^ok/);
    const damage = (file: string) => truncateSync(join(server.directory, 'data/my@002dshop', file));
    shop('CREATE TABLE closed (id serial) ENGINE = Aria; FLUSH TABLES');
    damage('closed.MAI');
    await expect.poll(() => check('corruption')).toMatch(/^critical: .*closed cannot be opened/);
    shop(`REPAIR TABLE closed USE_FRM; CREATE TABLE used (id serial) ENGINE = MyISAM SELECT seq AS id FROM seq_1_to_5000;
      FLUSH TABLES; SELECT count(*) FROM used`);
    damage('used.MYI');
    expect(() => shop('INSERT used VALUES ()')).toThrow(/corrupt/);
    await expect.poll(() => check('corruption')).toMatch(/^critical: .*my-shop\.used is corrupt/);
  });

  test('logged corruption outlasts silence and a failed check, and ends with a repair', async () => {
    const { server, socket, sql } = await startMariadb(
      await freePort(),
      '--log-error=error.log',
      '--myisam-recover-options=OFF',
      '--default-time-zone=+05:00',
    );
    await using _server = server;
    const wallMs = vi.spyOn(systemClock, 'wallMs');
    onTestFinished(() => wallMs.mockRestore());
    using pack = await packOnMachine('mysql', { socket });
    const corrupt = async () => {
      for (let run = 0; run < 3; run++) {
        wallMs.mockReturnValue(systemClock.wallMs() + DAY_MS);
        await pack.runOf('mysql_tables');
      }
      return pack.factsOf('mysql_tables').corrupt;
    };
    sql('CREATE DATABASE shop');
    for (const repair of ['REPAIR TABLE t USE_FRM', 'CHECK TABLE t', 'DROP TABLE t']) {
      // Table times have a resolution of one second.
      sql(`USE shop; CREATE OR REPLACE TABLE t (id serial) ENGINE = MyISAM SELECT seq AS id FROM seq_1_to_5000;
        FLUSH TABLES; SELECT count(*) FROM t; DO SLEEP(1)`);
      expect(await corrupt()).toEqual([]);
      truncateSync(join(server.directory, 'data/shop/t.MYI'), 2_048);
      expect(() => sql('INSERT shop.t VALUES ()')).toThrow(/corrupt/);
      expect(await corrupt()).toMatchObject([{ name: 'shop.t', silent: true }]);
      sql(`USE shop; ${repair}`);
      expect(await corrupt()).toHaveLength(repair.startsWith('CHECK') ? 1 : 0);
    }

    const logError = (table: string) =>
      appendFileSync(
        join(server.directory, 'data/error.log'),
        `${new Date().toISOString()} 0 [ERROR] InnoDB: Failed to read page 4 from file './shop/${table}.ibd'\n`,
      );
    for (const engine of ['InnoDB', 'MyISAM', 'Aria']) {
      sql(`CREATE OR REPLACE TABLE shop.t (id int) ENGINE = ${engine}; DO SLEEP(1)`);
      logError('t');
      expect(await corrupt()).toHaveLength(1);
      for (const change of ["COMMENT 'a'", 'ALTER id SET DEFAULT 1', 'RENAME COLUMN id TO n']) {
        sql(`ALTER TABLE shop.t ${change}`);
        expect(await corrupt(), `${engine} ${change}`).toHaveLength(1);
      }
      sql('ALTER TABLE shop.t FORCE');
      expect(await corrupt(), engine).toEqual([]);
    }

    logError('first');
    await corrupt();
    for (let table = 0; table < 60; table++) logError(`t${table}`);
    expect((await corrupt()).map(({ name }) => name)).toEqual(
      expect.arrayContaining(['shop.first', '(others)']),
    );
  });

  test('TLS requires a trusted certificate', async () => {
    using files = await makeTlsFiles();
    const [plain, port] = [await freePort(), await freePort()];
    const { server: without } = await startMariadb(plain, '--skip-ssl');
    await using _without = without;
    const own = [`--ssl-cert=${files.cert}`, `--ssl-key=${files.key}`, `--ssl-ca=${files.ca}`];
    const { server, sql } = await startMariadb(port, ...own);
    await using _server = server;
    sql("CREATE USER watcher@'%' IDENTIFIED BY 'secret'");
    sql("GRANT PROCESS ON *.* TO watcher@'%'");
    const login = { user: 'watcher', password: 'secret' };
    const base = { ...login, host: 'localhost', port, tls: true, socket: '' };
    const { ca, otherCa } = files;
    const answerWith = async (change: Readonly<Record<string, unknown>>) => {
      using pack = await packOnMachine('mysql', { ...base, ...change });
      const { state, reason, fix } = await pack.run();
      return [state, reason, fix, pack.facts.problem ?? ''].join(' | ');
    };
    expect(await answerWith({ tls_ca: ca })).toBe('ok |  |  | ');
    const nobody = /^missing-configuration . .*: its certificate is not trusted.* tls_ca parameter/;
    expect(await answerWith({})).toMatch(nobody);
    expect(await answerWith({ tls_ca: otherCa })).toMatch(nobody);
    expect(await answerWith({ tls_ca: ca, host: '127.0.0.1' })).toMatch(
      /^missing-configuration . TLS requires a host name that matches the certificate/,
    );
    expect(await answerWith({ tls_ca: ca, port: plain })).toMatch(
      /Server does not support secure connection$/,
    );
  });
});
