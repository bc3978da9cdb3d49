import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { createClient } from '@/server/api/client/create-client';
import { apiToken } from '../../../support/api-token';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';

const DAY_MS = 86_400_000;

let server: TestServer;
let token: string;
let client: ReturnType<typeof createClient>;

beforeAll(async () => {
  server = await startTestServer();
  token = await apiToken(server, ['metrics:read']);
  client = createClient({ url: server.url, token });
  const series = [{ labels: { __name__: 'queue' }, samples: [[Date.now() - 1_000, 1]] }];
  await server.as(admin).metrics.write({ series });
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => server[Symbol.asyncDispose]());

test.each([
  ['changes(queue[30d])', 1, 1],
  ['changes(queue[30d]) > 5', 0, 1],
  ['quantile_over_time(0.9, queue[1h] offset 30d)', 0, 1],
  ['timestamp(queue offset 30d)', 0, 1],
  ['scalar(changes(queue[30d]))', 1, 1],
  ['queue > 5', 0, 0],
])('the client returns for %s %d series and %d warnings', async (query, series, warnings) => {
  const toMs = Date.now();
  for (const result of [
    await client.metrics.instantQuery.query({ query }),
    await client.metrics.rangeQuery.query({ query, fromMs: toMs - 60_000, toMs }),
  ]) {
    expect([result.series.length, result.warnings.length]).toEqual([series, warnings]);
  }
});

/** Needs several seconds, but is within the limits. */
const LONG = 'mad_over_time(vector(time())[6h:1s])';
const span = { fromMs: 10 * DAY_MS, toMs: 10 * DAY_MS + 2_000_000 };

test.each<[string, (signal: AbortSignal) => Promise<unknown>]>([
  [
    'the Prometheus API',
    (signal) =>
      fetch(`${server.url}/api/prometheus/api/v1/query_range`, {
        method: 'POST',
        headers: { authorization: `Bearer ${token}` },
        body: new URLSearchParams({ query: LONG, start: '90000', end: '92000', step: '1' }),
        signal,
      }),
  ],
  [
    'the client',
    (signal) => client.metrics.rangeQuery.query({ query: LONG, ...span, step: '1s' }, { signal }),
  ],
  [
    'a chart',
    (signal) => {
      const chart = { targets: [LONG], ...span, toMs: span.fromMs + DAY_MS / 4, points: 1_000 };
      return client.metrics.chart.query(chart, { signal });
    },
  ],
])('a query through %s ends when its caller disconnects', async (_, ask) => {
  const { prometheus } = server.services;
  const { forRequest } = prometheus;
  const caller = new AbortController();
  let running: Promise<unknown> | undefined;
  vi.spyOn(prometheus, 'forRequest').mockImplementation((...given) => {
    const source = forRequest(...given);
    return {
      ...source,
      query(...wanted) {
        running = source.query(...wanted);
        caller.abort();
        return running;
      },
    };
  });
  await expect(ask(caller.signal)).rejects.toThrow();
  await expect(running).rejects.toThrow('cancelled');
});
