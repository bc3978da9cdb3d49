import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { systemClock as clock } from '@/common/node/system-clock';
import { type LinePort, openLinePort } from '@/server/metrics/graphite/lines/open-line-port';
import { batchOf } from '@/server/metrics/prometheus/series-batch';
import { openTestDatabase, quietLog, type TestDatabase } from '../../../support/test-database';
import { startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { openStore } from '../../metrics/storage/store-fixture';

let database: TestDatabase;
let server: TestServer;

beforeAll(async () => {
  database = await openTestDatabase();
  server = await startTestServer({ database });
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await database.close();
});

/** Non-zero counters by reason. */
async function exposed(name: string): Promise<Record<string, number>> {
  const text = await (await fetch(`${server.url}/metrics`)).text();
  const lines = text.matchAll(new RegExp(`^${name}\\{reason="(.+)"\\} ([1-9]\\d*)$`, 'gm'));
  return Object.fromEntries([...lines].map(([, reason, count]) => [reason, Number(count)]));
}

async function openPort(): Promise<LinePort> {
  const store = await openStore(database, { clock });
  const { counts } = server.services.received;
  return openLinePort(
    { host: '127.0.0.1', port: 0 },
    { database, clock, log: quietLog, store, counts },
  );
}

test('rejected samples are counted by reason on every ingest path', async () => {
  const sample = (name: string, atMs: number) => ({
    labels: [['__name__', name]] as const,
    ...{ times: [atMs], values: [1] },
  });
  const actor = { user: viewer, source: { kind: 'console' }, address: '' } as const;
  const batch = batchOf([sample('up', 1), sample('x'.repeat(201), 1)]);
  await server.services.received.take(batch, actor);
  expect(await exposed('opsbro_samples_refused_total')).toEqual({ 'too-old': 1 });
  const port = await openPort();
  const lines = 'a.up 1\na.up one\na..up 1\na..up 2\na.up 1 1\na.up 1e999\n';
  await once(connect(port.port, '127.0.0.1').end(lines), 'close');
  await port.close();
  expect(await exposed('opsbro_received_samples_refused_total')).toEqual({
    malformed: 1,
    'bad-name': 3,
    'too-old': 2,
    'not-finite': 1,
  });
});

test('connections are limited per address, and dropped ones are counted', async () => {
  const port = await openPort();
  const open = () => connect(port.port, '127.0.0.1').resume();
  for (const text of ['\0\0\x01\x02(lp0', 'x'.repeat(5_000)]) await once(open().end(text), 'close');
  const held = Array.from({ length: 250 }, open);
  await Promise.all(held.map((socket) => once(socket, 'connect')));
  await once(open(), 'close');
  await Promise.all(held.map((socket) => once(socket.end(), 'close')));
  await once(open().end('a.up 1\n'), 'close');
  await port.close();
  expect(await exposed('opsbro_line_connections_refused_total')).toEqual({
    pickle: 1,
    'line-too-long': 1,
    'too-many-of-address': 1,
  });
});
