// Covers: packs/mysql
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  mkdtempSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { DAY_MS } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { type PackOnMachine, packOnMachine } from './support/pack-on-machine';
import { hasPrograms, succeeds } from './support/service-program';

const SERVER = process.env.OPSBRO_TEST_MYSQLD ?? '/usr/local/mysql/bin/mysqld';
const CLIENT = SERVER.replace(/d$/, '');
const PAGE_BYTES = 16_384;
const ROWS = `WITH RECURSIVE n (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n WHERE id < 999)
  SELECT id, 'x' AS name FROM n`;

describe.runIf(process.getuid?.() === 0 && hasPrograms(SERVER, CLIENT))("Oracle's MySQL", () => {
  let directory: string;
  let server: ChildProcess;
  let ended: Promise<unknown>;

  const at = (path: string): string => join(directory, path);
  const fileOf = (table: string): string => at(`data/my@002dshop/${table}.ibd`);
  const client = (): string[] => ['--no-defaults', '-uroot', '-S', at('socket'), '-e'];
  const options = (): string[] => [
    ...['--no-defaults', '--user=root', `--datadir=${at('data')}`, `--socket=${at('socket')}`],
    ...['--skip-networking', '--mysqlx=0', '--skip-log-bin', '--performance-schema=0'],
    ...[`--log-error=${at('error.log')}`, '--innodb-buffer-pool-load-at-startup=0'],
  ];

  function sql(text: string): void {
    execFileSync(CLIENT, [...client(), text, 'my-shop'], { stdio: 'pipe' });
  }

  function create(table: string, clause = ''): void {
    sql(`CREATE TABLE ${table} (id serial, name char(200)) ${clause} ${ROWS}`);
  }

  async function start(): Promise<void> {
    server = spawn(SERVER, options(), { stdio: 'ignore' });
    ended = once(server, 'exit');
    const isReady = (): boolean => succeeds(CLIENT, ...client(), 'SELECT 1');
    await vi.waitUntil(isReady, { timeout: 240_000, interval: 500 });
  }

  async function whileStopped(change: () => void): Promise<void> {
    server.kill();
    await ended;
    change();
    await start();
  }

  function overwrite(table: string, offset: number): void {
    const file = openSync(fileOf(table), 'r+');
    writeSync(file, 'damaged', offset);
    closeSync(file);
  }

  /** The corrupt tables after enough time for a logged error to become silent. */
  async function corrupt(pack: PackOnMachine): Promise<string[]> {
    const nowMs = systemClock.wallMs();
    using wallMs = vi.spyOn(systemClock, 'wallMs');
    for (const days of [0, 1, 2]) {
      wallMs.mockReturnValue(nowMs + days * DAY_MS);
      await pack.runOf('mysql_tables');
    }
    return pack
      .factsOf('mysql_tables')
      .corrupt.map(({ name }) => name)
      .sort();
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'opsbro-mysql-'));
    execFileSync(SERVER, [...options(), '--initialize-insecure']);
    await start();
    execFileSync(CLIENT, [...client(), 'CREATE DATABASE `my-shop`']);
    create('intact');
    sql('CREATE USER limited@localhost; GRANT REFERENCES ON *.* TO limited@localhost');
  });

  afterAll(async () => {
    server.kill('SIGKILL');
    await ended;
    rmSync(directory, { recursive: true });
  });

  test('a table without a usable file is critical until the file is restored', async () => {
    using pack = await packOnMachine('mysql', { socket: at('socket') });
    for (const table of ['deleted', 'emptied', 'header']) create(table);
    create('parts', 'PARTITION BY HASH (id) PARTITIONS 2');
    expect(await corrupt(pack)).toEqual([]);
    const files = ['deleted', 'emptied', 'header', 'parts#p#p1'];
    await whileStopped(() => {
      for (const name of files) execFileSync('cp', [fileOf(name), at(name)]);
      for (const name of ['deleted', 'parts#p#p1']) rmSync(fileOf(name));
      truncateSync(fileOf('emptied'));
      overwrite('header', 200);
    });
    // The first start after a clean shutdown does not read the header.
    server.kill('SIGKILL');
    await whileStopped(() => undefined);
    expect(await corrupt(pack)).toEqual(
      ['deleted', 'emptied', 'header', 'parts'].map((table) => `my-shop.${table}`),
    );
    await pack.run();
    expect(await pack.verdicts.check('corruption')).toMatch(/^critical: .*\.ibd file is missing/);
    await whileStopped(() => {
      for (const name of files) renameSync(at(name), fileOf(name));
    });
    expect(await corrupt(pack)).toEqual([]);
  });

  test('damage that crashes the server names its table until that is dropped', async () => {
    using pack = await packOnMachine('mysql', { socket: at('socket') });
    using limited = await packOnMachine('mysql', { socket: at('socket'), user: 'limited' });
    for (const table of ['short', 'page']) create(table);
    expect([await corrupt(pack), await corrupt(limited)]).toEqual([[], []]);
    await whileStopped(() => {
      truncateSync(fileOf('short'), 8 * PAGE_BYTES);
      overwrite('page', 7 * PAGE_BYTES + 2_000);
    });
    // The second crash buries the first under its page dumps.
    for (const table of ['short', 'page']) {
      expect(() => sql(`SELECT count(name) FROM ${table}`)).toThrow('Lost connection');
      await ended;
      await start();
    }
    expect(statSync(at('error.log')).size).toBeGreaterThan(4e6);
    expect(await corrupt(pack)).toEqual(['my-shop.page', 'my-shop.short']);
    expect(await corrupt(limited)).toEqual(
      new Array(2).fill(expect.stringMatching(/^\(tablespace \d+\)$/)),
    );
    sql('DROP TABLE page');
    expect(await corrupt(pack)).toEqual(['my-shop.short']);
  });
});
