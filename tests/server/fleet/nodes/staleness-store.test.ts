import { expect, test, vi } from 'vitest';
import { recordStatuses, recordUnwatched } from '@/server/fleet/nodes/node-event-store';
import { markReturned, markStale } from '@/server/fleet/nodes/staleness-store';
import { openTestDatabase } from '../../../support/test-database';
import { onPostgres } from '../../../support/test-postgres';
import { addNode } from '../../metrics/storage/store-fixture';

test.skipIf(!onPostgres)(
  'a node whose report is being written is skipped until the next poll',
  async () => {
    await using database = await openTestDatabase();
    for (const id of ['busy', 'free']) await addNode(database, id);
    await database.query('UPDATE "Node" SET "lastReportAt" = $1, "admissionAt" = $1', [
      new Date(0),
    ]);
    const [locked, written] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const writing = database.transaction(async (sql) => {
      await sql.query(`UPDATE "Node" SET load1 = 1 WHERE id = 'busy'`);
      locked.resolve();
      await written.promise;
    });
    await locked.promise;
    const now = new Date();
    expect(await markStale(database, now, now)).toMatchObject([{ id: 'free' }]);
    await recordStatuses(database, now, now);
    expect(await database.prisma.nodeEvent.findMany()).toMatchObject([{ nodeId: 'free' }]);
    written.resolve();
    await writing;
    expect(await markStale(database, now, now)).toMatchObject([{ id: 'busy' }]);
    expect(await markReturned(database, new Date(0), now)).toHaveLength(2);
  },
);

test.skipIf(!onPostgres)(
  'an outage is recorded for all nodes regardless of report write order',
  async () => {
    await using database = await openTestDatabase();
    for (const id of ['first', 'second']) await addNode(database, id);
    await database.query(`UPDATE "Node" SET "recordedState" = 'live'`);
    const [locked, waited] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const writing = database.transaction(async (sql) => {
      await sql.query(`UPDATE "Node" SET load1 = 1 WHERE id = 'second'`);
      locked.resolve();
      await waited.promise;
      await sql.query(`UPDATE "Node" SET load1 = 1 WHERE id = 'first'`);
    });
    await locked.promise;
    const recording = database.transaction((sql) => recordUnwatched(sql, 0));
    await vi.waitUntil(
      async () => (await database.query('SELECT FROM pg_locks WHERE NOT granted')).rows.length > 0,
    );
    waited.resolve();
    await Promise.all([writing, recording]);
    expect(await database.prisma.nodeEvent.count({ where: { state: 'unwatched' } })).toBe(2);
  },
);
