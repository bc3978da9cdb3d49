import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createPrometheusService } from '@/server/metrics/prometheus/prometheus-service';
import { DEFAULT_RETENTION, type RetentionLimit } from '@/server/metrics/storage/retention';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { VictoriaSampleStore } from '@/server/metrics/victoria/victoria-sample-store';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, quietLog, type TestDatabase } from '../../../support/test-database';
import { TestVictoria } from '../../../support/test-victoria';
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
} from './store-fixture';

const retention = { ...DEFAULT_RETENTION, samples: { ageMsMax: 90 * DAY_MS } };

let database: TestDatabase;
let engine: TestVictoria;

beforeAll(async () => {
  [database, engine] = await Promise.all([openTestDatabase(), TestVictoria.start()]);
  await addNode(database);
});
afterAll(async () => {
  await engine[Symbol.asyncDispose]();
  await database.close();
});

describe.each<[string, RetentionLimit]>([
  ['age', { ageMsMax: 7 * DAY_MS }],
  ['size', { ageMsMax: 90 * DAY_MS, sizeBytesMax: 1 }],
])('after a limit by %s is raised', (_, samples) => {
  let clock: FakeClock;

  beforeAll(async () => {
    await clearSamples(database);
    clock = new FakeClock(START_MS);
    const store = await openStore(database, { clock, retention: { ...retention, samples } });
    const [id = 0] = await store.resolve(database, NODE, cores(1));
    for (const [value, laterMs] of [
      [1, 20 * DAY_MS],
      [2, 2 * HOUR_MS],
    ]) {
      await ingest(store, database, frameOf(clock.wallMs(), { [id]: value }));
      await clock.advance(laterMs);
      await store.seal();
      await store.checkpoint();
    }
    await store.expire();
  });

  async function openVictoria(): Promise<SampleStore> {
    const deps = { database, clock, log: quietLog, retention };
    const store = new VictoriaSampleStore(engine.config, deps);
    await store.open();
    return store;
  }

  test.each([
    ['the embedded store', () => openStore(database, { clock, retention })],
    ['VictoriaMetrics', openVictoria],
  ])('%s reads rollups where raw samples were deleted', async (_, open) => {
    const store = await open();
    await store.expire();
    const source = createPrometheusService({ database, store, clock }).forRequest();
    const { series } = await source.instant('sum_over_time(cpu_usage[30d])', clock.wallMs());
    const select = [{ metric: 'cpu.usage', labels: {} }];
    const span = { fromMs: START_MS, toMs: START_MS + HOUR_MS, points: 60 };
    const range = await store.range({ nodeId: NODE, select, ...span });
    await store.close();
    expect([series[0]?.values, source.warnings.size]).toEqual([[3], 1]);
    expect(range.series[0]?.mean).toEqual([1]);
  });
});
