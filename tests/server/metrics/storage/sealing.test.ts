import * as fc from 'fast-check';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { seededRandom } from '@/common/base/random';
import type { Database, SqlValue } from '@/server/db/database';
import type { SeriesFrame } from '@/server/metrics/storage/sample-store';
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
  type Ledger,
  ledgerOf,
  MINUTE_MS,
  NODE,
  naiveHours,
  openStore,
  plain,
  readLedger,
  remember,
  SECOND_MS,
  START_MS,
  storedHours,
} from './store-fixture';

let database: TestDatabase;
let ids: number[];

beforeAll(async () => {
  database = await openTestDatabase();
  await addNode(database);
  ids = await (await openStore(database)).resolve(database, NODE, cores(3));
});
afterAll(() => database.close());
beforeEach(() => clearSamples(database));

describe('sealing', () => {
  test('at any point in a stream with repeats, gaps and backfill does not change query results', async () => {
    const runs = fc.property(fc.nat(), fc.array(fc.nat(29), { maxLength: 6 }), checkStream);
    await fc.assert(runs, { numRuns: 15 });
  });

  test('exposes late samples even if their hour was read before', async () => {
    const clock = new FakeClock(START_MS);
    const store = await openStore(database, { clock });
    const [first = 0, second = 0] = ids;
    const read = async () => {
      const found = await store.samples([first, second], START_MS, START_MS + HOUR_MS);
      return [first, second].map((id) => [...(found.get(id)?.values ?? [])]);
    };
    await ingest(store, database, frameOf(START_MS, { [first]: 1 }));
    await clock.advance(HOUR_MS + 3 * MINUTE_MS);
    await store.seal();
    expect(await read()).toEqual([[1], []]);
    await ingest(store, database, frameOf(START_MS + SECOND_MS, { [first]: 2, [second]: 3 }));
    expect(await read()).toEqual([[1, 2], [3]]);
    await store.seal();
    expect(store.stats().openSamples).toBe(0);
    expect(await read()).toEqual([[1, 2], [3]]);
  });

  test('keeps samples that arrive while their hour is being written', async () => {
    const clock = new FakeClock(START_MS);
    let onCommit = () => {};
    const busy: Database = {
      ...database,
      async transaction(work) {
        const result = await database.transaction(work);
        onCommit();
        return result;
      },
    };
    const store = await openStore(busy, { clock });
    const frames = [frameOf(START_MS, all(1)), frameOf(START_MS + 10 * SECOND_MS, all(2))];
    await ingest(store, database, ...frames);
    const late = [frameOf(START_MS, all(3)), frameOf(START_MS + 20 * SECOND_MS, all(4))];
    const append = store.prepare(late);
    await store.journal(database, append);
    await clock.advance(2 * HOUR_MS);

    onCommit = () => store.apply(append);
    await store.seal();
    const expected = ledgerOf([...frames, ...late]);
    expect(await readLedger(store, START_MS, START_MS + MINUTE_MS)).toEqual(expected);
    onCommit = () => {};
    await store.seal();
    expect(await readLedger(store, START_MS, START_MS + MINUTE_MS)).toEqual(expected);
    expect(await storedHours(database)).toEqual(naiveHours(expected));
  });

  test('hides no sample from a query that is under way', async () => {
    const clock = new FakeClock(START_MS);
    let onRead = async () => {};
    const busy: Database = {
      ...database,
      async query<Row>(text: string, values?: readonly SqlValue[]) {
        const result = await database.query<Row>(text, values);
        if (text.includes('FROM "SampleGroup"')) await onRead();
        return result;
      },
    };
    const store = await openStore(busy, { clock });
    const frames = [frameOf(START_MS, all(1))];
    await ingest(store, database, ...frames);
    await clock.advance(2 * HOUR_MS);
    onRead = () => store.seal();
    const during = await readLedger(store, START_MS, START_MS + MINUTE_MS);
    expect(store.stats().sealedChunks).toBe(3);
    expect(during).toEqual(ledgerOf(frames));
  });

  test('leaves the journal empty after a checkpoint', async () => {
    const clock = new FakeClock(START_MS);
    const store = await openStore(database, { clock });
    await ingest(store, database, frameOf(START_MS, all(1)));
    await clock.advance(2 * HOUR_MS);
    await store.seal();
    await store.checkpoint();
    expect(store.stats()).toMatchObject({ journalRows: 0, journalBytes: 0, openSamples: 0 });
    const { rows } = await database.query('SELECT id FROM "SampleJournal"');
    expect(rows).toEqual([]);
  });

  test('keeps an hour open for two minutes after its end', async () => {
    const clock = new FakeClock(START_MS);
    const store = await openStore(database, { clock });
    await ingest(store, database, frameOf(START_MS, all(1)));
    await clock.advance(HOUR_MS + MINUTE_MS);
    await store.seal();
    expect(store.stats().sealedChunks).toBe(0);
    await clock.advance(MINUTE_MS);
    await store.seal();
    expect(store.stats().sealedChunks).toBe(3);
  });

  test('does not wait for the end of the hour when memory is short', async () => {
    const clock = new FakeClock(START_MS);
    const store = await openStore(database, { clock, openBytesMax: 0 });
    const frames = [1, 2, 3].map((value) => frameOf(START_MS + value * SECOND_MS, all(value)));
    for (const frame of frames) {
      await ingest(store, database, frame);
      await store.seal();
      expect(store.stats()).toMatchObject({ openSamples: 0, openBytes: 0, openSeries: 0 });
    }
    const expected = ledgerOf(frames);
    expect(await readLedger(store, START_MS, START_MS + MINUTE_MS)).toEqual(expected);
    expect(await storedHours(database)).toEqual(naiveHours(expected));
  });

  test('bounds an hour that is back-filled again and again, and counts what is left out', async () => {
    const clock = new FakeClock(START_MS + 2 * HOUR_MS);
    const store = await openStore(database, { clock });
    const [id = 0] = ids;
    for (let round = 0; round < 5; round++) {
      const frames = Array.from({ length: 16_000 }, (_, index) =>
        frameOf(START_MS + index * 100 + round, { [id]: round }),
      );
      await ingest(store, database, ...frames);
      await store.seal();
    }
    const [hour] = await storedHours(database);
    expect(hour?.count).toBe(16_384);
    expect(store.stats().refused['too-many']).toBe(16_000 + 16_000 * 4 - 16_384);
  });

  test('of a series that was deleted meanwhile drops its samples and keeps the others', async () => {
    const clock = new FakeClock(START_MS);
    const store = await openStore(database, { clock });
    await addNode(database, 'gone');
    const [gone = 0] = await store.resolve(database, 'gone', cores(1));
    await ingest(store, database, frameOf(START_MS, { ...all(1), [gone]: 1 }));
    await database.query('DELETE FROM "Series" WHERE id = $1', [gone]);
    store.forget('gone');
    await clock.advance(2 * HOUR_MS);
    await store.seal();
    expect((await storedHours(database)).map(({ seriesId }) => seriesId)).toEqual(ids);
    expect(store.stats().openSamples).toBe(0);
  });

  test('replaces a damaged chunk of the same hour instead of stopping for ever', async () => {
    const clock = new FakeClock(START_MS);
    const store = await openStore(database, { clock });
    await ingest(store, database, frameOf(START_MS, all(1)));
    await clock.advance(2 * HOUR_MS);
    await store.seal();
    await database.query(`UPDATE "SampleGroup" SET data = '\\x0102'`);
    await ingest(store, database, frameOf(START_MS, all(2)));
    await store.seal();
    const kept = await readLedger(store, START_MS, START_MS + MINUTE_MS);
    expect(kept).toEqual(ledgerOf([frameOf(START_MS, all(2))]));
  });
});

describe('retention', () => {
  test('deletes chunks before roll-ups, and only what is too old', async () => {
    const clock = new FakeClock(START_MS);
    const retention = { samples: { ageMsMax: DAY_MS }, rollUps: { ageMsMax: 10 * DAY_MS } };
    const store = await openStore(database, { clock, retention });
    await ingest(store, database, frameOf(START_MS, all(1)));
    await clock.advance(7 * DAY_MS + 2 * HOUR_MS);
    await store.seal();
    await ingest(store, database, frameOf(START_MS + 7 * DAY_MS, all(2)));
    await clock.advance(2 * HOUR_MS);
    await store.seal();

    await store.expire();
    const weeksOf = async () => (await storedHours(database)).map(({ sum }) => sum);
    expect(await countOf(database, 'SampleGroup')).toBe(1);
    expect(await weeksOf()).toEqual([1, 2, 1, 2, 1, 2]);

    await clock.advance(10 * DAY_MS);
    await store.expire();
    expect(await countOf(database, 'SampleGroup')).toBe(0);
    expect(await weeksOf()).toEqual([2, 2, 2]);
  });
});

test('the size limit evicts the oldest samples first and keeps their hourly rollups', async () => {
  const clock = new FakeClock(START_MS);
  const retention = (sizeBytesMax: number) => ({
    samples: { ageMsMax: 7 * DAY_MS, sizeBytesMax },
    rollUps: { ageMsMax: 400 * DAY_MS },
  });
  const store = await openStore(database, { clock, retention: retention(300) });
  for (let hour = 0; hour < 5; hour++) {
    await ingest(store, database, frameOf(clock.wallMs(), all(hour)));
    await clock.advance(HOUR_MS);
  }
  await clock.advance(HOUR_MS);
  await store.seal();
  await store.expire();
  expect(await countOf(database, 'SampleGroup')).toBe(2);
  const beginMs = START_MS + 3 * HOUR_MS;
  expect(store.beginMs()).toBe(beginMs);
  const restarted = await openStore(database, { clock, retention: retention(300) });
  expect(restarted.beginMs()).toBe(beginMs);
  const select = [{ metric: 'cpu.usage', labels: {} }];
  const range = await restarted.range({
    ...{ nodeId: NODE, select, points: 100 },
    ...{ fromMs: START_MS, toMs: START_MS + 5 * HOUR_MS },
  });
  expect(range.series.map(({ mean }) => mean)).toEqual(ids.map(() => [0, 1, 2, 3, 4]));
  const least = await openStore(database, { clock, retention: retention(1) });
  await least.expire();
  expect(await countOf(database, 'SampleGroup')).toBe(1);
});

test('late samples for an evicted hour leave its rollup unchanged', async () => {
  const clock = new FakeClock(START_MS + 3 * HOUR_MS);
  const retention = {
    samples: { ageMsMax: 7 * DAY_MS, sizeBytesMax: 1 },
    rollUps: { ageMsMax: 400 * DAY_MS },
  };
  const store = await openStore(database, { clock, retention });
  const frames = [0, 1, 2, 60].map((minute) => frameOf(START_MS + minute * MINUTE_MS, all(minute)));
  await ingest(store, database, ...frames);
  await store.seal();
  await store.checkpoint();
  await store.expire();
  const restarted = await openStore(database, { clock, retention });
  for (const minute of [30, 31]) {
    await ingest(restarted, database, frameOf(START_MS + minute * MINUTE_MS, all(99)));
    await restarted.seal();
    expect(await storedHours(database)).toEqual(naiveHours(ledgerOf(frames)));
  }
});

/** Runs a random stream, sealing after the reports `seals`, and compares with plain maps. */
async function checkStream(seed: number, seals: readonly number[]): Promise<void> {
  await clearSamples(database);
  const clock = new FakeClock(START_MS);
  let store = await openStore(database, { clock });
  const ledger: Ledger = new Map();
  for (const [moment, frames] of stream(seed).entries()) {
    await clock.advance(8 * MINUTE_MS);
    await ingest(store, database, ...frames);
    remember(ledger, frames);
    if (!seals.includes(moment)) continue;
    await store.seal();
    if (seals.length % 2 === 0) await store.checkpoint();
    if (seals.length % 3 === 0) store = await openStore(database, { clock });
  }
  const endMs = START_MS + 5 * HOUR_MS;
  expect(plain(await readLedger(store, START_MS, endMs))).toEqual(plain(ledger));
  await clock.advance(2 * HOUR_MS);
  await store.seal();
  expect(plain(await readLedger(store, START_MS, endMs))).toEqual(plain(ledger));
  expect(await storedHours(database)).toEqual(naiveHours(ledger));
  expect(store.stats().openSamples).toBe(0);
}

function all(value: number): Record<number, number> {
  return Object.fromEntries(ids.map((id) => [id, value]));
}

/** Thirty reports over four hours: some series miss, some samples repeat, some come hours late. */
function stream(seed: number): SeriesFrame[][] {
  const random = seededRandom(seed);
  const chance = (percent: number) => random.next() * 100 < percent;
  return Array.from({ length: 30 }, (_, moment) => {
    const nowMs = START_MS + moment * 8 * MINUTE_MS;
    return Array.from({ length: 4 }, () => {
      const ageMs = chance(20) ? random.next() * 2 * HOUR_MS : random.next() * 8 * MINUTE_MS;
      const seconds = Math.floor((nowMs - ageMs) / (10 * SECOND_MS)) * 10;
      const atMs = Math.max(START_MS, seconds * SECOND_MS);
      const present = ids.filter(() => chance(80));
      return frameOf(
        atMs,
        Object.fromEntries(present.map((id) => [id, Math.floor(random.next() * 1_000)])),
      );
    });
  });
}
