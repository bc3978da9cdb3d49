import { afterAll, beforeAll, expect, test } from 'vitest';
import graphite from '@/packs/graphite/collectors/graphite';
import statsd from '@/packs/statsd/collectors/statsd';
import { listenerBench, sendPackets } from '../agent/collectors/listener/listener-bench';
import { startTestAgent, type TestAgent } from '../server/ingest/test-agent';
import { packParameters } from '../support/pack-parameters';
import { startTestServer, type TestServer, viewer } from '../support/test-server';

let server: TestServer;
let agent: TestAgent;
beforeAll(async () => {
  server = await startTestServer();
  agent = await startTestAgent(server);
});
afterAll(async () => {
  await agent[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

const on = { enabled: true, port: 0 };

test('metrics pushed to the agent are queryable on the server with their timestamps and tags', async () => {
  using counts = listenerBench(statsd, packParameters('statsd', on));
  using lines = listenerBench(graphite, packParameters('graphite', on));
  for (const bench of [counts, lines]) {
    await bench.run();
    bench.clock.jumpWall(agent.clock.wallMs() - bench.clock.wallMs());
  }
  const seconds = Math.floor(agent.clock.wallMs() / 1_000);
  await sendPackets(counts.port(), ['stock:41|g|#shop:lyon', 'stock:7|g|#shop:nantes']);
  await sendPackets(lines.port(), [`web.cpu 1 ${seconds - 600}`, `web.cpu 2 ${seconds - 300}`]);
  for (const bench of [counts, lines]) {
    await bench.run();
    for (const { atMs, samples } of bench.told.batches) agent.uplink.sink.samples(atMs, samples);
  }
  await agent.deliver();

  const { series } = await server.as(viewer).metrics.range({
    nodeId: agent.nodeId,
    select: [
      { metric: 'statsd.gauges.stock', labels: { shop: 'nantes' } },
      { metric: 'graphite.metrics.web.cpu', labels: {} },
    ],
    fromMs: (seconds - 900) * 1_000,
    toMs: (seconds + 60) * 1_000,
  });
  const values = series.map(({ max }) => max.filter((value) => value !== null));
  expect(values).toEqual([[1, 2], [7]]);

  const { metrics } = server.as(viewer);
  const query = 'graphite_metrics_web_cpu';
  const span = { fromMs: (seconds - 600) * 1_000, toMs: (seconds - 299) * 1_000 };
  const spelled = await metrics.range({
    nodeId: agent.nodeId,
    select: [{ metric: query }],
    ...span,
  });
  expect(spelled.series).toMatchObject([{ metric: 'graphite.metrics.web.cpu' }]);
  expect(await metrics.instantQuery({ query: `sum(${query})`, atMs: span.toMs })).toEqual({
    series: [{ labels: {}, value: 2 }],
    warnings: [],
  });
  const summed = await metrics.rangeQuery({ query: `sum(${query})`, ...span, step: '5m' });
  expect(summed.series).toEqual([
    {
      labels: {},
      samples: [
        [span.fromMs, 1],
        [span.fromMs + 300_000, 2],
      ],
    },
  ]);
  const infinite = await metrics.instantQuery({ query: '1 / 0' });
  expect(infinite.series).toEqual([{ labels: {}, value: null }]);
  await expect(metrics.instantQuery({ query: 'sum(' })).rejects.toThrow('Character');
  await expect(metrics.rangeQuery({ query, ...span, step: '1ms' })).rejects.toThrow(
    'increase the step',
  );
});
