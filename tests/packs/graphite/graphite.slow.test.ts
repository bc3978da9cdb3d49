import { once } from 'node:events';
import { expect, test } from 'vitest';
import graphite from '@/packs/graphite/collectors/graphite';
import {
  connection,
  listenerBench,
  sendPackets,
} from '../../agent/collectors/listener/listener-bench';
import { until } from '../../scripts/launched';
import { packParameters } from '../../support/pack-parameters';

const on = { enabled: true, port: 0 };

async function opened(more: Parameters<typeof packParameters>[1] = {}) {
  const bench = listenerBench(graphite, packParameters('graphite', { ...on, ...more }));
  expect(await bench.run()).toMatchObject({ state: 'ok' });
  const seconds = Math.floor(bench.clock.wallMs() / 1_000);
  /** Runs the collector until the counter reaches `times` since the listener opened. */
  const counts = (path: string, times: number) =>
    until(`${path} is ${times}`, async () => {
      await bench.run();
      return bench.values()[`graphite.${path}`] === times;
    });
  return { bench, seconds, counts };
}

test('the listener is disabled by default', async () => {
  using bench = listenerBench(graphite, packParameters('graphite'));
  expect(await bench.run()).toMatchObject({ state: 'not-eligible' });
  expect(packParameters('graphite').text('address')).toBe('127.0.0.1');
});

test('TCP and UDP lines become samples with their own timestamps', async () => {
  const { bench, seconds, counts } = await opened();
  using _ = bench;
  const { socket, ended } = connection(bench.port());
  socket.write(`web.cpu 1 ${seconds - 60}\nweb.cpu 2 ${seconds}\nweb.me`);
  await counts('taken', 2);
  socket.end(`m;env=prod 3 ${seconds}`);
  await ended;
  await counts('taken', 3);
  await sendPackets(bench.port(), [`web.load 4 ${seconds}\n`]);
  await counts('taken', 4);

  const told = bench.told.batches.flatMap(({ samples }) => samples);
  const received = told.filter(({ series }) => series.path.startsWith('graphite.metrics.'));
  expect(received.map(({ series, value, atMs }) => [series.path, value, atMs])).toEqual([
    ['graphite.metrics.web.cpu', 1, (seconds - 60) * 1_000],
    ['graphite.metrics.web.cpu', 2, seconds * 1_000],
    ['graphite.metrics.web.mem.env=prod', 3, seconds * 1_000],
    ['graphite.metrics.web.load', 4, seconds * 1_000],
  ]);
});

test('a value is visible to expressions until stale, and is reported once', async () => {
  const { bench, seconds, counts } = await opened({ idle_minutes: 10 });
  using _ = bench;
  await sendPackets(bench.port(), [`web.cpu 2 ${seconds}\nweb.cpu 1 ${seconds - 60}`]);
  await counts('taken', 2);
  bench.clock.freeze(9 * 60_000);
  await bench.run();
  expect(bench.values()['graphite.metrics.web.cpu']).toBe(2);
  expect(bench.told.values('graphite.metrics.web.cpu')).toHaveLength(2);
  bench.clock.freeze(60_000);
  await bench.run();
  expect(bench.values()).not.toHaveProperty(['graphite.metrics.web.cpu']);
});

test('a value dated yesterday or tomorrow is rejected', async () => {
  const { bench, seconds, counts } = await opened();
  using _ = bench;
  const day = 86_400;
  await sendPackets(bench.port(), [`a 1 ${seconds - day}\na 1 ${seconds + day}\na 1 ${seconds}`]);
  await counts('taken', 1);
  expect(bench.values()['graphite.refused.wrong_time']).toBe(2);
});

test('a pickle client is disconnected, with advice', async () => {
  const { bench, counts } = await opened();
  using _ = bench;
  const { socket, ended } = connection(bench.port());
  // [('web.cpu', (1700000000, 1.0))] pickled by Python, with a length prefix.
  const pickle = Buffer.from('gAJdcQBYBwAAAHdlYi5jcHVxAUrwU1FlRz/wAAAAAAAAhnEChnEDYS4=', 'base64');
  const length = Buffer.alloc(4);
  length.writeUInt32BE(pickle.length);
  socket.write(Buffer.concat([length, pickle]));
  expect(await ended).toBe(
    'The pickle protocol is not supported. Send lines: name value time. In carbon-relay: DESTINATION_PROTOCOL = line.\n',
  );
  await counts('refused.not_supported', 1);
});

test('an overlong unterminated line closes the connection', async () => {
  const { bench, counts } = await opened();
  using _ = bench;
  const { socket, ended } = connection(bench.port());
  socket.write('x'.repeat(2_000));
  expect(await ended).toBe('');
  await counts('refused.too_long', 1);
});

test('a sender is limited to 64 connections, and idle ones are closed', async () => {
  const { bench, counts } = await opened();
  using _ = bench;
  const connections = Array.from({ length: 64 }, () => connection(bench.port()));
  await Promise.all(connections.map(({ socket }) => once(socket, 'connect')));
  await counts('connections', 64);
  await connection(bench.port()).ended;
  await counts('refused.too_many_connections', 1);
  bench.clock.freeze(600_001);
  await bench.run();
  await Promise.all(connections.map(({ ended }) => ended));
  await counts('connections', 0);
});
