import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { STALE_MARKER, toStoredValue } from '@/common/metrics/series/stale-marker';
import { createPrometheusService } from '@/server/metrics/prometheus/prometheus-service';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import type { VictoriaConfig } from '@/server/metrics/victoria/victoria-config';
import { VictoriaSampleStore } from '@/server/metrics/victoria/victoria-sample-store';
import { FakeClock } from '../../../support/fake-clock';
import { findProblems } from '../../../support/problems';
import { openTestDatabase, quietLog, type TestDatabase } from '../../../support/test-database';
import { startTestServer } from '../../../support/test-server';
import { ageQueue, TestVictoria } from '../../../support/test-victoria';
import { testFolder } from '../../db/transfer/transfer-rig';
import {
  addNode,
  clearSamples,
  cores,
  DAY_MS,
  frameOf,
  HOUR_MS,
  ingest,
  NODE,
  openStore,
  START_MS,
} from '../storage/store-fixture';

let database: TestDatabase;
let engine: TestVictoria;
let clock: FakeClock;
let store: VictoriaSampleStore;
let id: number;

beforeAll(async () => {
  [database, engine] = await Promise.all([openTestDatabase(), TestVictoria.start()]);
  await addNode(database);
});
afterAll(async () => {
  await engine[Symbol.asyncDispose]();
  await database.close();
});
beforeEach(async () => {
  await engine.reset();
  await clearSamples(database);
  await database.query('TRUNCATE "Series", "JobState" RESTART IDENTITY CASCADE');
  clock = new FakeClock(START_MS);
  store = newStore();
  [id = 0] = await store.resolve(database, NODE, cores(1));
});

function newStore(change: Partial<VictoriaConfig> = {}): VictoriaSampleStore {
  return new VictoriaSampleStore(
    { ...engine.config, ...change },
    { database, clock, log: quietLog },
  );
}

const put = (offsetMs: number, value: number) =>
  ingest(store, database, frameOf(START_MS + offsetMs, { [id]: value }));
const queued = () => database.prisma.sampleQueue.count();

async function deliver(): Promise<void> {
  await store.send();
  await engine.flush();
}

async function values(fromMs = 0, toMs = HOUR_MS): Promise<number[]> {
  const [samples] = await store.each([id], START_MS + fromMs, START_MS + toMs);
  return [...(samples?.values ?? [])];
}

test('a range includes its first millisecond and excludes its end', async () => {
  const offsets = Array.from({ length: 30 }, (_, ms) => ms);
  for (const ms of offsets) await put(ms, ms);
  await deliver();
  for (const ms of offsets) expect(await values(ms, ms + 1)).toEqual([ms]);
});

test('markers are returned to PromQL, and affect neither rollups nor other values', async () => {
  const written = [0.25, toStoredValue(Number.NaN), toStoredValue(-Infinity), -4.5, STALE_MARKER];
  for (const [ms, value] of written.entries()) await put(ms, value);
  await deliver();
  expect(await values()).toEqual(written);
  const rollUps = (await store.rollUps([id], 0, 1e6)).get(id);
  expect([rollUps?.min[0], rollUps?.count[0], rollUps?.last[0]]).toEqual([-4.5, 2, -4.5]);
  expect(await store.rows(NODE)).toMatchObject([{ lastMs: START_MS + 4, lastValue: null }]);
});

test.each([Number.MAX_VALUE, -Number.MAX_VALUE, 1.7e308, 2 ** 63, 5e-324, -1e-300])(
  'the extreme value %d stays readable',
  async (value) => {
    await put(0, value);
    await put(1, value);
    await deliver();
    const rollUps = (await store.rollUps([id], 0, 1e6)).get(id);
    const found = [...(await values()), ...(rollUps?.last ?? [])];
    expect(found).toHaveLength(3);
    for (const one of found)
      expect(Math.abs(one - value)).toBeLessThanOrEqual(Math.abs(value) * 1e-9 + 1e-290);
  },
);

test('an inactive series keeps its last sample, and is listed again when it resumes', async () => {
  await put(7, 3);
  await deliver();
  await clock.advance(90 * DAY_MS);
  expect(await store.rows(NODE)).toMatchObject([{ lastMs: START_MS + 7, lastValue: 3 }]);
  const version = store.seriesVersion(NODE);
  await put(90 * DAY_MS, 4);
  await deliver();
  expect(await database.prisma.series.findMany()).toMatchObject([
    { liveDay: START_MS / DAY_MS + 90 },
  ]);
  expect(store.seriesVersion(NODE)).toBeGreaterThan(version);
});

test('a series ID that a restored database assigns again does not inherit samples', async () => {
  await put(0, 1);
  await deliver();
  await database.query('TRUNCATE "Series" RESTART IDENTITY CASCADE');
  store = newStore();
  expect(await store.resolve(database, NODE, cores(2).reverse())).toEqual([id, id + 1]);
  expect((await store.rows(NODE)).map(({ lastValue }) => lastValue)).toEqual([1, null]);
});

test('acknowledged samples that an unnoticed crash loses are sent again', async () => {
  await put(0, 1);
  await store.send();
  await engine.reset();
  await ageQueue(database, 61);
  expect(await store.isComplete()).toBe(false);
  await store.check();
  await deliver();
  expect(await values()).toEqual([1]);
  await ageQueue(database, 30);
  await store.check();
  expect([await store.isComplete(), await queued()]).toEqual([true, 1]);
  await ageQueue(database, 31);
  await store.check();
  expect(await queued()).toBe(0);
});

test('a full queue drops the oldest samples and reports the loss', async () => {
  store = newStore({ queueBytesMax: 40 });
  await engine.kill();
  for (const ms of [1, 2, 3, 4]) await put(ms, ms);
  await store.check();
  await engine.resume();
  await deliver();
  await store.check();
  expect(await values()).toEqual([3, 4]);
  expect(store.problems()).toEqual([expect.stringMatching(/^Samples received from .* dropped/)]);
});

test('the time without a server does not count toward the outage alert', async () => {
  const alerts = async () =>
    (await findProblems(database, clock.wallMs())).map(({ check }) => check);
  async function restart(downMs: number): Promise<void> {
    await clock.advance(downMs);
    store = newStore();
  }
  await engine.kill();
  await store.check();
  for (const downMs of [121_000, DAY_MS]) {
    await restart(downMs);
    expect(await alerts()).toEqual([]);
    await store.check();
    expect(await alerts()).toEqual([]);
  }
  await clock.advance(120_000);
  await store.check();
  expect(await alerts()).toEqual(['server.sample-store']);
  await restart(600_000);
  expect(await alerts()).toEqual(['server.sample-store']);
  await store.check();
  expect(await alerts()).toEqual(['server.sample-store']);
});

test('a damaged row does not block the queue', async () => {
  await put(0, 1);
  await database.query('UPDATE "SampleQueue" SET data = substring(data FOR 5)');
  await put(1, 2);
  await deliver();
  expect([await values(), store.stats().damagedRows]).toEqual([[2], 1]);
});

test.each(['writeUrl', 'readUrl'])('a wrong %s keeps the samples and is reported', async (key) => {
  store = newStore({ [key]: `${engine.url}/wrong` });
  await put(0, 1);
  await deliver();
  await ageQueue(database, 100);
  await store.check();
  expect([await store.isComplete(), await queued()]).toEqual([false, 1]);
  expect(store.problems()).toEqual([expect.stringContaining('HTTP 400')]);
});

test('credentials are reread from their file and never shown', async () => {
  using folder = testFolder();
  await using guarded = await TestVictoria.start(['-httpAuth.username=a', '-httpAuth.password=b']);
  const authorizationFile = join(folder.path, 'authorization');
  store = newStore({ ...guarded.config, authorizationFile });
  await expect(values()).rejects.toThrow(`cannot read ${authorizationFile}`);
  writeFileSync(authorizationFile, 'Basic wrong\nsecret');
  await expect(values()).rejects.toThrow(/unavailable: connection failed\.$/);
  writeFileSync(authorizationFile, 'Basic wrong');
  await expect(values()).rejects.toThrow(/unavailable: HTTP 401\.$/);
  writeFileSync(authorizationFile, `Basic ${btoa('a:b')}\n`);
  expect(await values()).toEqual([]);
});

test.each([
  ['-dedup.minScrapeInterval=1ms', '-retentionPeriod=400d'],
  ['-retentionPeriod=50y', '-dedup.minScrapeInterval=1ms'],
])('an engine with only %s is reported and gets no history', async (given, needed) => {
  await using other = await TestVictoria.start([given]);
  store = newStore(other.config);
  await store.check();
  await other.flush();
  await store.check();
  await clock.advance(120_000);
  await store.check();
  expect(store.problems()).toEqual([expect.stringContaining(needed)]);
  expect(await store.copyHistory(false)).toMatchObject({
    isDone: false,
    copiedSeries: 0,
    waitingFor: expect.stringContaining(needed),
  });
});

test.each([21, 22, 23])('the settings are verified at %i:30 UTC', async (hour) => {
  clock = new FakeClock(Math.floor(START_MS / DAY_MS) * DAY_MS + (hour + 0.5) * HOUR_MS);
  store = newStore();
  await store.check();
  await engine.flush();
  expect(await store.copyHistory(false)).toMatchObject({ waitingFor: null });
});

test('a resumed copy yields the same rollups, sealed and open samples as the embedded store', async () => {
  const embedded = await openStore(database, { clock });
  const ids = await embedded.resolve(database, NODE, cores(450));
  for (const days of [20, 1, 0]) {
    for (const ms of [-1, 0, 9_000]) {
      const samples = Object.fromEntries(ids.map((one) => [one, one + days + ms / 4]));
      await ingest(embedded, database, frameOf(clock.wallMs() + ms, samples));
    }
    await clock.advance(days * DAY_MS);
    await embedded.seal();
    await embedded.checkpoint();
  }
  await embedded.expire();
  await store.check();
  await engine.flush();
  expect(await store.copyHistory(false)).toMatchObject({ isDone: false, copiedSeries: 400 });
  store = newStore();
  expect(await store.copyHistory(false)).toMatchObject({ isDone: true, copiedSeries: 450 });
  expect(await store.copyHistory(true)).toMatchObject({ isDone: false, copiedSeries: 400 });
  await engine.flush();
  const hours = [ids, START_MS / HOUR_MS - 1, clock.wallMs() / HOUR_MS + 1] as const;
  const span = [ids, store.beginMs(), clock.wallMs() + HOUR_MS] as const;
  const read = (from: SampleStore) =>
    Promise.all([from.rollUps(...hours), from.samples(...span), from.rows(NODE)]);
  const expected = await read(embedded);
  expect(expected[0].get(id)?.hours).toHaveLength(6);
  await clearSamples(database);
  expect(await read(store)).toEqual(expected);
});

/** Seals samples of 20 days and of 2 hours ago. */
async function sealHistory(): Promise<void> {
  const embedded = await openStore(database, { clock });
  for (const [value, laterMs] of [
    [1, 20 * DAY_MS],
    [2, 2 * HOUR_MS],
  ]) {
    await ingest(embedded, database, frameOf(clock.wallMs(), { [id]: value }));
    await clock.advance(laterMs);
    await embedded.seal();
    await embedded.checkpoint();
  }
  // No retention job has counted this time as running time.
  await database.query(`DELETE FROM "JobState" WHERE job LIKE 'clock/%'`);
  await embedded.expire();
}

test('rules and charts see the history before, during and after its copy', async () => {
  await sealHistory();
  await put(clock.wallMs() - START_MS, 3);
  await store.check();
  await deliver();
  const prometheus = createPrometheusService({ database, store, clock });
  async function expectHistory(): Promise<void> {
    for (const [query, value] of [
      ['sum_over_time(cpu_usage[6h])', 5],
      ['sum_over_time(cpu_usage[30d])', 6],
      ['changes(cpu_usage[6h])', 1],
      ['cpu_usage offset 2h', 2],
      ['absent_over_time(cpu_usage[6h] offset 1h)', undefined],
    ]) {
      const { series } = await prometheus.instant(query, clock.wallMs());
      expect([query, series[0]?.values[0]]).toEqual([query, value]);
    }
    const select = [{ metric: 'cpu.usage', labels: {} }];
    const span = { fromMs: START_MS, toMs: clock.wallMs() + 1, points: 600 };
    const { series } = await store.range({ nodeId: NODE, select, ...span });
    expect(series[0]?.mean.filter(Boolean)).toEqual([1, 2, 3]);
  }
  await expectHistory();
  expect(await store.copyHistory(false)).toMatchObject({ isDone: true });
  await store.check();
  await expectHistory();
  await engine.flush();
  await expectHistory();
  await clock.advance(61_000);
  await store.check();
  await engine.reset();
  expect(await values(0, 30 * DAY_MS)).toEqual([]);
});

test('after a return to the embedded store, the copy starts over', async () => {
  await store.check();
  await engine.flush();
  expect(await store.copyHistory(false)).toMatchObject({ isDone: true });
  await (await startTestServer({ database, clock })).stop();
  await sealHistory();
  await store.check();
  await engine.flush();
  expect(await store.copyHistory(false)).toMatchObject({ isDone: true });
  await engine.flush();
  await clearSamples(database);
  expect(await values(0, 30 * DAY_MS)).toEqual([2]);
});
