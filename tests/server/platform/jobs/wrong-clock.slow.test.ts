import { expect, test } from 'vitest';
import { openSelfSignedCertificate } from '@/server/api/http/tls-self-signed';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { admin, startTestServer } from '../../../support/test-server';
import { testFolder } from '../../db/transfer/transfer-rig';
import { addNodes } from '../../fleet/nodes/fleet';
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

const DECADE_MS = 3_650 * DAY_MS;
const NO_BACKUPS = { intervalMs: 0, keep: 1 };

async function fill(database: TestDatabase): Promise<void> {
  const clock = new FakeClock(START_MS - 3 * HOUR_MS);
  await addNode(database);
  const store = await openStore(database, { clock });
  const [id = 0] = await store.resolve(database, NODE, cores(1));
  await ingest(store, database, frameOf(clock.wallMs(), { [id]: 1 }));
  clock.freeze(3 * HOUR_MS);
  await store.seal();
  await store.checkpoint();
  await store.close();
  const at = new Date(START_MS);
  await database.prisma.timelineEntry.create({
    data: { at, kind: 'server-started', actor: 'server', text: 'old' },
  });
  await database.prisma.complianceDay.create({
    data: { by: 'fleet', key: '', day: START_MS / DAY_MS, kept: 1, counted: 1 },
  });
}

function counts({ prisma }: TestDatabase): Promise<number[]> {
  return Promise.all([
    prisma.sampleGroup.count(),
    prisma.sampleWeek.count(),
    prisma.timelineEntry.count({ where: { text: 'old' } }),
    prisma.complianceDay.count(),
  ]);
}

/** Starts a server, lets its jobs run once after `runningMs`, and returns its problems. */
async function run(
  database: TestDatabase,
  wallMs: number,
  { runningMs = MINUTE_MS, jumpMs = 0 } = {},
) {
  const clock = new FakeClock(wallMs);
  await using server = await startTestServer({ database, clock, backup: NO_BACKUPS });
  clock.jumpWall(jumpMs);
  clock.freeze(runningMs);
  await clock.advance(0);
  await server.stop();
  return (await server.as(admin).health.server()).problems.join();
}

test('a clock far ahead deletes nothing before the server has run for its retention', async () => {
  await using database = await openTestDatabase();
  await fill(database);
  for (const restart of [0, 1, 2]) {
    expect(await run(database, START_MS + DECADE_MS + restart * HOUR_MS)).toContain(
      '3650 days ahead',
    );
  }
  expect(await run(database, START_MS + 3 * HOUR_MS)).not.toContain('ahead');
  await run(database, START_MS + DECADE_MS);
  await run(database, START_MS + DECADE_MS + HOUR_MS, { runningMs: 4 * DAY_MS });
  expect(await counts(database)).toEqual([1, 1, 1, 1]);

  await run(database, START_MS + DECADE_MS + 5 * DAY_MS, { runningMs: 4 * DAY_MS });
  expect(await counts(database)).toEqual([0, 1, 1, 1]);
  await run(database, START_MS + DECADE_MS + 9 * DAY_MS, { runningMs: 800 * DAY_MS });
  expect(await counts(database)).toEqual([0, 0, 0, 0]);
});

test('after a step forward, recent data keeps its full retention', async () => {
  await using database = await openTestDatabase();
  await fill(database);
  expect(await run(database, START_MS + 4 * HOUR_MS, { jumpMs: DECADE_MS })).toContain('ahead');
  await run(database, START_MS + DECADE_MS + 5 * HOUR_MS, { runningMs: 8 * DAY_MS });
  expect(await counts(database)).toEqual([0, 1, 1, 1]);
});

test('a node that last reported while the clock was ahead still becomes stale', async () => {
  const clock = new FakeClock(START_MS);
  await using server = await startTestServer({ clock, backup: NO_BACKUPS });
  await addNodes(server, [{ id: 'web-1', ageMs: 0 }], START_MS + DECADE_MS);
  await expect
    .poll(async () => {
      await clock.advance(5_000);
      return await server.database.prisma.timelineEntry.count({ where: { kind: 'node-silent' } });
    })
    .toBe(1);
});

test('a certificate that was issued while the clock was ahead is replaced, with the same key', async () => {
  using folder = testFolder();
  const early = await openSelfSignedCertificate(folder.path, [], START_MS + DECADE_MS);
  const renewed = await openSelfSignedCertificate(folder.path, [], START_MS);
  expect(renewed.notBeforeMs).toBeLessThan(START_MS);
  expect(renewed.key).toBe(early.key);
});
