import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { Maintenance } from '@/server/db/maintenance';
import { FakeClock } from '../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../support/test-database';
import { onPostgres } from '../../support/test-postgres';
import { type RecordingLog, recordingLog } from './recording-log';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

let database: TestDatabase;
let clock: FakeClock;
let log: RecordingLog;
let waiting: number;
let hasSpace: boolean;
/** Overrides the WAL size since the last checkpoint. */
let walBytes: number | undefined;
let maintenance: Maintenance;
beforeEach(async () => {
  // The database's own maintenance must not get ahead of the one under test.
  database = await openTestDatabase({ clock: new FakeClock() });
  clock = new FakeClock();
  log = recordingLog();
  waiting = 0;
  hasSpace = true;
  walBytes = undefined;
  maintenance = new Maintenance({
    ask: async <Row>(text: string) => {
      const { rows } = await database.query<Row>(text);
      const isMeasured = walBytes !== undefined && text.includes('AS "walBytes"');
      return isMeasured ? rows.map((row) => ({ ...row, walBytes })) : rows;
    },
    waiting: () => waiting,
    hasSpace: () => hasSpace,
    clock,
    log,
  });
  await maintenance.start();
  expect(maintenance.sizeBytes).toBeGreaterThan(1024 * 1024);
});
afterEach(async () => {
  maintenance.stop();
  await database.close();
});

/** Advances time and waits for due tasks. */
async function pass(durationMs: number): Promise<void> {
  // Advance in one step, or a fast poll would finish before the time has elapsed.
  clock.freeze(durationMs);
  await clock.advance(0);
  await vi.waitFor(() => expect(clock.pendingTimers).toBe(1), 10_000);
}

/** Statements run since the last call. */
function statements(): unknown[] {
  const lines = log.lines.splice(0);
  expect(lines.filter(({ level }) => level === 'warn')).toEqual([]);
  return lines.map(({ fields: { statement } }) => statement);
}

async function write(rows: number): Promise<void> {
  await database.query(
    `INSERT INTO "SampleJournal" (data)
     SELECT decode(repeat(md5(n::text), 512), 'hex') FROM generate_series(1, ${rows}) AS n`,
  );
}

/** PostgreSQL has background processes for it. */
describe.skipIf(onPostgres)('maintenance', () => {
  test('writes a checkpoint after five minutes with work, and none without', async () => {
    await write(1);
    await pass(4 * MINUTE_MS);
    expect(statements()).toEqual([]);
    await pass(MINUTE_MS);
    expect(statements()).toEqual(['CHECKPOINT']);
    await pass(20 * MINUTE_MS);
    expect(statements()).toEqual([]);
  });

  test('defers tasks that write while disk space is low', async () => {
    hasSpace = false;
    await write(1);
    await pass(2 * HOUR_MS);
    expect(statements()).toEqual([]);
    hasSpace = true;
    await pass(MINUTE_MS / 2);
    expect(statements()).toContain('CHECKPOINT');
  });

  test('writes a checkpoint at the next poll after heavy writes', async () => {
    await pass(MINUTE_MS / 2);
    expect(statements()).toEqual([]);
    walBytes = 64 * 1024 * 1024;
    await pass(MINUTE_MS / 2);
    expect(statements()).toEqual(['CHECKPOINT']);
  });

  test('vacuums the hot tables every hour and all of them every day', async () => {
    await database.query(
      `INSERT INTO "Node" (id, name, hostname, "publicKey")
       SELECT n, n, n, decode(md5(n::text), 'hex') FROM generate_series(1, 50) AS n`,
    );
    await pass(HOUR_MS);
    expect(statements()).toEqual([
      'CHECKPOINT',
      'VACUUM (ANALYZE) "Node"',
      'VACUUM (ANALYZE) "AgentEpoch"',
      'VACUUM (ANALYZE) "NodeCollector"',
      'VACUUM (ANALYZE) "NodeCheck"',
      'VACUUM (ANALYZE) "SampleJournal"',
    ]);
    const { rows } = await database.query(
      `SELECT reltuples::int AS rows FROM pg_class WHERE relname = 'Node'`,
    );
    expect(rows).toEqual([{ rows: 50 }]);
    await pass(23 * HOUR_MS);
    expect(statements()).toContain('VACUUM (ANALYZE) "TimelineEntry"');
  });

  test('analyzes a table that grew, once, and vacuums a journal that grew or was replaced', async () => {
    const counted = async (work: Promise<unknown>) => {
      await work;
      await database.query('SELECT pg_stat_force_next_flush()');
      await pass(MINUTE_MS);
      return statements();
    };
    expect(await counted(write(2_100))).toEqual([
      'ANALYZE "SampleJournal"',
      'VACUUM (TRUNCATE false) "SampleJournal"',
    ]);
    expect(await counted(write(10))).toEqual([]);
    expect(await counted(database.query('DELETE FROM "SampleJournal"'))).toEqual([
      'VACUUM (TRUNCATE false) "SampleJournal"',
    ]);
  });

  test('yields to waiting queries for a bounded time', async () => {
    await write(1);
    waiting = 3;
    await clock.advance(5 * MINUTE_MS);
    await vi.waitFor(async () => {
      await clock.advance(100);
      expect(statements()).toEqual(['CHECKPOINT']);
    }, 60_000);
    expect(clock.nowMs() - 5 * MINUTE_MS).toBeGreaterThanOrEqual(5_000);
  });

  test('retries after a database error', async () => {
    await write(1);
    const query = vi.spyOn(database, 'query').mockRejectedValueOnce(new Error('recovering'));
    await pass(MINUTE_MS / 2);
    expect(log.messages('warn')).toEqual(['database maintenance failed']);
    query.mockRestore();
    log.lines.length = 0;
    await pass(5 * MINUTE_MS);
    expect(statements()).toEqual(['CHECKPOINT']);
  });
});
