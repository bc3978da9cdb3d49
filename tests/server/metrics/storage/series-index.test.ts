import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { NOT_STORED } from '@/server/metrics/storage/series-index';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { addNode, cores, crowdedLabels, NODE, openStore } from './store-fixture';

let database: TestDatabase;
let store: SampleStore;

beforeAll(async () => {
  database = await openTestDatabase();
  await addNode(database);
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.query('DELETE FROM "Series"');
  store = await openStore(database);
});

describe('series', () => {
  test('keep their IDs on repeated lookup, in a transaction and after a restart', async () => {
    const ids = await store.resolve(database, NODE, cores(3));
    expect(new Set(ids).size).toBe(3);
    expect(await store.resolve(database, NODE, cores(3).reverse())).toEqual(ids.toReversed());
    const within = await database.transaction((sql) => store.resolve(sql, NODE, cores(3)));
    expect(within).toEqual(ids);
    expect(await (await openStore(database)).resolve(database, NODE, cores(3))).toEqual(ids);
  });

  test('announced in a transaction that rolls back are not remembered', async () => {
    const failing = database.transaction(async (sql) => {
      await store.resolve(sql, NODE, cores(1));
      throw new Error('rolled back');
    });
    await expect(failing).rejects.toThrow('rolled back');
    await store.resolve(database, NODE, cores(1));
    expect(await store.rows(NODE)).toHaveLength(1);
  });

  test('are deduplicated within an announcement', async () => {
    const [first, second] = await store.resolve(database, NODE, [...cores(1), ...cores(1)]);
    expect(first).toBe(second);
  });

  test('of several nodes are created in one batch with adjacent IDs and found again', async () => {
    await addNode(database, 'node-2');
    const both = [NODE, 'node-2'].map((nodeId) => ({ nodeId, descriptions: cores(1_500) }));
    const ids = await store.resolveAll(database, both);
    const [first = 0] = ids[0] ?? [];
    expect(ids.flat()).toEqual(Array.from({ length: 3_000 }, (_, place) => first + place));
    const later = await openStore(database);
    expect(await later.resolveAll(database, both.toReversed())).toEqual(ids.toReversed());
    expect(await later.resolve(database, 'node-2', cores(2))).toEqual(ids[1]?.slice(0, 2));
    const stranger = { nodeId: 'nobody', descriptions: cores(1) };
    await expect(store.resolveAll(database, [...both, stranger])).rejects.toThrow(/not enrolled/);
  });

  test.each([
    ['an inactive one', 0],
    ['an inactive one after the first statement', 2_200],
  ])('of a node without active series get their own IDs beside %s', async (_, place) => {
    const wanted = cores(2_500);
    const [old] = await store.resolve(database, NODE, wanted.slice(place, place + 1));
    await database.query('UPDATE "Series" SET "liveDay" = 1');
    const ids = await (await openStore(database)).resolve(database, NODE, wanted);
    const { rows } = await database.query<{ id: number; path: string }>(
      'SELECT id, path FROM "Series" WHERE "liveDay" > 1',
    );
    const pathById = new Map(rows.map(({ id, path }) => [id, path]));
    expect(ids.map((id) => pathById.get(id))).toEqual(wanted.map(({ path }) => path));
    expect(ids[place]).toBe(old);
  });

  test('that two requests or servers create at once get the same IDs', async () => {
    const stores = [store, store, await openStore(database)];
    const [ids, ...others] = await Promise.all(
      stores.map((one) => one.resolve(database, NODE, cores(50))),
    );
    expect(others).toEqual([ids, ids]);
    expect(await store.rows(NODE)).toHaveLength(50);
  });

  test('take a new unit and help under their old id', async () => {
    const [series] = cores(1);
    if (series === undefined) throw new Error('no series');
    const ids = await store.resolve(database, NODE, [series]);
    const changed = { ...series, unit: 'ratio' as const, help: 'Another help.' };
    expect(await store.resolve(database, NODE, [changed])).toEqual(ids);
    expect((await store.rows(NODE))[0]).toMatchObject({ unit: 'ratio', help: 'Another help.' });
  });

  test('beyond 10,000 per node are dropped without affecting the others', async () => {
    const most = cores(10_000);
    for (let start = 0; start < most.length; start += 2_000) {
      await store.resolve(database, NODE, most.slice(start, start + 2_000));
    }
    const [last, beyond] = await store.resolve(database, NODE, cores(10_001).slice(-2));
    expect(last).toBeGreaterThan(0);
    expect(beyond).toBe(NOT_STORED);
  });

  test.each(['a\0b', 'a\ud800b'])(
    'with text that cannot be stored (%j) are refused',
    async (core) => {
      const [series] = cores(1);
      if (series === undefined) throw new Error('no series');
      const refused = store.resolve(database, NODE, [{ ...series, labels: { core } }]);
      await expect(refused).rejects.toSatisfy(AppError.is);
    },
  );

  test('with labels too large to index are dropped without affecting the others', async () => {
    const labels = Object.fromEntries(crowdedLabels());
    const crowded = cores(1).map((series) => ({ ...series, labels }));
    const [first, second] = await store.resolve(database, NODE, [...crowded, ...cores(1)]);
    expect(first).toBe(NOT_STORED);
    expect(second).toBeGreaterThan(0);
  });

  test('of an unknown node are refused', async () => {
    await expect(store.resolve(database, 'nobody', cores(1))).rejects.toThrow(/not enrolled/);
  });

  test('that are new raise the version of their node, known ones do not', async () => {
    await store.resolve(database, NODE, cores(1));
    const version = store.seriesVersion(NODE);
    await store.resolve(database, NODE, cores(1));
    expect(store.seriesVersion(NODE)).toBe(version);
    await store.resolve(database, NODE, cores(2));
    expect(store.seriesVersion(NODE)).toBeGreaterThan(version);
  });
});

test('writing the series of one node does not scan the others', async () => {
  await database.query(
    `INSERT INTO "Node" (id, "publicKey", hostname, name)
     SELECT 'other-' || n, int4send(n), n, n FROM generate_series(1, 2000) AS n`,
  );
  await database.query('ANALYZE "Node"');
  const nodesRead = await database.transaction(async (sql) => {
    const counted = async () => {
      const { rows } = await sql.query<{ count: number }>(
        `SELECT pg_stat_get_xact_tuples_returned('"Node"'::regclass)::int4 AS count`,
      );
      return rows[0]?.count ?? Number.NaN;
    };
    const before = await counted();
    await store.resolve(sql, NODE, cores(50));
    return (await counted()) - before;
  });
  expect(nodesRead).toBeLessThan(10);
});
