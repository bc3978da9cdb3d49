// Covers: common/metrics/promql
/** The same samples go to OpsBro and a real Prometheus, which must give the same results. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seededRandom } from '@/common/base/random';
import { STALE_MARKER } from '@/common/metrics/series/stale-marker';
import { packWriteRequest } from '@/server/metrics/prometheus/pack-write-request';
import type { WrittenSeries } from '@/server/metrics/prometheus/series-batch';
import { apiToken } from '../support/api-token';
import { startTestServer, type TestServer } from '../support/test-server';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';

const PROMETHEUS = '/usr/bin/prometheus';
const SEED = 33;
const START = Math.floor(Date.now() / 60_000) * 60 - 1_800;

const QUERIES = [
  ...['ends', 'odd', 'ends offset 2m', `temp @ ${START + 400}`, 'temp @ end()', 'timestamp(ends)'],
  ...[
    'count_over_time(ends[3m])',
    'max_over_time(odd[2m])',
    'changes(odd[5m])',
    'absent(ends{host="a"})',
  ],
  ...['rate', 'irate', 'increase', 'resets', 'changes'].map(
    (name) => `${name}(requests_total[4m])`,
  ),
  ...['delta', 'idelta', 'deriv'].map((name) => `${name}(temp[4m])`),
  ...['avg', 'min', 'sum', 'stddev', 'stdvar', 'present', 'last'].map(
    (name) => `${name}_over_time(temp[2m])`,
  ),
  ...['sgn', 'sin', 'atan', 'deg', 'tanh', 'day_of_year', 'hour', 'days_in_month'].map(
    (name) => `${name}(temp)`,
  ),
  ...['stdvar(temp)', 'quantile(0.3, temp)', 'topk(1, temp)', 'count_values("v", round(temp, 20))'],
  ...['quantile_over_time(0.9, temp[5m])', 'predict_linear(temp[5m] offset 1m, 3600)'],
  ...[
    'absent_over_time(ends{host=~"a",x="y"}[1m])',
    'ends or temp',
    'temp unless ends',
    'abs(temp) atan2 temp',
  ],
  'max_over_time(rate(requests_total[2m])[5m:1m])',
  'avg_over_time(sum(temp)[10m:] offset 1m)',
  'requests_total * on(host) group_left(version) build_info',
  'temp < on(host) group_right requests_total',
  'requests_total / ignoring(code) group_left sum without(code) (requests_total)',
  'label_replace(temp, "name", "host-$1", "host", "(a|c)")',
  'label_join(requests_total, "both", "/", "host", "code")',
  'histogram_quantile(0.9, sum by (le) (rate(latency_bucket[3m])))',
  'histogram_quantile(0.2, latency_bucket)',
];

const INVALID = [
  'requests_total + on(host) temp',
  'rate(temp)',
  'temp and 1',
  '1 > 2',
  'temp[5m]',
  'abs({host="a",code="",le="",version=""})',
];

function samples(): WrittenSeries[] {
  const random = seededRandom(SEED);
  const series = (
    labels: Record<string, string>,
    next: (index: number, last: number) => number,
    length = 100,
  ) => {
    const values: number[] = [];
    for (let index = 0; index < length; index++) values.push(next(index, values.at(-1) ?? 0));
    const times = values.map((_, index) => (START + index * 15) * 1_000 + 3_007);
    return { labels: Object.entries(labels).sort(), times, values };
  };
  const counter = (index: number, last: number) =>
    index === 40 ? 1 : last + Math.floor(random.next() * 9);
  const odd = [1, Number.NaN, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  return ['a', 'b'].flatMap((host) => [
    series({ __name__: 'temp', host }, () => random.next() * 80 - 20),
    series({ __name__: 'odd', host }, (index) => odd[index % odd.length] as number),
    series({ __name__: 'ends', host }, (index) => (index === 50 ? STALE_MARKER : index), 51),
    series({ __name__: 'build_info', host, version: '1.2' }, () => 1),
    ...['200', '500'].map((code) => series({ __name__: 'requests_total', host, code }, counter)),
    ...['0.1', '1', '5', '+Inf'].map((le, rank) =>
      series(
        { __name__: 'latency_bucket', host, le },
        (index) => index * Math.min(40, 10 + rank * 15),
      ),
    ),
  ]);
}

interface Result {
  readonly metric: Record<string, string>;
  readonly values: readonly [number, string][];
}

describe.runIf(hasPrograms(PROMETHEUS))(
  `PromQL agrees with a real Prometheus (seed ${SEED})`,
  () => {
    let server: TestServer;
    let prometheus: AsyncDisposable;
    let bases: string[];
    let authorization: string;

    beforeAll(async () => {
      server = await startTestServer();
      authorization = `Bearer ${await apiToken(server, ['metrics:write', 'metrics:read'])}`;
      const address = `127.0.0.1:${await freePort()}`;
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
      bases = [`${server.url}/api/prometheus`, `http://${address}`];
      for (const base of bases) {
        const { status } = await fetch(`${base}/api/v1/write`, {
          method: 'POST',
          headers: { authorization, 'content-encoding': 'snappy' },
          body: Buffer.from(packWriteRequest(samples())),
        });
        expect(status).toBe(204);
      }
    });
    afterAll(async () => {
      await prometheus[Symbol.asyncDispose]();
      await server[Symbol.asyncDispose]();
    });

    /** Steps fall between samples, where the ranges of Prometheus 2 and 3 agree. */
    async function ask(base: string, query: string) {
      const given = new URLSearchParams({
        query,
        start: `${START + 307}`,
        end: `${START + 1_500}`,
        step: '70',
      });
      const response = await fetch(`${base}/api/v1/query_range?${given}`, {
        method: 'POST',
        headers: { authorization },
      });
      const { data } = (await response.json()) as { data?: { result: Result[] } };
      const rounded = (text: string) => (text.endsWith('Inf') ? text : Number(text).toPrecision(9));
      const entries = data?.result.map(({ metric: { node: _, ...labels }, values }) => [
        Object.entries(labels).sort().join(' '),
        values.map(([time, text]) => `${time - START} ${rounded(text)}`),
      ]);
      return entries && Object.fromEntries(entries);
    }

    test.each(QUERIES)('%s', async (query) => {
      const [ours, theirs] = await Promise.all(bases.map((base) => ask(base, query)));
      expect(Object.keys(theirs)).not.toEqual([]);
      expect(ours).toEqual(theirs);
    });

    test.each(INVALID)('both reject %s', async (query) => {
      expect(await Promise.all(bases.map((base) => ask(base, query)))).toEqual([
        undefined,
        undefined,
      ]);
    });
  },
);
