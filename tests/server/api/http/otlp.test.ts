import { gzipSync } from 'node:zlib';
import { ValueType } from '@opentelemetry/api';
import { OTLPMetricExporter as JsonExporter } from '@opentelemetry/exporter-metrics-otlp-http';
import { OTLPMetricExporter as ProtobufExporter } from '@opentelemetry/exporter-metrics-otlp-proto';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { MeterProvider, PeriodicExportingMetricReader } from '@opentelemetry/sdk-metrics';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { OTLP_PATH } from '@/server/api/http/otlp-handler';
import { metricName } from '@/server/metrics/otlp/otlp-names';
import { apiToken } from '../../../support/api-token';
import { startTestServer, type TestServer } from '../../../support/test-server';

const EXPORTS = [
  { job: 'json', Exporter: JsonExporter, compression: 'none' },
  { job: 'protobuf', Exporter: ProtobufExporter, compression: 'gzip' },
];

let server: TestServer;
let headers: Record<string, string>;

beforeAll(async () => {
  server = await startTestServer();
  headers = {
    authorization: `Bearer ${await apiToken(server, ['metrics:write', 'metrics:read'])}`,
  };
  // Metric names are cached, so everything is exported before the first query.
  for (const one of EXPORTS) await exportMetrics(one);
  await send(requestOf(SUMMARY));
});
afterAll(() => server[Symbol.asyncDispose]());

async function exportMetrics({ job, Exporter, compression }: (typeof EXPORTS)[number]) {
  const exporter = new Exporter({
    url: server.url + OTLP_PATH,
    headers,
    compression: compression as never,
  });
  const provider = new MeterProvider({
    resource: resourceFromAttributes({
      'service.name': job,
      'service.instance.id': 'a',
      'host.name': 'web',
    }),
    readers: [new PeriodicExportingMetricReader({ exporter })],
  });
  const meter = provider.getMeter('shop');
  meter
    .createCounter('shop.orders', { unit: '{order}' })
    .add(3, { 'http.status': 200, paid: true, tags: ['a', 'b'] });
  meter.createUpDownCounter('shop.balance', { valueType: ValueType.INT }).add(-7, { job: 'own' });
  meter.createGauge('shop.usage', { unit: '1' }).record(0.25);
  const histogram = meter.createHistogram('shop.duration', {
    unit: 's',
    advice: { explicitBucketBoundaries: [0.5, 1] },
  });
  for (const value of [0.25, 0.75, 0.75, 4]) histogram.record(value);
  await provider.shutdown();
}

async function query(text: string): Promise<string[]> {
  const { services } = server;
  const outcome = await services.prometheus.query(text, {
    startMs: Date.now() + 1_000,
    stepMs: 0,
    count: 1,
  });
  const lines = (outcome.kind === 'vector' ? outcome.series : []).map(({ labels, values }) => {
    const { __name__: name = '', job: _, instance: __, node: ___, ...rest } = labels;
    return [
      name,
      ...Object.entries(rest)
        .sort()
        .map((pair) => pair.join('=')),
      values[0],
    ].join(' ');
  });
  return lines.sort();
}

async function send(body: string | Buffer, more: Record<string, string> = {}) {
  const response = await fetch(server.url + OTLP_PATH, {
    method: 'POST',
    headers: { ...headers, 'content-type': 'application/json', ...more },
    body: typeof body === 'string' ? body : new Uint8Array(body),
  });
  return { status: response.status, text: await response.text() };
}

function requestOf(...metrics: object[]): string {
  return JSON.stringify({ resourceMetrics: [{ scopeMetrics: [{ metrics }] }] });
}

const timeUnixNano = `${Date.now()}000000`;
const SUMMARY = {
  name: 'lag',
  summary: {
    dataPoints: [
      { timeUnixNano, count: '2', sum: 3, quantileValues: [{ quantile: 0.5, value: 'NaN' }] },
    ],
  },
};

test.each(EXPORTS)('metrics from the SDK get Prometheus names ($job)', async ({ job }) => {
  expect(await query(`{job="${job}",instance="a"}`)).toEqual([
    'shop_balance exported_job=own -7',
    'shop_duration_seconds_bucket le=+Inf 4',
    'shop_duration_seconds_bucket le=0.5 1',
    'shop_duration_seconds_bucket le=1 3',
    'shop_duration_seconds_count 4',
    'shop_duration_seconds_sum 5.75',
    'shop_orders_total http_status=200 paid=true tags=["a","b"] 3',
    'shop_usage_ratio 0.25',
    'target_info host_name=web 1',
  ]);
  expect(
    await query(`histogram_quantile(0.5, shop_duration_seconds_bucket{job="${job}"})`),
  ).toEqual([' 0.75']);
});

test('a summary is stored, and a point without a value ends its series', async () => {
  expect(await query('{__name__=~"lag.*"}')).toEqual([
    'lag quantile=0.5 NaN',
    'lag_count 2',
    'lag_sum 3',
  ]);
  const dataPoints = [{ ...SUMMARY.summary.dataPoints[0], flags: 1 }];
  expect(await send(requestOf({ ...SUMMARY, summary: { dataPoints } }))).toEqual({
    status: 200,
    text: '{}',
  });
  expect(await query('{__name__=~"lag.*"}')).toEqual([]);
});

test('unsupported data points are reported as a partial success', async () => {
  const dataPoints = [{ timeUnixNano, asInt: '1' }];
  const { status, text } = await send(
    requestOf(
      { name: 'delta', sum: { aggregationTemporality: 1, dataPoints } },
      { name: 'exponential', exponentialHistogram: { dataPoints } },
      { name: 'old', gauge: { dataPoints: [{ timeUnixNano: '1000000000', asInt: '1' }] } },
      { name: 'fine', gauge: { dataPoints } },
    ),
  );
  expect(status).toBe(200);
  expect(JSON.parse(text).partialSuccess).toEqual({
    rejectedDataPoints: 3,
    errorMessage: expect.stringMatching(
      /^delta: .*cumulative\. exponential: .*older than the retention/,
    ),
  });
});

test.each<[string, Parameters<typeof send>, number, string]>([
  ['a wrong token', ['{}', { authorization: 'Bearer wrong' }], 401, 'token'],
  ['another content type', ['{}', { 'content-type': 'text/plain' }], 415, 'Expected Content-Type'],
  ['invalid JSON', ['{'], 400, 'Invalid OTLP metrics request'],
  ['traces', ['{"resourceSpans":[]}'], 400, 'expected resourceMetrics'],
  [
    'a wrong type',
    [requestOf({ name: 'a', gauge: { dataPoints: [{ asInt: 'x' }] } })],
    400,
    'dataPoints.0.asInt',
  ],
  [
    'truncated protobuf',
    [Buffer.of(0x0a, 0x7f, 1), { 'content-type': 'application/x-protobuf' }],
    400,
    'truncated',
  ],
  [
    'an oversized body',
    [gzipSync(Buffer.alloc(9_000_000)), { 'content-encoding': 'gzip' }],
    400,
    'at most 8 MiB',
  ],
])('%s is rejected with the reason', async (_, request, status, reason) => {
  expect(await send(...request)).toEqual({ status, text: expect.stringContaining(reason) });
});

test('units become suffixes once', () => {
  expect(metricName('net.io', 'By/s', 'gauge')).toBe('net_io_bytes_per_second');
  expect(metricName('cpu.seconds.total', 's', 'counter')).toBe('cpu_seconds_total');
  expect(metricName('2xx', '', 'other')).toBe('_2xx');
});
