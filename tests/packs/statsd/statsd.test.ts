import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { createPath } from '@/common/expression/path';
import statsd from '@/packs/statsd/collectors/statsd';
import { listenerBench, sendPackets } from '../../agent/collectors/listener/listener-bench';
import { packParameters } from '../../support/pack-parameters';

const on = { enabled: true, port: 0 };

test('the listener is disabled by default', async () => {
  using bench = listenerBench(statsd, packParameters('statsd'));
  expect(await bench.run()).toMatchObject({ state: 'not-eligible' });
  expect(packParameters('statsd').text('address')).toBe('127.0.0.1');
});

test('ten seconds of input become series with path, labels, unit and kind', async () => {
  using bench = listenerBench(statsd, packParameters('statsd', on));
  await bench.run();
  await sendPackets(bench.port(), [
    'gorets:1|c\nglork:320|ms\ngaugor:333|g\nuniques:765|s',
    'gorets:4|c|#env:prod',
  ]);
  bench.clock.freeze(10_000);
  await bench.run();

  expect(bench.told.values('statsd.counters.gorets.rate')).toEqual([0.1]);
  expect(bench.told.values('statsd.gauges.gaugor')).toEqual([333]);
  const samples = bench.told.batches.flatMap((batch) => batch.samples);
  expect(samples.find(({ series }) => series.labels.env === 'prod')).toEqual({
    series: {
      metric: 'statsd.counters.gorets.count',
      labels: { env: 'prod' },
      path: 'statsd.counters.gorets.env=prod.count',
      unit: 'count',
      kind: 'gauge',
      help: expect.stringContaining('Counter total'),
    },
    value: 4,
  });
  expect(bench.values()).toMatchObject({ 'statsd.taken': 5, 'statsd.senders': 1 });
});

test('checks can read received metrics', async () => {
  using bench = listenerBench(statsd, packParameters('statsd', on));
  await bench.run();
  await sendPackets(bench.port(), ['queue.depth:7|g', 'load:3|g|#version:1.2']);
  await bench.run();
  const read = (...segments: string[]) => bench.scope.lookup(createPath('collector', segments));
  expect(read('statsd', 'gauges', 'queue', 'depth')).toBe(7);
  expect(read('statsd', 'gauges', 'load', 'version=1', '2')).toBe(3);
  expect(read('statsd', 'refused', 'malformed')).toBe(0);
});

test('rejected lines are counted by reason, and the latest is shown', async () => {
  using bench = listenerBench(statsd, packParameters('statsd', { ...on, series_max: 2 }));
  await bench.run();
  const long = `${'x'.repeat(1_100)}:1|c`;
  await sendPackets(bench.port(), ['a:1|c\nb:1|c\n_sc|db|0', long, 'nonsense\u001b[2J']);
  await bench.run();
  expect(bench.values()).toMatchObject({
    'statsd.taken': 1,
    'statsd.refused.too_many_series': 1,
    'statsd.refused.not_supported': 1,
    'statsd.refused.too_long': 1,
    'statsd.refused.malformed': 1,
  });
  expect(bench.facts().last_refused).toBe('malformed from 127.0.0.1: nonsense [2J');
});

test('lines beyond the per-second limit are counted and dropped', async () => {
  using bench = listenerBench(statsd, packParameters('statsd', { ...on, lines_per_second: 3 }));
  await bench.run();
  await sendPackets(bench.port(), ['a:1|c\na:1|c', 'a:1|c\na:1|c\na:1|c']);
  bench.clock.freeze(1_000);
  await sendPackets(bench.port(), ['a:1|c']);
  await bench.run();
  expect(bench.values()).toMatchObject({ 'statsd.taken': 4, 'statsd.refused.too_fast': 2 });
});

test('a busy port is reported, and bound once it is free', async () => {
  const other = createSocket('udp4');
  other.bind(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address();
  using bench = listenerBench(statsd, packParameters('statsd', { ...on, port }));
  expect(await bench.run()).toMatchObject({
    state: 'error',
    reason: `Cannot listen on UDP 127.0.0.1:${port}: the port is in use. Retrying at the next run.`,
    fix: expect.stringContaining('ss -lunp'),
  });
  other.close();
  expect(await bench.run()).toMatchObject({ state: 'ok', reason: '' });
});

test('the port is released when disabled and on shutdown', async () => {
  const bench = listenerBench(statsd, packParameters('statsd', on));
  await bench.run();
  const port = bench.port();
  bench.use(packParameters('statsd', { ...on, enabled: false }));
  expect(await bench.run()).toMatchObject({ state: 'not-eligible' });
  await expectFree(port);
  bench.use(packParameters('statsd', { ...on, port }));
  expect(await bench.run()).toMatchObject({ state: 'ok' });
  bench[Symbol.dispose]();
  await expectFree(port);
});

test('listens on nodes of the configured group, and otherwise explains how to enable it', async () => {
  const parameters = packParameters('statsd', { port: 0 });
  using other = listenerBench(statsd, parameters, ['web']);
  expect(await other.run()).toMatchObject({
    state: 'not-eligible',
    reason:
      'the parameter statsd.enabled is false, and this host is not in the group statsd-listener',
  });
  using meant = listenerBench(statsd, parameters, ['web', 'statsd-listener']);
  expect(await meant.run()).toMatchObject({ state: 'ok' });
});

async function expectFree(port: number): Promise<void> {
  const socket = createSocket('udp4');
  socket.bind(port, '127.0.0.1');
  await once(socket, 'listening');
  socket.close();
}

test.each([
  ['address', 'localhost', 'statsd.address: expected an IP address of this host'],
  [
    'percentiles',
    ['90', 'most'],
    'statsd.percentiles: expected numbers between 0 and 100, found "most"',
  ],
])('an invalid %s is reported with the expected format', async (name, value, words) => {
  using bench = listenerBench(statsd, packParameters('statsd', { ...on, [name]: value }));
  const { state, reason } = await bench.run();
  expect(state).toBe('error');
  expect(reason).toContain(words);
});

test('ten thousand packets of noise raise counters and nothing else', async () => {
  using bench = listenerBench(statsd, packParameters('statsd', on));
  await bench.run();
  const valid = Buffer.from('gorets:1|c|@0.1|#env:prod\nglork:320|ms\nuniques:765|s\n');
  const noise = Array.from({ length: 10_000 }, (_, index) => {
    if (index % 2 === 0) return randomBytes(1 + (index % 300));
    const bent = Buffer.from(valid);
    for (const at of randomBytes(3)) bent[at % bent.length] = at;
    return bent;
  });
  await sendPackets(bench.port(), ['gaugor:333|g', ...noise]);
  bench.clock.freeze(1_000);
  await sendPackets(bench.port(), ['gaugor:-10|g\ngaugor:+4|g']);
  expect(await bench.run()).toMatchObject({ state: 'ok' });
  const values = bench.values();
  expect(values['statsd.gauges.gaugor']).toBe(327);
  expect(values['statsd.refused.malformed']).toBeGreaterThan(1_000);
  expect(Object.keys(values).length).toBeLessThanOrEqual(2_000);
});
