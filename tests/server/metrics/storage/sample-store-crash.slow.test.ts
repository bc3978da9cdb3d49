import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Database } from '@/server/db/database';
import type { SeriesFrame } from '@/server/metrics/storage/sample-store';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { Death, type Moment, mortalDatabase } from './mortal-database';
import {
  addNode,
  clearSamples,
  cores,
  frameOf,
  HOUR_MS,
  ingest,
  type Ledger,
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
  ids = await (await openStore(database)).resolve(database, NODE, cores(2));
});
afterAll(() => database.close());
beforeEach(() => clearSamples(database));

interface Life {
  readonly clock: FakeClock;
  /** Samples whose transaction returned successfully. */
  readonly acknowledged: Ledger;
  /** Frames in flight at the crash, which must be stored atomically. */
  inDoubt: readonly SeriesFrame[];
}

/** Ingest, seal, checkpoint, repeats and back-fill: every kind of step there is. */
async function live(mortal: Database, life: Life): Promise<void> {
  const { clock } = life;
  const store = await openStore(mortal, { clock });
  const report = async (frames: readonly SeriesFrame[]) => {
    life.inDoubt = frames;
    await ingest(store, mortal, ...frames);
    remember(life.acknowledged, frames);
    life.inDoubt = [];
  };
  await report([frame(0, 1), frame(10, 2)]);
  await store.checkpoint();
  await report([frame(10, 3), frame(20, 4)]);
  await clock.advance(HOUR_MS + 5 * MINUTE_MS);
  await report([frame(3_600, 5), frame(3_610, 6)]);
  await store.seal();
  await report([frame(20, 7), frame(30, 8)]);
  await store.checkpoint();
  await report([frame(3_610, 9)]);
  await store.seal();
  await report([frame(30, 10)]);
  await clock.advance(HOUR_MS);
  await store.seal();
  await store.checkpoint();
}

function frame(second: number, value: number): SeriesFrame {
  const samples = ids.map((id, place) => [id, value + place / 10] as const);
  return frameOf(START_MS + second * SECOND_MS, Object.fromEntries(samples));
}

describe.each<Moment>(['before', 'after'])('a process that dies %s any of its steps', (moment) => {
  test('loses no acknowledged samples, creates no duplicates and computes correct rollups', async () => {
    let died = true;
    for (let step = 1; died; step++) {
      await clearSamples(database);
      const clock = new FakeClock(START_MS);
      const life: Life = { clock, acknowledged: new Map(), inDoubt: [] };
      const mortal = mortalDatabase(database, step, moment);
      died = await live(mortal, life).then(() => false, isDeath);
      await expectWhole(life, `step ${step}`);
      if (!died) expect(step).toBeGreaterThan(40);
    }
  });
});

function isDeath(error: unknown): boolean {
  if (error instanceof Death) return true;
  throw error;
}

/** The next process reads what was acknowledged, with or without what was in doubt. */
async function expectWhole({ clock, acknowledged, inDoubt }: Life, when: string): Promise<void> {
  const store = await openStore(database, { clock });
  const both: Ledger = new Map([...acknowledged].map(([id, samples]) => [id, new Map(samples)]));
  remember(both, inDoubt);
  const endMs = START_MS + 2 * HOUR_MS;
  const found = plain(await readLedger(store, START_MS, endMs));
  expect([plain(acknowledged), plain(both)], when).toContainEqual(found);

  await clock.advance(3 * HOUR_MS);
  await store.seal();
  await store.checkpoint();
  const sealed = await readLedger(store, START_MS, endMs);
  expect(plain(sealed), when).toEqual(found);
  expect(await storedHours(database), when).toEqual(naiveHours(sealed));
}

async function firstValuesAfterStart() {
  const found = await (await openStore(database)).samples(ids, START_MS, START_MS + HOUR_MS);
  return ids.map((id) => found.get(id)?.values[0]);
}

test('a snapshot that replaced nothing does not restore overwritten values', async () => {
  let failure: Error | undefined;
  const transaction: Database['transaction'] = (work) =>
    failure === undefined ? database.transaction(work) : Promise.reject(failure);
  const store = await openStore({ ...database, transaction });
  await ingest(store, database, frame(0, 1));
  failure = new Error('the disk is full');
  await expect(store.checkpoint()).rejects.toThrow(failure);
  failure = undefined;
  await ingest(store, database, frame(0, 2));
  await store.checkpoint();
  expect(await firstValuesAfterStart()).toEqual([2, 2.1]);
});

test('a partially deleted journal does not restore overwritten values', async () => {
  const CORRECTIONS = 150;
  for (let steps = 1, isDone = false; !isDone; steps++) {
    await clearSamples(database);
    const store = await openStore(database);
    for (let value = 1; value <= CORRECTIONS; value++) {
      await ingest(store, database, frame(0, value));
      if (value === 1) await store.checkpoint();
    }
    const opening = mortalDatabase(database, Number.POSITIVE_INFINITY, 'after');
    await openStore(opening);
    const mortal = await openStore(mortalDatabase(database, opening.steps() + steps + 1, 'before'));
    isDone = await mortal.checkpoint().then(
      () => true,
      (error) => (error instanceof Death ? false : Promise.reject(error)),
    );
    const found = await (await openStore(database)).samples(ids, START_MS, START_MS + HOUR_MS);
    expect(found.get(ids[0] ?? 0)?.values[0], `dead after ${steps} steps`).toBe(CORRECTIONS);
  }
});

test('a snapshot whose response was lost does not restore overwritten values', async () => {
  let isDeaf = false;
  const query: Database['query'] = async <Row>(...asked: Parameters<Database['query']>) => {
    const answer = await database.query<Row>(...asked);
    if (isDeaf && asked[0].startsWith('INSERT')) throw new Death();
    return answer;
  };
  const store = await openStore({ ...database, query });
  await ingest(store, database, frame(0, 1));
  isDeaf = true;
  await store.checkpoint().catch(() => undefined);
  isDeaf = false;
  await ingest(store, database, frame(0, 2));
  await store.checkpoint();
  expect(await firstValuesAfterStart()).toEqual([2, 2.1]);
});

test('duplicates from interrupted checkpoints do not displace data at four samples per second', async () => {
  const [id = 0] = ids;
  const clock = new FakeClock(START_MS + HOUR_MS);
  const frames = Array.from({ length: 14_400 }, (_, at) =>
    frameOf(START_MS + at * 250, { [id]: at }),
  );
  const transaction = () => Promise.reject(new Death());
  const dying = await openStore({ ...database, transaction }, { clock });
  await ingest(dying, database, ...frames.slice(0, 9_000));
  for (let tries = 0; tries < 2; tries++) await expect(dying.checkpoint()).rejects.toThrow(Death);
  await ingest(dying, database, ...frames.slice(9_000, 10_000));
  const store = await openStore(database, { clock });
  await ingest(store, database, ...frames.slice(10_000));
  const found = await store.samples([id], START_MS, START_MS + HOUR_MS);
  expect(found.get(id)?.values).toEqual(Float64Array.from(frames.keys()));
});

test('an aborted seal or checkpoint loses nothing', async () => {
  const clock = new FakeClock(START_MS + 2 * HOUR_MS);
  const store = await openStore(database, { clock });
  await ingest(store, database, frame(0, 1));
  const signal = AbortSignal.abort(new Death());
  await expect(store.seal(signal)).rejects.toThrow(Death);
  await expect(store.checkpoint(signal)).rejects.toThrow(Death);
  expect(await firstValuesAfterStart()).toEqual([1, 1.1]);
});
