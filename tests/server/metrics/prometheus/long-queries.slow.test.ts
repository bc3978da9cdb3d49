import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createPrometheusService } from '@/server/metrics/prometheus/prometheus-service';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { writeRollUps } from '@/server/metrics/storage/sealed-roll-ups';
import { VictoriaSampleStore } from '@/server/metrics/victoria/victoria-sample-store';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, quietLog, type TestDatabase } from '../../../support/test-database';
import { TestVictoria } from '../../../support/test-victoria';
import {
  addNode,
  clearSamples,
  cores,
  DAY_MS,
  HOUR_MS,
  ingest,
  MINUTE_MS,
  NODE,
  openStore,
  START_MS,
} from '../storage/store-fixture';

const NOW_HOUR = START_MS / HOUR_MS;
const RAW_HOURS = 50;
const retention = {
  samples: { ageMsMax: RAW_HOURS * HOUR_MS },
  rollUps: { ageMsMax: 400 * DAY_MS },
};
const clock = new FakeClock(START_MS);
const valueIn = (hour: number, core: number) => (hour % 97) + core;

let database: TestDatabase;
let engine: TestVictoria | undefined;

beforeAll(async () => {
  database = await openTestDatabase();
  await addNode(database);
  const store = await openStore(database, { clock });
  const ids = await store.resolve(database, NODE, cores(800));
  for (let hour = NOW_HOUR - RAW_HOURS; hour < NOW_HOUR; hour++) {
    const frames = [29, 59].map((minute) => ({
      atMs: hour * HOUR_MS + minute * MINUTE_MS,
      seriesIds: Uint32Array.from(ids),
      values: Float64Array.from(ids, (_, core) => valueIn(hour, core)),
    }));
    await ingest(store, database, ...frames);
  }
  await store.seal();
  await store.checkpoint();
  for (const [core, seriesId] of ids.slice(0, 30).entries()) {
    const hours = Array.from({ length: (core < 3 ? 365 : 30) * 24 }, (_, back) => {
      const hour = NOW_HOUR - RAW_HOURS - 1 - back;
      const last = valueIn(hour, core);
      return { seriesId, hour, min: last, max: last, sum: 2 * last, count: 2, last };
    });
    await writeRollUps(database, hours, () => expect.unreachable());
  }
});
afterAll(async () => {
  await engine?.[Symbol.asyncDispose]();
  await database.close();
});

async function moveToVictoria(): Promise<SampleStore> {
  engine = await TestVictoria.start();
  const store = new VictoriaSampleStore(engine.config, {
    database,
    clock,
    log: quietLog,
    retention,
  });
  while (!(await store.copyHistory(false)).isDone) await engine.flush();
  await engine.flush();
  await clearSamples(database);
  return store;
}

describe.each([
  ['the embedded store', () => openStore(database, { clock, retention })],
  ['VictoriaMetrics', moveToVictoria],
])('a long query in %s', (_, open) => {
  let store: SampleStore;
  beforeAll(async () => {
    store = await open();
  });

  test.each([
    { count: 800, days: 2, pattern: '.*', warnings: 0 },
    { count: 30, days: 30, pattern: '[12]?[0-9]', warnings: 1 },
    { count: 3, days: 365, pattern: '[0-2]', warnings: 1 },
  ])('averages $count series over $days days', async ({ count, days, pattern, warnings }) => {
    const source = createPrometheusService({ database, store, clock }).forRequest();
    const steps = { startMs: START_MS - days * DAY_MS, stepMs: HOUR_MS, count: days * 24 + 1 };
    const { series } = await source.query(`avg(cpu_usage{core=~"${pattern}"})`, steps);
    const expected = Array.from({ length: steps.count }, (_, step) =>
      valueIn(steps.startMs / HOUR_MS + step - 1, (count - 1) / 2),
    );
    expect(series).toEqual([{ labels: {}, values: expected }]);
    expect(source.warnings.size).toBe(warnings);
  });
});
