import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { availabilityOf } from '@/agent/collectors/probe/target-findings';
import { asLabelName, asMetricName } from '@/common/metrics/promql/metric-labels';
import { STALE_MARKER, toStoredValue } from '@/common/metrics/series/stale-marker';
import prometheus from '@/packs/prometheus/collectors/prometheus';
import { listenerBench } from '../../agent/collectors/listener/listener-bench';
import { packParameters } from '../../support/pack-parameters';
import { hostWith } from '../../support/recorded-host';
import { judgeShipped } from '../shipped-check';

/** An exporter whose answer a test can change. */
async function exporting(text: string, type = 'text/plain; version=0.0.4') {
  const answer = { text, type, status: 200 };
  const server = createServer((_, response) => {
    response.writeHead(answer.status, { 'content-type': answer.type }).end(answer.text);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { answer, port, [Symbol.dispose]: () => void server.close() };
}

function asking(targets: string[], more: Parameters<typeof packParameters>[1] = {}) {
  return listenerBench(prometheus, packParameters('prometheus', { targets, ...more }));
}

test('samples keep their names and labels, and get target labels as in Prometheus', async () => {
  using exporter = await exporting(
    [
      '# HELP http_requests_total Requests.',
      '# TYPE http_requests_total counter',
      'http_requests_total{code="200",path="/a b",job="mine"} 3',
      'go_goroutines 7',
      'rest_seconds NaN',
    ].join('\n'),
  );
  using bench = asking([`${exporter.port} job=shop drop=go_*`]);
  expect(await bench.run()).toMatchObject({ state: 'ok', reason: '' });
  const [batch] = bench.told.batches;
  const told = batch?.samples.filter(({ series }) =>
    series.metric.startsWith('prometheus.metrics'),
  );
  expect(told).toEqual([
    {
      value: 3,
      series: {
        metric: 'prometheus.metrics.http_requests_total',
        path: expect.stringMatching(
          /^prometheus\.metrics\.http_requests_total\.code=200\.exported_job=mine\./,
        ),
        labels: {
          code: '200',
          path: '/a b',
          exported_job: 'mine',
          job: 'shop',
          instance: expect.stringMatching(`.:${exporter.port}$`),
        },
        kind: 'counter',
        unit: 'count',
        help: 'Requests.',
      },
    },
    {
      value: toStoredValue(Number.NaN),
      series: expect.objectContaining({ metric: 'prometheus.metrics.rest_seconds' }),
    },
    { value: 1, series: expect.objectContaining({ metric: 'prometheus.metrics.up' }) },
  ]);
  expect(asMetricName('prometheus.metrics.http_requests_total')).toBe('http_requests_total');
  expect(bench.values()).toMatchObject({
    'prometheus.refused.not_finite': 0,
    'prometheus.targets.shop.up': 1,
    'prometheus.targets.shop.samples': 2,
  });
});

test('a failed scrape writes up = 0', async () => {
  using exporter = await exporting('a 1');
  exporter.answer.status = 500;
  using bench = asking([`${exporter.port} job=shop keep=a`]);
  await bench.run();
  const up = bench.told.batches[0]?.samples.filter(
    ({ series }) => series.metric === 'prometheus.metrics.up',
  );
  expect(up).toMatchObject([{ value: 0, series: { labels: { job: 'shop' } } }]);
});

test('a series that disappears gets one stale marker, unless it has its own timestamps', async () => {
  using exporter = await exporting('a 1\nb 2');
  using bench = asking([`${exporter.port} job=shop`]);
  const staleAfter = async (change: Partial<typeof exporter.answer>) => {
    Object.assign(exporter.answer, change);
    await bench.run();
    const { samples = [] } = bench.told.batches.at(-1) ?? {};
    return samples
      .filter(({ value }) => value === STALE_MARKER)
      .map(({ series }) => asMetricName(series.metric));
  };
  expect(await staleAfter({})).toEqual([]);
  const atMs = bench.told.batches[0]?.atMs;
  expect(await staleAfter({ text: `a 1\nc 3 ${atMs}` })).toEqual(['b']);
  expect(bench.values()['prometheus.targets.shop.samples']).toBe(2);
  expect(await staleAfter({ status: 500 })).toEqual(['a']);
  expect(await staleAfter({})).toEqual([]);
  expect(Object.values(bench.values())).not.toContain(STALE_MARKER);
});

test('node_metrics reports the host under the names of node_exporter, without a target', async () => {
  const host = hostWith({ '/proc/stat': 'cpu0 1 2 3 400 5 6 7 8 9 10\n' });
  using bench = listenerBench(
    { ...prometheus, collect: (context) => prometheus.collect({ ...context, host }) },
    packParameters('prometheus', { node_metrics: true }),
  );
  expect(await bench.run()).toMatchObject({ state: 'ok' });
  expect(bench.told.batches[0]?.samples.map(({ series }) => series)).toContainEqual(
    expect.objectContaining({
      metric: 'prometheus.metrics.node_cpu_seconds_total',
      kind: 'counter',
      labels: { cpu: '0', mode: 'idle', job: 'node', instance: expect.any(String) },
    }),
  );
  expect(bench.values()['prometheus.refused.malformed']).toBe(0);
});

test('valid label names are unchanged', () => {
  expect(['_a', 'b_', 'c-d', 'node'].map(asLabelName)).toEqual([
    '_a',
    'b_',
    'c_d',
    'exported_node',
  ]);
});

test('excess series are rejected and counted, and existing ones continue', async () => {
  using exporter = await exporting('a{id="1"} 1\na{id="2"} 1');
  using bench = asking([`${exporter.port} job=x`], { series_max: 2, size_max: 1 });
  await bench.run();
  exporter.answer.text = `a{id="3"} 1\na{id="2"} 5\nb{c="${'x'.repeat(300)}"} 1`;
  await bench.run();
  expect(bench.values()).toMatchObject({
    'prometheus.refused.too_many_series': 1,
    'prometheus.refused.too_long': 1,
    'prometheus.targets.x.samples': 1,
  });
  exporter.answer.text = 'a 1\n'.repeat(300_000);
  await bench.run();
  expect(Object(bench.facts()).down).toEqual([expect.stringMatching(/returned more than 1048576/)]);
});

test.each([
  ['a 1', 'application/openmetrics-text; version=1.0.0', 'truncated response'],
  ['<html>', 'text/html', 'not in Prometheus text format: <html>'],
])('%s as %s is an invalid response', async (text, type, words) => {
  using exporter = await exporting(text, type);
  using bench = asking([`${exporter.port} job=x`]);
  await bench.run();
  expect(bench.values()['prometheus.targets.x.up']).toBe(0);
  expect(Object(bench.facts()).down).toEqual([expect.stringContaining(words)]);
});

test.each([
  ['ftp://x', 'expected a port such as 9100'],
  ['http://me:secret@x', 'must not contain a password'],
  ['9100 drop=(a+)+', 'expected comma-separated metric names'],
])('the target %s is reported as down and does not affect others', async (target, words) => {
  using exporter = await exporting('a 1');
  using bench = asking([target, `${exporter.port} job=x`]);
  await bench.run();
  expect(bench.values()['prometheus.targets.x.samples']).toBe(1);
  expect(Object(bench.facts()).down).toEqual([expect.stringContaining(words)]);
  expect(JSON.stringify(bench.facts())).not.toContain('secret');
});

test('targets of the same job each keep their status', async () => {
  using broken = await exporting('');
  broken.answer.status = 500;
  using working = await exporting('a 1');
  using bench = asking([`${broken.port} job=node`, `${working.port} job=node`]);
  await bench.run();
  expect(bench.values()).toMatchObject({
    'prometheus.targets.node.up': 0,
    'prometheus.targets.node-2.up': 1,
  });
});

test('the check names unresponsive targets', async () => {
  const judge = (result: object) =>
    judgeShipped('prometheus.answers', {
      data: {
        prometheus: { availability: availabilityOf(new Map([[{ name: '9100' }, result]]), []) },
      },
      parameters: { targets: ['9100'] },
    });
  expect(await judge({ up: 1 })).toMatchObject({ state: 'ok' });
  expect(await judge({ up: 0, problem: 'connection refused' })).toEqual({
    state: 'critical',
    output: '9100 is down (connection refused)',
  });
});
