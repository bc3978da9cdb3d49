import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { encodeChunk } from '@/common/metrics/series/chunk-codec';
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
  readLedger,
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

/** Two samples of each series, 1 and 3. */
function both(): SeriesFrame[] {
  return [1, 3].map((value, minute) =>
    frameOf(START_MS + minute * MINUTE_MS, Object.fromEntries(ids.map((id) => [id, value]))),
  );
}

test('legacy chunks remain readable, including during migration', async () => {
  const clock = new FakeClock(START_MS + 2 * HOUR_MS);
  const frames = both();
  await sealAlone(ledgerOf(frames));
  const store = await openStore(database, { clock });
  expect(await readLedger(store, START_MS, START_MS + HOUR_MS)).toEqual(ledgerOf(frames));
  expect((await store.rows(NODE)).map(({ lastMs, lastValue }) => [lastMs, lastValue])).toEqual(
    ids.map(() => [START_MS + MINUTE_MS, 3]),
  );

  const [first = 0] = ids;
  const late = frameOf(START_MS + MINUTE_MS, { [first]: 5 });
  await ingest(store, database, late);
  await store.seal();
  const expected = ledgerOf([...frames, late]);
  expect(await readLedger(store, START_MS, START_MS + HOUR_MS)).toEqual(expected);
  expect(await storedHours(database)).toEqual(naiveHours(expected));
  expect([await countOf(database, 'SampleChunk'), await countOf(database, 'SampleHour')]).toEqual([
    2, 0,
  ]);
});

test('legacy samples expire with their retention, rollups last', async () => {
  const clock = new FakeClock(START_MS + 2 * DAY_MS);
  await sealAlone(ledgerOf(both()));
  const retention = { samples: { ageMsMax: DAY_MS }, rollUps: { ageMsMax: 10 * DAY_MS } };
  const store = await openStore(database, { clock, retention });
  const query = { nodeId: NODE, select: [{ metric: 'cpu.usage', labels: {} }], points: 10 };
  const means = async () => {
    const range = await store.range({ ...query, fromMs: START_MS, toMs: START_MS + HOUR_MS });
    return range.series.map(({ mean }) => mean);
  };
  await store.expire();
  expect(await countOf(database, 'SampleChunk')).toBe(0);
  expect(await means()).toEqual(ids.map(() => [2]));
  await store.seal();
  expect(await countOf(database, 'SampleHour')).toBe(0);
  expect(await means()).toEqual(ids.map(() => [2]));
  await clock.advance(16 * DAY_MS);
  await store.expire();
  expect(await countOf(database, 'SampleWeek')).toBe(0);
});

/** Writes the legacy format, with one row per chunk. */
async function sealAlone(ledger: Ledger): Promise<void> {
  for (const [id, samples] of ledger) {
    const times = Float64Array.from(samples.keys());
    const data = encodeChunk({ times, values: Float64Array.from(samples.values()) });
    await database.query('INSERT INTO "SampleChunk" VALUES ($1, $2, $3, $4, $5)', [
      ...[id, times[0] ?? 0, times.at(-1) ?? 0, times.length],
      data,
    ]);
  }
  for (const { seriesId, hour, min, max, sum, count, last } of naiveHours(ledger)) {
    await database.query('INSERT INTO "SampleHour" VALUES ($1, $2, $3, $4, $5, $6, $7)', [
      ...[seriesId, hour, min, max, sum, count, last],
    ]);
  }
}
