import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { MetricReader } from '@/server/metrics/graphite/metric-reader';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import {
  addNode,
  clearSamples,
  cores,
  DAY_MS,
  frameOf,
  HOUR_MS,
  ingest,
  MINUTE_MS,
  NODE,
  openStore,
  START_MS,
} from '../storage/store-fixture';
import { collect } from './fleet';

const START = START_MS / 1_000;

let database: TestDatabase;
let store: SampleStore;
let clock: FakeClock;
let id: number;
let other: number;

beforeAll(async () => {
  database = await openTestDatabase();
  await addNode(database);
});
afterAll(() => database.close());
beforeEach(async () => {
  await clearSamples(database);
  clock = new FakeClock(START_MS);
  store = await openStore(database, { clock });
  [id = 0, other = 0] = await store.resolve(database, NODE, cores(2));
});

function read(from: number, until: number, isCounter = false) {
  const reader = new MetricReader({ database, store, clock });
  const sources = [id, other].map((seriesId) => ({ seriesId, isCounter }));
  return reader.read(sources, { fromSeconds: from, untilSeconds: until });
}

describe('samples', () => {
  test('use their collection interval as the step, and an empty series uses that of the others', async () => {
    const fleet = { store, database };
    await collect(fleet, id, START_MS, [1, 2, null, 4, 5]);
    expect(await read(START - 10, START + 40)).toEqual(
      [
        { startSeconds: START, stepSeconds: 10, values: [1, 2, null, 4, 5] },
        { startSeconds: START, stepSeconds: 10, values: [null, null, null, null, null] },
      ].map((steps) => ({ ...steps, values: [...steps.values, null].slice(0, 5) })),
    );
  });

  test('with jitter around a step boundary cause neither gaps nor averaging', async () => {
    const frames = Array.from({ length: 30 }, (_, index) =>
      frameOf(START_MS + index * 10_000 + (index % 2 === 0 ? 9_990 : 10_010), { [id]: index }),
    );
    await ingest(store, database, ...frames);
    const [steps] = await read(START + 49, START + 100);
    const [first = -1] = steps?.values ?? [];
    expect(steps?.values).toEqual([0, 1, 2, 3, 4, 5].map((index) => Number(first) + index));
  });

  test('over more than two days are five-minute averages, or the last value for counters', async () => {
    await clock.advance(3 * DAY_MS);
    await collect(
      { store, database },
      id,
      START_MS,
      Array.from({ length: 60 }, (_, at) => at),
    );
    const [from, until] = [START - 300, START - 300 + 3 * 86_400];
    const [averages] = await read(from, until);
    expect(averages).toMatchObject({ startSeconds: START, stepSeconds: 300 });
    expect(averages?.values.slice(0, 3)).toEqual([14.5, 44.5, null]);
    const [counts] = await read(from, until, true);
    expect(counts?.values.slice(0, 3)).toEqual([29, 59, null]);
  });
});

test('ranges beyond the sample retention are hourly and include unsealed hours', async () => {
  await ingest(
    store,
    database,
    frameOf(START_MS + MINUTE_MS, { [id]: 1 }),
    frameOf(START_MS + 2 * MINUTE_MS, { [id]: 3 }),
  );
  await clock.advance(2 * HOUR_MS);
  await store.seal();
  await clock.advance(9 * DAY_MS - 2 * HOUR_MS);
  await ingest(store, database, frameOf(START_MS + 9 * DAY_MS - MINUTE_MS, { [id]: 7 }));
  const [steps] = await read(START - 1, START + 9 * 86_400);
  expect(steps).toMatchObject({ startSeconds: START, stepSeconds: 3_600 });
  expect(steps?.values).toHaveLength(9 * 24 + 1);
  expect(steps?.values.flatMap((value, hour) => (value === null ? [] : [[hour, value]]))).toEqual([
    [0, 2],
    [9 * 24 - 1, 7],
  ]);
});

test('the request limit applies across all targets', async () => {
  const reader = new MetricReader({ database, store, clock });
  const sources = Array(400).fill({ seriesId: id, isCounter: false });
  const range = { fromSeconds: START - 47 * 3_600, untilSeconds: START };
  await expect(reader.read(sources, range)).resolves.toHaveLength(400);
  await expect(reader.read(sources, range)).rejects.toThrow('request fewer metrics');
});
