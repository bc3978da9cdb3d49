import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { LineBatch } from '@/server/metrics/graphite/lines/line-batch';
import { resolveLines } from '@/server/metrics/graphite/lines/resolve-lines';
import { NOT_STORED } from '@/server/metrics/storage/series-index';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import {
  addNode,
  clearSamples,
  cores,
  countOf,
  DAY_MS,
  frameOf,
  HOUR_MS,
  ingest,
  NODE,
  openStore,
  START_MS,
  storedHours,
} from './store-fixture';

let database: TestDatabase;

beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.query('DELETE FROM "Series"');
  await database.query('DELETE FROM "Node"');
  await clearSamples(database);
  await addNode(database);
});

test('series churn does not displace other series, and returning series keep their IDs', async () => {
  const clock = new FakeClock(START_MS);
  const store = await openStore(database, { clock });
  const wave = (day: number) =>
    cores(4).map((series) => ({ ...series, labels: { ...series.labels, day: String(day) } }));
  const first = await store.resolve(database, NODE, wave(0), 4);
  expect(await store.resolve(database, NODE, wave(1).slice(0, 1), 4)).toEqual([NOT_STORED]);
  for (let day = 1; day <= 10; day++) {
    clock.freeze(2 * DAY_MS);
    expect(await store.resolve(database, NODE, wave(day), 4)).not.toContain(NOT_STORED);
  }
  clock.freeze(2 * DAY_MS);
  expect(await store.resolve(database, NODE, wave(0), 4)).toEqual(first);
});

test('a series that has samples stays alive, however long ago it was announced', async () => {
  const clock = new FakeClock(START_MS);
  const store = await openStore(database, { clock });
  const [id = 0] = await store.resolve(database, NODE, cores(1), 1);
  clock.freeze(3 * DAY_MS);
  await ingest(store, database, frameOf(clock.wallMs(), { [id]: 1 }));
  clock.freeze(2 * HOUR_MS);
  await store.seal();
  const stranger = cores(2).slice(1);
  expect(await (await openStore(database, { clock })).resolve(database, NODE, stranger, 1)).toEqual(
    [NOT_STORED],
  );
});

test('a series past all retention periods is deleted with its metadata', async () => {
  const clock = new FakeClock(START_MS);
  const retention = { samples: { ageMsMax: DAY_MS }, rollUps: { ageMsMax: 10 * DAY_MS } };
  const store = await openStore(database, { clock, retention });
  const [old = 0] = await store.resolve(database, NODE, cores(1));
  await ingest(store, database, frameOf(clock.wallMs(), { [old]: 1 }));
  clock.freeze(9 * DAY_MS);
  await store.seal();
  await store.resolve(database, NODE, cores(2).slice(1));
  await store.expire();
  expect(await countOf(database, 'Series')).toBe(2);
  clock.freeze(3 * DAY_MS);
  await store.expire();
  expect(await store.rows(NODE)).toMatchObject([{ labels: { core: '1' } }]);
  expect(await store.resolve(database, NODE, cores(1))).not.toEqual([old]);
});

test('all samples of a node that was removed are deleted, and none of others', async () => {
  const clock = new FakeClock(START_MS);
  const store = await openStore(database, { clock });
  await addNode(database, 'other');
  const ids = await store.resolve(database, NODE, cores(50));
  const [kept = 0] = await store.resolve(database, 'other', cores(1));
  const samples = Object.fromEntries([...ids, kept].map((id) => [id, 1]));
  await ingest(store, database, frameOf(clock.wallMs(), samples));
  clock.freeze(2 * HOUR_MS);
  await store.seal();
  await database.query('DELETE FROM "Node" WHERE id = $1', [NODE]);
  store.forget(NODE);
  await store.expire();
  expect([
    await countOf(database, 'Series'),
    await countOf(database, 'SampleGroup'),
    await countOf(database, 'SampleWeek'),
  ]).toEqual([1, 1, 1]);
  expect((await storedHours(database)).map(({ seriesId }) => seriesId)).toEqual([kept]);
  const left = await store.samples([...ids, kept], START_MS, START_MS + HOUR_MS);
  expect([...left.values()].filter(({ times }) => times.length > 0)).toHaveLength(1);
});

test('a Graphite prefix source is deleted with its last series, and other sources remain', async () => {
  const clock = new FakeClock(START_MS);
  const retention = { samples: { ageMsMax: DAY_MS }, rollUps: { ageMsMax: DAY_MS } };
  const store = await openStore(database, { clock, retention });
  const send = async (name: string) => {
    const batch = new LineBatch();
    batch.unresolved.push({ name, atMs: clock.wallMs(), value: 1 });
    await resolveLines(batch, { database, store });
  };
  const sources = async () =>
    (await database.query('SELECT id FROM "SampleSource" ORDER BY id')).rows;
  await database.query(`INSERT INTO "SampleSource" (id, name) VALUES ('token', 'script')`);
  await send('old.up');
  clock.freeze(3 * DAY_MS);
  await send('new.up');
  await store.expire();
  expect(await sources()).toEqual([{ id: 'lines/new' }, { id: 'token' }]);
  expect(store.signs('lines/old').size).toBe(0);
  await send('old.up');
  expect(await store.rows('lines/old')).toMatchObject([{ metric: 'up' }]);
});
