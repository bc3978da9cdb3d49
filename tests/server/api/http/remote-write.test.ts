import { afterAll, beforeAll, expect, test } from 'vitest';
import { labelsOf } from '@/common/metrics/promql/metric-labels';
import { STALE_MARKER } from '@/common/metrics/series/stale-marker';
import { packWriteRequest } from '@/server/metrics/prometheus/pack-write-request';
import { apiToken } from '../../../support/api-token';
import { startTestServer, type TestServer } from '../../../support/test-server';

let server: TestServer;
let token: string;
let reader: string;

beforeAll(async () => {
  server = await startTestServer();
  token = await apiToken(server, ['metrics:write']);
  reader = await apiToken(server, ['metrics:read']);
});
afterAll(() => server[Symbol.asyncDispose]());

const FORM = { 'content-encoding': 'snappy', 'content-type': 'application/x-protobuf' };

async function send(
  body: Uint8Array,
  given = token,
  headers: Record<string, string> = FORM,
  search = '',
) {
  const response = await fetch(`${server.url}/api/prometheus/api/v1/write${search}`, {
    method: 'POST',
    headers: { ...headers, authorization: `Bearer ${given}` },
    body: Buffer.from(body),
  });
  return { status: response.status, text: await response.text() };
}

async function query(text: string, atSeconds: number) {
  const asked = new URLSearchParams({ query: text, time: String(atSeconds) });
  const response = await fetch(`${server.url}/api/prometheus/api/v1/query?${asked}`, {
    headers: { authorization: `Bearer ${reader}` },
  });
  return ((await response.json()) as { data: { result: unknown[] } }).data.result;
}

const nowMs = () => Math.floor(Date.now() / 1_000) * 1_000;

test('remote write series keep their names, and resends are deduplicated', async () => {
  const atMs = nowMs();
  const labels = [
    ['__name__', 'node_load1'],
    ['instance', 'web:9100'],
    ['job', 'node'],
  ] as const;
  const body = packWriteRequest([
    { labels, times: [atMs - 20_000, atMs - 10_000], values: [1, 2] },
    {
      labels: [['__name__', 'up']],
      times: [atMs - 2_000, atMs - 1_000, atMs],
      values: [1, Number.NaN, STALE_MARKER],
    },
  ]);
  expect(await send(body)).toEqual({ status: 204, text: '' });
  expect(await send(body)).toEqual({ status: 204, text: '' });
  const late = packWriteRequest([{ labels, times: [atMs - 30_000], values: [9] }]);
  expect((await send(late)).status).toBe(204);
  const metric = { instance: 'web:9100', job: 'node', node: 'script' };
  expect(await query('node_load1', atMs / 1_000)).toEqual([
    { metric: { __name__: 'node_load1', ...metric }, value: [atMs / 1_000, '2'] },
  ]);
  expect(await query('sum_over_time(node_load1[1m])', atMs / 1_000)).toEqual([
    { metric, value: [atMs / 1_000, '12'] },
  ]);
  expect(await query('up', atMs / 1_000 - 1)).toMatchObject([{ value: [atMs / 1_000 - 1, 'NaN'] }]);
  expect(await query('up', atMs / 1_000)).toEqual([]);
});

const fine = { labels: [['__name__', 'fine']] as const, times: [nowMs()], values: [1] };

test('an invalid series is reported while the others are stored', async () => {
  const long = { ...fine, labels: [['__name__', 'x'.repeat(300)]] as const };
  expect(await send(packWriteRequest([long, fine]))).toEqual({
    status: 400,
    text: '1 samples were accepted; others were rejected: some names or labels are too long.\n',
  });
});

test.each<[string, Parameters<typeof send>, number, RegExp]>([
  ['a guessed token', [packWriteRequest([fine]), 'guess'], 401, /token/],
  ['no name', [packWriteRequest([{ ...fine, labels: [['a', 'b']] }])], 400, /no __name__: {a=b}/],
  ['no snappy', [new Uint8Array(9), undefined, {}], 415, /Content-Encoding: snappy/],
  ['rubbish', [new Uint8Array(9).fill(255)], 400, /not compressed with snappy/],
  [
    'remote write 2.0',
    [
      packWriteRequest([fine]),
      undefined,
      { ...FORM, 'content-type': 'application/x-protobuf;proto=io.prometheus.write.v2.Request' },
    ],
    415,
    /remote write 1.0/,
  ],
])('%s is rejected with a readable error', async (_, request, status, sentence) => {
  expect(await send(...request)).toEqual({ status, text: expect.stringMatching(sentence) });
});

test('read-only access cannot write', async () => {
  expect(await send(packWriteRequest([fine]), reader)).toMatchObject({ status: 403 });
});

const series = (name: string, times: number[], values: number[], own = {}) => ({
  labels: Object.entries({ __name__: name, ...own }),
  times,
  values,
});
const at = nowMs();

test.each([
  ['an expired sample', [[series('old', [1_000], [1])]], 'older than the retention'],
  ['a time in microseconds', [[series('ahead', [at * 1_000], [1])]], 'in the future'],
  ['two values at one time', [[series('twice', [at, at], [1, 2])]], 'same labels and time'],
  [
    'an empty label',
    [[series('empty', [at], [1]), series('empty', [at], [2], { a: '' })]],
    'same labels and time',
  ],
  [
    'two senders with the same labels',
    [[series('both', [at], [1])], [series('both', [at], [2])]],
    'same labels and time',
  ],
])('%s is not acknowledged', async (_, requests, text) => {
  const responses = [];
  for (const request of requests) responses.push(await send(packWriteRequest(request)));
  expect(responses.at(-1)).toEqual({ status: 400, text: expect.stringContaining(text) });
});

test('a native histogram is not acknowledged', async () => {
  const field = (number: number, bytes: number[]) => [number * 8 + 2, bytes.length, ...bytes];
  const label = [...field(1, [...Buffer.from('__name__')]), ...field(2, [104])];
  const message = field(1, [...field(1, label), ...field(4, [8, 1])]);
  const snappy = Uint8Array.of(message.length, (message.length - 1) * 4, ...message);
  expect(await send(snappy)).toEqual({
    status: 400,
    text: expect.stringContaining('1 native histograms'),
  });
});

test('honor_labels keeps the node label, and leaves the earlier series as they are', async () => {
  const body = packWriteRequest(
    ['a', 'b'].map((node, value) => series('up', [at], [value], { node })),
  );
  expect((await send(body)).status).toBe(204);
  expect((await send(body, token, FORM, '?honor_labels=true')).status).toBe(204);
  expect((await send(body, token, FORM, '?honor_labels=maybe')).status).toBe(400);
  await expect
    .poll(() => query('sum by (node) (up{node="b"})', at / 1_000), { timeout: 15_000 })
    .toEqual([{ metric: { node: 'b' }, value: [at / 1_000, '1'] }]);
  expect(await query('up{node="script",exported_node!=""}', at / 1_000)).toHaveLength(2);
});

test('labels whose converted names collide stay distinct', () => {
  const own = { node: '1', exported_node: '2', 'a.b': '3', a_b: '4' };
  expect(Object.values(labelsOf('m', 'token', own)).sort()).toEqual([
    '1',
    '2',
    '3',
    '4',
    'm',
    'token',
  ]);
});

test.each([
  ['container.name', '', undefined],
  ['host.name', '', undefined],
  ['k8s.pod.name', '', undefined],
  ['shop.tenant', '', 'promote'],
  ['shop.region', '?promote=shop.region', undefined],
])('OTLP resources that differ in %s%s are not merged', async (key, search, error) => {
  const resourceMetrics = ['a', 'b'].map((stringValue, index) => ({
    resource: {
      attributes: [
        { key, value: { stringValue } },
        { key: 'service.name', value: { stringValue: key } },
      ],
    },
    scopeMetrics: [
      {
        metrics: [
          {
            name: 'up',
            gauge: { dataPoints: [{ timeUnixNano: `${at - 10 * index}000000`, asDouble: index }] },
          },
        ],
      },
    ],
  }));
  const response = await fetch(`${server.url}/api/prometheus/api/v1/otlp/v1/metrics${search}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Bearer ${token}` },
    body: JSON.stringify({ resourceMetrics }),
  });
  expect((await response.json()).partialSuccess).toEqual(
    error && { rejectedDataPoints: 1, errorMessage: expect.stringContaining(error) },
  );
  expect(await query(`up{job="${key}"}`, at / 1_000)).toHaveLength(error ? 1 : 2);
});

const many = (length: number, of: (n: number) => string) => Array.from({ length }, (_, n) => of(n));

test.each([
  ['80 terms with or', `count(${many(80, (n) => `absent(up{job="j${n}"})`).join(' or ')})`, '80'],
  ['a sum of 900 terms', `vector(${many(900, () => '1').join('+')})`, '900'],
  [
    '60 hosts',
    `absent(up{instance=~"(${many(60, (n) => `web-${n}.shop.test:9100`).join('|')})"})`,
    '1',
  ],
  [
    '400 hosts',
    `absent(up{job="x",instance!~"${many(400, (n) => `web-${n}.shop.test`).join('|')}"})`,
    '1',
  ],
  [
    'a long label_replace',
    `label_replace(vector(1), "a", "b", "c", "${many(400, (n) => `h${n}`).join('|')}")`,
    '1',
  ],
  ['a selector with a dotted label', 'up{"service.name"="cart"}', '7'],
  ['grouping by a dotted label', 'count(sum by ("service.name") (up{job="dots"}))', '2'],
])('a query with %s is answered', async (_, text, value) => {
  await send(
    packWriteRequest(
      ['cart', 'shop'].map((name) =>
        series('up', [at], [7], { job: 'dots', 'service.name': name }),
      ),
    ),
  );
  expect(await query(text, at / 1_000)).toMatchObject([{ value: [at / 1_000, value] }]);
});

test.each([
  [11_000, 200],
  [11_001, 400],
])('a range of %i intervals gives %i', async (end, status) => {
  const url = `${server.url}/api/prometheus/api/v1/query_range?query=1&start=0&end=${end}&step=1`;
  const response = await fetch(url, { headers: { authorization: `Bearer ${reader}` } });
  await response.arrayBuffer();
  expect(response.status).toBe(status);
});
