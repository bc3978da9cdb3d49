import * as fc from 'fast-check';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Range, RangeQuery } from '@/common/metrics/range';
import { gridOf } from '@/server/metrics/storage/buckets';
import type { EmbeddedSampleStore, SampleStore } from '@/server/metrics/storage/sample-store';
import { markAllUnsent } from '@/server/metrics/victoria/queue-store';
import { VictoriaSampleStore } from '@/server/metrics/victoria/victoria-sample-store';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, quietLog, type TestDatabase } from '../../../support/test-database';
import { hasVictoria, TestVictoria } from '../../../support/test-victoria';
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
  SECOND_MS,
  START_MS,
} from './store-fixture';

let database: TestDatabase;
let engine: TestVictoria | undefined;
let embedded: EmbeddedSampleStore;
let store: SampleStore;
let clock: FakeClock;
let ids: number[];

beforeAll(async () => {
  database = await openTestDatabase();
  await addNode(database);
});
afterAll(async () => {
  await engine?.[Symbol.asyncDispose]();
  await database.close();
});
beforeEach(async () => {
  await clearSamples(database);
  clock = new FakeClock(START_MS);
  await open('the embedded store');
  ids = await store.resolve(database, NODE, cores(3));
});

describe.each(['the embedded store', 'VictoriaMetrics'])('a range in %s', (kind) => {
  beforeEach(async ({ skip }) => {
    skip(kind === 'VictoriaMetrics' && !hasVictoria, 'victoria-metrics is not installed');
    await engine?.reset();
    await open(kind);
  });

  test('has the mean, minimum and maximum of each bucket, and null for empty ones', async () => {
    await put(0, 1);
    await put(4, 3);
    await put(20, 8);
    const range = await read({ toMs: START_MS + 30 * SECOND_MS, points: 3 });
    expect(range).toMatchObject({ firstMs: START_MS, stepMs: 10_000, buckets: 3 });
    expect(range.resolution).toBe('samples');
    expect(range.series[0]).toMatchObject({
      mean: [2, null, 8],
      min: [1, null, 8],
      max: [3, null, 8],
    });
  });

  test('is aligned to a multiple of its step', async () => {
    await put(0, 1);
    const range = await read({
      fromMs: START_MS + 7_300,
      toMs: START_MS + 61_000,
      points: 7,
    });
    expect(range).toMatchObject({ firstMs: START_MS, stepMs: 10_000, buckets: 7 });
  });

  test('with hourly steps combines rollups and open samples', async () => {
    for (const hour of [0, 1, 2]) {
      await put(hour * 3_600, 10 * hour);
      await clock.advance(hour === 2 ? 5 * MINUTE_MS : HOUR_MS);
    }
    await embedded.seal();
    await put(60, 4);
    const range = await read({ toMs: START_MS + 3 * DAY_MS, points: 72 });
    expect(range).toMatchObject({ stepMs: HOUR_MS, resolution: 'hours' });
    expect(range.series[0]?.mean.slice(0, 4)).toEqual([2, 10, 20, null]);
    expect(range.series[0]?.max.slice(0, 4)).toEqual([4, 10, 20, null]);
  });

  test('of hours counts no sample twice after a crash', async () => {
    await put(0, 1);
    await put(10, 3);
    await clock.advance(2 * HOUR_MS);
    await embedded.seal();
    // The journal is replayed, or the queue is sent again.
    await markAllUnsent(database);
    await open(kind);
    await put(20, 8);
    const range = await read({ toMs: START_MS + 3 * DAY_MS, points: 72 });
    expect(range.series[0]?.mean[0]).toBe(4);
  });

  test('older than the raw samples has steps of at least an hour', async () => {
    await clock.advance(30 * DAY_MS);
    const range = await read({ toMs: START_MS + 2 * HOUR_MS, points: 600 });
    expect(range).toMatchObject({ stepMs: HOUR_MS, resolution: 'hours', buckets: 2 });
  });

  test('of extreme length stays within the requested bucket count', async () => {
    const range = await read({ fromMs: 0, toMs: 1e300, points: 100 });
    expect(range.buckets).toBeLessThanOrEqual(100);
  });

  test.each([
    [{}, 3],
    [{ core: '1' }, 1],
    [{ core: '1', socket: '0' }, 0],
    [{ core: '7' }, 0],
  ])('for labels %j finds %i series', async (labels, count) => {
    const range = await read({ select: [{ metric: 'cpu.usage', labels }] });
    expect(range.series).toHaveLength(count);
  });

  test('returns a series once when two selectors match it', async () => {
    const select = [
      { metric: 'cpu.usage', labels: { core: '0' } },
      { metric: 'cpu.usage', labels: {} },
      { metric: 'memory.used', labels: {} },
    ];
    const range = await read({ select });
    expect(range.series.map(({ seriesId }) => seriesId)).toEqual(ids);
    expect(range.series[1]).toMatchObject({
      metric: 'cpu.usage',
      labels: { core: '1' },
      path: 'cpu.1.usage',
      unit: 'percent',
      kind: 'gauge',
    });
  });

  test('of another node is empty', async () => {
    await put(0, 1);
    expect((await read({ nodeId: 'node-2' })).series).toEqual([]);
  });
});

describe('rows', () => {
  test('have the last sample while it is open, sealed, and when only its roll-up is left', async () => {
    await put(0, 1);
    await put(50, 2);
    const last = async () => {
      const rows = await store.rows(NODE);
      return rows.map(({ lastMs, lastValue }) => [lastMs, lastValue])[0];
    };
    expect(await last()).toEqual([START_MS + 50 * SECOND_MS, 2]);
    await clock.advance(2 * HOUR_MS);
    await embedded.seal();
    expect(await last()).toEqual([START_MS + 50 * SECOND_MS, 2]);
    await put(20, 9);
    expect(await last()).toEqual([START_MS + 50 * SECOND_MS, 2]);
    await embedded.seal();
    await clock.advance(8 * DAY_MS);
    await store.expire();
    expect(await last()).toEqual([START_MS + HOUR_MS - 1, 2]);
  });

  test('indicate when a series has no samples', async () => {
    const rows = await store.rows(NODE);
    expect(rows).toHaveLength(3);
    expect(rows[0]).toMatchObject({
      path: 'cpu.0.usage',
      help: 'Share of time that was not idle.',
      lastMs: null,
      lastValue: null,
    });
  });
});

test('a grid covers its range in no more buckets than asked for, at nice steps', async () => {
  const span = fc.integer({ min: 1, max: 500 * DAY_MS });
  await fc.assert(
    fc.property(
      fc.nat(3e12),
      span,
      fc.integer({ min: 2, max: 2_000 }),
      (fromMs, length, points) => {
        const { firstMs, stepMs, buckets } = gridOf(fromMs, fromMs + length, points);
        expect(buckets).toBeLessThanOrEqual(points);
        expect(firstMs % stepMs).toBe(0);
        expect(firstMs).toBeLessThanOrEqual(fromMs);
        expect(firstMs).toBeGreaterThan(fromMs - stepMs);
        expect(firstMs + buckets * stepMs).toBeGreaterThanOrEqual(fromMs + length);
        expect(DAY_MS % stepMs === 0 || stepMs % DAY_MS === 0).toBe(true);
      },
    ),
  );
});

async function open(kind: string): Promise<void> {
  embedded = await openStore(database, { clock });
  store = embedded;
  if (kind !== 'VictoriaMetrics') return;
  engine ??= await TestVictoria.start();
  store = new VictoriaSampleStore(engine.config, { database, clock, log: quietLog });
}

async function put(second: number, value: number): Promise<void> {
  const samples = Object.fromEntries(ids.map((id) => [id, value]));
  await ingest(store, database, frameOf(START_MS + second * SECOND_MS, samples));
  if (!(store instanceof VictoriaSampleStore)) return;
  await store.send();
  await engine?.flush();
}

function read(query: Partial<RangeQuery>): Promise<Range> {
  return store.range({
    nodeId: NODE,
    select: [{ metric: 'cpu.usage', labels: {} }],
    fromMs: START_MS,
    toMs: START_MS + HOUR_MS,
    points: 600,
    ...query,
  });
}
