import { expect, test } from 'vitest';
import type { Retention } from '@/server/metrics/storage/retention';
import { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { RetentionJob } from '@/server/platform/jobs/retention-job';
import { WatchedClock } from '@/server/platform/jobs/watched-clock';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, quietLog, type TestDatabase } from '../../../support/test-database';
import { admin, startTestServer } from '../../../support/test-server';
import {
  addNode,
  cores,
  DAY_MS,
  frameOf,
  HOUR_MS,
  ingest,
  MINUTE_MS,
  NODE,
  openStore,
  START_MS,
} from '../../metrics/storage/store-fixture';

const YEAR_MS = 365 * DAY_MS;
/** Longer than the seven days for which any new time is distrusted. */
const RETENTION: Retention = {
  samples: { ageMsMax: 20 * DAY_MS },
  rollUps: { ageMsMax: 40 * DAY_MS },
};

/** A sample store with its retention job. Disposing of it saves no state, as in a crash. */
async function boot(database: TestDatabase, wallMs: number, retention = RETENTION) {
  const time = new FakeClock(wallMs);
  const clock = new WatchedClock(time);
  const lifecycle = new Lifecycle();
  const store = await openStore(database, { clock, retention });
  lifecycle.onExpire('samples', (nowMs) => store.expire(nowMs));
  const claim = { isHeld: true };
  const job = new RetentionJob({ database, clock, log: quietLog, claim, lifecycle });
  await job.watchClock();
  const [id = 0] = await store.resolve(database, NODE, cores(1));
  return {
    time,
    clock,
    job,
    claim,
    store,
    write: (value: number) => ingest(store, database, frameOf(clock.wallMs(), { [id]: value })),
    async step(byMs: number) {
      time.jumpWall(byMs);
      await expect.poll(() => clock.wallMs()).toBe(time.wallMs());
    },
    /** Runs the maintenance tasks after `durationMs`, and returns the stored values. */
    async run(durationMs: number): Promise<number[]> {
      time.freeze(durationMs);
      await store.seal();
      await store.checkpoint();
      await job.poll();
      const found = await store.samples([id], 0, START_MS + 2 * YEAR_MS);
      return [...(found.get(id)?.values ?? [])].sort((a, b) => a - b);
    },
    async [Symbol.asyncDispose]() {
      await lifecycle.stop();
      await store.close();
    },
  };
}

/** A database on which a server ran until `START_MS`. */
async function usedDatabase(): Promise<TestDatabase> {
  const database = await openTestDatabase();
  await addNode(database);
  await using server = await boot(database, START_MS - HOUR_MS);
  await server.run(HOUR_MS);
  return database;
}

test('a step back between two runs of the job does not shorten retention', async () => {
  await using database = await usedDatabase();
  await using server = await boot(database, START_MS);
  await server.step(-YEAR_MS);
  await server.write(1);
  server.time.jumpWall(YEAR_MS);
  expect(await server.run(20 * DAY_MS - MINUTE_MS)).toEqual([1]);
  expect(await server.run(4 * HOUR_MS)).toEqual([]);
});

test('a start in the past and a correction during downtime do not shorten retention', async () => {
  await using database = await usedDatabase();
  {
    await using server = await boot(database, START_MS - 3 * DAY_MS);
    await server.write(1);
  }
  await using server = await boot(database, START_MS + MINUTE_MS);
  expect(await server.run(19 * DAY_MS)).toEqual([1]);
  expect(await server.run(2 * DAY_MS)).toEqual([]);
});

test('a clock that is behind for weeks expires samples on time, across restarts', async () => {
  await using database = await usedDatabase();
  {
    await using server = await boot(database, START_MS - YEAR_MS);
    await server.write(1);
    await server.run(HOUR_MS);
    expect(await server.run(15 * DAY_MS)).toEqual([1]);
  }
  {
    await using server = await boot(database, START_MS - YEAR_MS + 15 * DAY_MS + HOUR_MS);
    await server.write(2);
    expect(await server.run(6 * DAY_MS)).toEqual([2]);
  }
  await using server = await boot(database, START_MS + 21 * DAY_MS + HOUR_MS);
  await server.run(HOUR_MS);
  expect(await server.run(13 * DAY_MS)).toEqual([2]);
  expect(await server.run(2 * DAY_MS)).toEqual([]);
});

test('a machine restored with its old date keeps the samples from before the correction', async () => {
  await using database = await usedDatabase();
  {
    await using server = await boot(database, START_MS);
    await server.write(1);
    server.time.jumpWall(YEAR_MS);
    await server.run(HOUR_MS);
  }
  await using server = await boot(database, START_MS + YEAR_MS + HOUR_MS);
  expect(await server.run(19 * DAY_MS)).toEqual([1]);
  expect(await server.run(2 * DAY_MS)).toEqual([]);
});

test('a clock that is behind at every boot does not postpone the expiry of other samples', async () => {
  await using database = await usedDatabase();
  let stored: number[] = [];
  for (const week of [0, 1, 2, 3, 4]) {
    await using server = await boot(database, (10 + 30 * week) * DAY_MS);
    await server.write(week);
    server.time.jumpWall(START_MS + week * 7 * DAY_MS - server.time.wallMs());
    await server.write(10 + week);
    stored = await server.run(7 * DAY_MS);
  }
  expect(stored).toEqual([3, 4, 13, 14]);
});

test('a step that is first seen inside a transaction is recorded', async () => {
  await using database = await usedDatabase();
  {
    await using server = await boot(database, START_MS);
    server.time.jumpWall(-YEAR_MS);
    await database.transaction((sql) => sql.query('SELECT $1::float8', [server.clock.wallMs()]));
    await server.step(0);
    await server.write(1);
  }
  await using server = await boot(database, START_MS + MINUTE_MS);
  expect(await server.run(19 * DAY_MS)).toEqual([1]);
});

test('a server that does not run the job also protects its misdated samples', async () => {
  await using database = await usedDatabase();
  {
    await using server = await boot(database, START_MS);
    server.claim.isHeld = false;
    await server.step(-YEAR_MS);
    await server.write(1);
    await server.run(MINUTE_MS);
    expect(server.job.problems().join()).toContain('365 days behind');
  }
  await using server = await boot(database, START_MS + MINUTE_MS);
  expect(await server.run(19 * DAY_MS)).toEqual([1]);
  expect(await server.run(2 * DAY_MS)).toEqual([]);
});

test('raw samples are queried while the clock is before the last expiry', async () => {
  await using database = await usedDatabase();
  await using server = await boot(database, START_MS);
  await server.write(1);
  expect(await server.run(21 * DAY_MS)).toEqual([]);
  await server.step(-YEAR_MS);
  expect(server.store.beginMs()).toBe(server.time.wallMs() - 20 * DAY_MS);
});

test.each([
  ['a new installation that starts a year behind', openTestDatabase, START_MS - YEAR_MS],
  ['a machine that is restored with its old date', usedDatabase, START_MS],
  ['a clock that is behind by less than the downtime', usedDatabase, START_MS + 100 * DAY_MS],
])('%s loses nothing when the clock is corrected during a stop', async (_, open, wrongMs) => {
  await using database = await open();
  if (open === openTestDatabase) await addNode(database);
  {
    await using server = await boot(database, wrongMs);
    await server.write(1);
    await server.run(DAY_MS);
  }
  await using server = await boot(database, START_MS + YEAR_MS);
  await server.run(HOUR_MS);
  expect(await server.run(18 * DAY_MS)).toEqual([1]);
  expect(await server.run(2 * DAY_MS)).toEqual([]);
});

test('a crash before a step back is recorded loses nothing', async () => {
  await using database = await usedDatabase();
  {
    await using server = await boot(database, START_MS);
    await database.query('ALTER TABLE "JobState" ADD CONSTRAINT crashed CHECK (false) NOT VALID');
    server.time.jumpWall(-YEAR_MS);
    await server.write(1);
  }
  await database.query('ALTER TABLE "JobState" DROP CONSTRAINT crashed');
  await using server = await boot(database, START_MS + MINUTE_MS);
  expect(await server.run(19 * DAY_MS)).toEqual([1]);
  expect(await server.run(2 * DAY_MS)).toEqual([]);
});

test('the data of an earlier release outlasts a clock that stays ahead', async () => {
  await using database = await usedDatabase();
  {
    await using server = await boot(database, START_MS);
    await server.write(1);
    await server.run(3 * HOUR_MS);
  }
  await database.query('DELETE FROM "JobState"');
  await using server = await boot(database, START_MS + YEAR_MS);
  await server.run(HOUR_MS);
  expect(await server.run(19 * DAY_MS)).toEqual([1]);
  expect(await server.run(2 * DAY_MS)).toEqual([]);
});

test('small steps do not change retention, and downtime does not count towards it', async () => {
  await using database = await usedDatabase();
  {
    await using server = await boot(database, START_MS);
    for (const stepMs of [-5 * MINUTE_MS, 5 * MINUTE_MS]) {
      server.time.jumpWall(stepMs);
      await server.write(1);
      await server.run(HOUR_MS);
    }
    expect(server.job.problems()).toEqual([]);
  }
  await using server = await boot(database, START_MS + 3 * DAY_MS);
  await server.run(HOUR_MS);
  expect(await server.run(19 * DAY_MS)).toEqual([1, 1]);
  expect(await server.run(DAY_MS + HOUR_MS)).toEqual([]);
});

test.each([
  ['a year behind', [0, 0, 0, -365]],
  ['a year behind, then correct', [0, 0, -365, 0]],
  ['a month behind', [0, 0, -30, -30]],
  ['a year ahead, then correct', [365, 365, 0, 0]],
  ['a week ahead, then correct', [0, 7, 0, 0]],
  ['correct, with downtime', [0, 0, 3, 3]],
])('a size limit keeps the last samples that were stored with a clock %s', async (_, days) => {
  await using database = await usedDatabase();
  const retention = { ...RETENTION, samples: { ...RETENTION.samples, sizeBytesMax: 250 } };
  let stored: number[] = [];
  for (const [value, offset] of days.entries()) {
    const wallMs = START_MS + offset * DAY_MS + value * 3 * HOUR_MS;
    await using server = await boot(database, wallMs, retention);
    await server.write(value);
    stored = await server.run(3 * HOUR_MS);
    // Queries read the raw samples that are kept, and roll-ups before them.
    expect(server.store.beginMs()).toBeLessThanOrEqual(wallMs);
    if (value === 3 && days[2] === offset && days[1] === offset)
      expect(server.store.beginMs()).toBeGreaterThan(wallMs - 6 * HOUR_MS);
  }
  expect(stored).toEqual([2, 3]);
});

test('a crash loop does not fill the clock records', async () => {
  await using database = await usedDatabase();
  const before = await database.prisma.jobState.count();
  for (let restart = 0; restart < 20; restart++) {
    await using _ = await boot(database, START_MS + restart * MINUTE_MS);
  }
  expect(await database.prisma.jobState.count()).toBeLessThanOrEqual(before + 2);
});

test('a server reports a clock that is behind, and keeps the events of that time', async () => {
  await using database = await usedDatabase();
  const { prisma } = database;
  const clock = new FakeClock(START_MS - 10 * YEAR_MS);
  const at = new Date(clock.wallMs());
  const day = Math.floor(clock.wallMs() / DAY_MS);
  const counts = () =>
    Promise.all([
      prisma.timelineEntry.count({ where: { text: 'misdated' } }),
      prisma.complianceDay.count({ where: { key: 'misdated' } }),
    ]);
  async function run(runningMs: number): Promise<string> {
    const errors: unknown[] = [];
    const error: typeof quietLog.error = (text, fields) => {
      if (text === 'retention failed') errors.push(fields);
    };
    const log: typeof quietLog = { ...quietLog, error, part: () => log };
    const backup = { intervalMs: 0, keep: 1 };
    await using server = await startTestServer({ database, clock, log, backup });
    clock.freeze(runningMs);
    await clock.advance(0);
    await server.stop();
    expect(errors).toEqual([]);
    return (await server.as(admin).health.server()).problems.join();
  }
  await prisma.timelineEntry.create({
    data: { at, kind: 'server-started', actor: 'server', text: 'misdated' },
  });
  await prisma.complianceDay.create({
    data: { by: 'group', key: 'misdated', day, kept: 1, counted: 1 },
  });
  expect.soft(await run(MINUTE_MS)).toContain('3650 days behind');
  clock.jumpWall(10 * YEAR_MS);
  expect(await run(DAY_MS)).not.toContain('behind');
  expect(await counts()).toEqual([1, 1]);
  await run(3 * YEAR_MS);
  expect(await counts()).toEqual([0, 0]);
});
