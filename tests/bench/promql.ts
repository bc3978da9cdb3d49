// npm run bench -- promql: long PromQL queries on 300 eight-core nodes, with every result verified.
import { monitorEventLoopDelay } from 'node:perf_hooks';
import {
  firstHourOf,
  packRollUps,
  rollUpColumns,
  WEEK_HOURS,
  weekOf,
} from '@/common/metrics/series/week-roll-ups';
import { createPrometheusService } from '@/server/metrics/prometheus/prometheus-service';
import {
  addNode,
  cores,
  HOUR_MS,
  ingest,
  openStore,
  START_MS,
} from '../server/metrics/storage/store-fixture';
import { FakeClock } from '../support/fake-clock';
import { openTestDatabase } from '../support/test-database';

const NOW_HOUR = START_MS / HOUR_MS;
const RAW_HOURS = 49;
const valueAt = (atMs: number, core: number) =>
  (((atMs / 10_000) * 7_919 + core * 131) % 9_973) / 100;
const timesOf = (hour: number) =>
  Array.from({ length: 360 }, (_, step) => hour * HOUR_MS + step * 10_000);

const database = await openTestDatabase();
const clock = new FakeClock(START_MS - RAW_HOURS * HOUR_MS);
const retention = {
  samples: { ageMsMax: RAW_HOURS * HOUR_MS },
  rollUps: { ageMsMax: 400 * 24 * HOUR_MS },
};
const store = await openStore(database, { clock, retention });
const ids = [];
for (let node = 100; node < 400; node++) {
  await addNode(database, `n${node}`);
  ids.push(...(await store.resolve(database, `n${node}`, cores(8))));
}

function rollUpOf(hour: number, core: number) {
  const values = timesOf(hour).map((atMs) => valueAt(atMs, core));
  return {
    hour,
    min: Math.min(...values),
    max: Math.max(...values),
    sum: Math.round(100 * values.reduce((a, b) => a + b)) / 100,
    count: 360,
    last: values.at(-1),
  };
}

for (let week = weekOf(NOW_HOUR - 367 * 24); week <= weekOf(NOW_HOUR - RAW_HOURS - 1); week++) {
  const hours = Array.from({ length: WEEK_HOURS }, (_, index) => firstHourOf(week) + index).filter(
    (hour) => hour < NOW_HOUR - RAW_HOURS,
  );
  const owners = week < weekOf(NOW_HOUR - 31 * 24) ? ids.slice(0, 8) : ids;
  for (let core = 0; core < 8; core++) {
    const data = packRollUps(rollUpColumns(hours.map((hour) => rollUpOf(hour, core))));
    await database.query(
      'INSERT INTO "SampleWeek" ("seriesId", week, data) SELECT unnest($1::int[]), $2, $3',
      [owners.filter((_, index) => index % 8 === core), week, data],
    );
  }
}
const seriesIds = Uint32Array.from(ids);
for (let hour = NOW_HOUR - RAW_HOURS; hour < NOW_HOUR; hour++) {
  await clock.advance(HOUR_MS);
  await ingest(
    store,
    database,
    ...timesOf(hour).map((atMs) => ({
      atMs,
      seriesIds,
      values: new Float64Array(ids.length).map((_, index) => valueAt(atMs, index % 8)),
    })),
  );
  await store.seal();
}

const service = createPrometheusService({ database, store, clock });
for (const [label, selector, coreCount, days, stepMs] of [
  ['800 series, 2 days', 'node=~"n1.."', 8, 2, 120_000],
  ['30 series, 30 days', 'node=~"n10.",core=~"[0-2]"', 3, 30, HOUR_MS],
  ['3 series, a year', 'node="n100",core=~"[0-2]"', 3, 365, 12 * HOUR_MS],
  ['2,400 series, 30 days', '', 8, 30, HOUR_MS],
]) {
  const count = (days * 24 * HOUR_MS) / stepMs;
  const startMs = START_MS - count * stepMs;
  const source = service.forRequest();
  const delay = monitorEventLoopDelay();
  delay.enable();
  const beganMs = performance.now();
  const { series } = await source.query(`avg(cpu_usage{${selector}})`, { startMs, stepMs, count });
  const tookMs = Math.round(performance.now() - beganMs);
  delay.disable();
  const meanAt = (atMs: number) =>
    Array.from({ length: coreCount }, (_, core) => valueAt(atMs, core)).reduce((a, b) => a + b) /
    coreCount;
  // A rollup ends with the sample before the hour.
  const lagsMs = source.warnings.size === 0 ? [0] : [0, 10_000];
  const wrong = series[0].values.filter(
    (value, step) =>
      !lagsMs.some((lagMs) => Math.abs(value - meanAt(startMs + step * stepMs - lagMs)) < 1e-9),
  );
  console.log(
    `${label}: ${tookMs} ms, longest pause ${Math.round(delay.max / 1e6)} ms, ${source.warnings.size} warnings, ${wrong.length} of ${count} wrong`,
  );
  if (wrong.length > 0) process.exitCode = 1;
}
await store.close();
await database.close();
