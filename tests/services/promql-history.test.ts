// Covers: common/metrics/promql
/** Prometheus keeps every sample, while OpsBro has only rollups for the first two of three days. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seededRandom } from '@/common/base/random';
import { handlePrometheusRequest } from '@/common/metrics/promql/http-api';
import { packWriteRequest } from '@/server/metrics/prometheus/pack-write-request';
import { createPrometheusService } from '@/server/metrics/prometheus/prometheus-service';
import { createSampleReceiver } from '@/server/metrics/prometheus/sample-receiver';
import { batchOf } from '@/server/metrics/prometheus/series-batch';
import { VictoriaSampleStore } from '@/server/metrics/victoria/victoria-sample-store';
import { DAY_MS, HOUR_MS, openStore, START_MS } from '../server/metrics/storage/store-fixture';
import { FakeClock } from '../support/fake-clock';
import { openTestDatabase, quietLog } from '../support/test-database';
import { TestVictoria } from '../support/test-victoria';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';

const PROMETHEUS = '/usr/bin/prometheus';
const random = seededRandom(42);

function series(
  name: string,
  next: (minute: number, last: number) => number,
  isPresent = (_: number) => true,
) {
  const minutes = Array.from({ length: 3 * 1_440 }, (_, minute) => minute);
  const values: number[] = [];
  for (const minute of minutes) values.push(next(minute, values.at(-1) ?? 50_000));
  const present = minutes.filter(isPresent);
  return {
    labels: [['__name__', name]],
    times: present.map((minute) => START_MS + minute * 60_000 + 30_000),
    values: present.map((minute) => values[minute]),
  };
}

const counter =
  (...resets: number[]) =>
  (minute: number, last: number) =>
    (resets.includes(minute) ? 0 : last) + 95 + Math.floor(random.next() * 10);
const isOutsideGap = (minute: number) => minute < 1_500 || minute >= 1_800;
const SERIES = [
  series('temp', () => 20 + Math.round(random.next() * 1_000) / 100),
  series('gappy', (minute) => minute, isOutsideGap),
  series('steady', counter()),
  // In mid-hour, on the hour, in the last minute, and around the first raw sample.
  series('restarted', counter(1_530, 1_800, 2_099, 2_880, 3_100)),
  series('offline', counter(), isOutsideGap),
];

const STORES = ['the embedded store', 'VictoriaMetrics'];

describe.runIf(hasPrograms(PROMETHEUS)).each(STORES)('rollups of %s and Prometheus', (kind) => {
  let engine: TestVictoria | undefined;
  let database: Awaited<ReturnType<typeof openTestDatabase>>;
  let prometheus: AsyncDisposable;
  let service: ReturnType<typeof createPrometheusService>;
  let address: string;

  beforeAll(async () => {
    database = await openTestDatabase();
    const clock = new FakeClock(START_MS + 4 * DAY_MS);
    engine = kind === 'VictoriaMetrics' ? await TestVictoria.start() : undefined;
    const store = engine
      ? new VictoriaSampleStore(engine.config, { database, clock, log: quietLog })
      : await openStore(database, { clock });
    await createSampleReceiver({ database, store }).takeFrom(
      { id: 's', name: 's' },
      batchOf(SERIES),
    );
    await (store instanceof VictoriaSampleStore ? store.send() : store.seal());
    await engine?.flush();
    await clock.advance(5 * DAY_MS);
    await store.expire();
    expect(store.beginMs()).toBe(START_MS + 2 * DAY_MS);
    service = createPrometheusService({ database, store, clock });

    address = `127.0.0.1:${await freePort()}`;
    prometheus = await startService({
      user: 'nobody',
      prepare: (directory) => writeFileSync(join(directory, 'prometheus.yml'), ''),
      command: (directory) => [
        PROMETHEUS,
        '--web.enable-remote-write-receiver',
        `--config.file=${directory}/prometheus.yml`,
        `--storage.tsdb.path=${directory}/data`,
        `--web.listen-address=${address}`,
      ],
      isReady: () => succeeds('/usr/bin/curl', '-sf', `http://${address}/-/ready`),
    });
    const body = Buffer.from(packWriteRequest(SERIES));
    expect((await fetch(`http://${address}/api/v1/write`, { method: 'POST', body })).status).toBe(
      204,
    );
  });
  afterAll(async () => {
    await prometheus?.[Symbol.asyncDispose]();
    await engine?.[Symbol.asyncDispose]();
    await database.close();
  });

  async function ask(query: string, firstHour = 24) {
    const seconds = (hour: number) => String((START_MS + hour * HOUR_MS) / 1_000);
    const given = new URLSearchParams({
      query,
      start: seconds(firstHour),
      end: seconds(72),
      step: '1h',
    });
    const ours = JSON.parse(
      await handlePrometheusRequest(service.forRequest(), 'query_range', given, 0),
    );
    const theirs = await (await fetch(`http://${address}/api/v1/query_range?${given}`)).json();
    return {
      ours: ours.data.result[0].values,
      theirs: theirs.data.result[0].values,
      warnings: ours.warnings,
    };
  }

  test.each([
    ...['temp', 'gappy', 'restarted', 'absent(gappy)', 'max_over_time(temp[6h:1h] offset 1s)'].map(
      (query) => [query, 0],
    ),
    ...['min', 'max', 'avg', 'sum', 'count', 'last', 'present'].flatMap((name) => [
      [`${name}_over_time(temp[1d])`, 0],
      [`${name}_over_time(gappy[2h])`, 0],
    ]),
    ['rate(steady[1h])', 0.002],
    ['increase(restarted[1h])', 0.002],
    ['increase(restarted[1d])', 0.001],
    ['rate(restarted[90m] offset 20m)', 0.01],
    ['increase(offline[12h])', 0.004],
    ['delta(steady[6h])', 0.001],
    ['avg_over_time(temp[90m] offset 20m)', 0.03],
    ['rate(restarted[5m])', 0.06],
    ['irate(steady[5m])', 0.06],
  ])('%s differs by at most %d, with a warning', async (query, tolerance) => {
    const { ours, theirs, warnings } = await ask(query);
    expect(ours.map(([time]) => time)).toEqual(theirs.map(([time]) => time));
    const errors = ours.map(([, value], step) => Math.abs(value / theirs[step][1] - 1));
    expect(Math.max(...errors)).toBeLessThan(tolerance + 1e-9);
    expect(warnings).toEqual([expect.stringContaining('approximate')]);
  });

  test('raw samples give no warning, and a function that needs them reports their absence', async () => {
    expect((await ask('rate(restarted[1h])', 49)).warnings).toBeUndefined();
    expect((await ask('quantile_over_time(0.9, temp[1h])')).warnings).toEqual([
      expect.stringContaining('incomplete'),
    ]);
  });

  test('a long query lets a short one finish first, and ends when it is cancelled', async () => {
    const cancel = new AbortController();
    const steps = { startMs: START_MS + 60 * HOUR_MS, stepMs: 1_000, count: 11_000 };
    const long = service.forRequest(cancel.signal).query('mad_over_time(temp[12h])', steps);
    await service.instant('temp', steps.startMs);
    cancel.abort();
    await expect(long).rejects.toThrow('cancelled');
  });
});
