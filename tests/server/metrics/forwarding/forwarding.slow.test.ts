import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openForwarding } from '@/server/metrics/forwarding/forwarding';
import { until } from '../../../scripts/launched';
import { FakeClock } from '../../../support/fake-clock';
import { QuietLog } from '../../../support/quiet-log';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { addNamedNode, gauge } from '../graphite/fleet';
import { writtenSeries } from '../prometheus/written-series';
import { frameOf, openStore, SECOND_MS, START_MS } from '../storage/store-fixture';

let database: TestDatabase;
let id = 0;

beforeAll(async () => {
  database = await openTestDatabase();
  await addNamedNode(database, { id: 'a1', name: 'db1.example.org' });
  const store = await openStore(database);
  const series = gauge('disk./var.free', { metric: 'disk.free', labels: { mount: '/var' } });
  [id = 0] = await store.resolve(database, 'a1', [series]);
  await store.close();
});
afterAll(() => database.close());

const frames = () => [frameOf(START_MS, { [id]: 1.5 }), frameOf(START_MS + 1_000, { [id]: 2 })];

test('Graphite receives lines, including after an outage', async () => {
  let heard = '';
  const carbon = createServer((socket) => socket.on('data', (piece) => (heard += piece)));
  carbon.listen(0, '127.0.0.1');
  await once(carbon, 'listening');
  const { port } = carbon.address() as AddressInfo;
  await new Promise((resolve) => carbon.close(resolve));

  const clock = new FakeClock(START_MS);
  const graphite = { host: '127.0.0.1', port };
  const forwarding = openForwarding({
    database,
    clock,
    log: new QuietLog(),
    forward: { graphite },
  });
  forwarding.take(frames());
  await until('it was tried', async () => {
    await clock.advance(SECOND_MS);
    return clock.nowMs() > 0 && forwarding.stats().waiting === 2;
  });
  carbon.listen(port, '127.0.0.1');
  await until('it is there', async () => {
    await clock.advance(SECOND_MS);
    return forwarding.stats().sent === 2;
  });
  const name = 'db1_example_org.disk._var.free';
  const seconds = START_MS / 1_000;
  await until('it has heard', async () => heard.length > 0);
  expect(heard).toBe(`${name} 1.5 ${seconds}\n${name} 2 ${seconds + 1}\n`);
  forwarding.stop();
  carbon.close();
});

test('remote write receives labelled series and the authorisation from the file', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-forward-'));
  const authorizationFile = join(directory, 'authorization');
  writeFileSync(authorizationFile, 'Bearer wrong\n');
  const bodies: Buffer[] = [];
  const store = createHttpServer(async (request, response) => {
    const pieces: Buffer[] = [];
    for await (const piece of request) pieces.push(piece as Buffer);
    const isKnown = request.headers.authorization === 'Bearer s3cret';
    if (isKnown) bodies.push(Buffer.concat(pieces));
    response.writeHead(isKnown ? 204 : 401).end();
  }).listen(0, '127.0.0.1');
  await once(store, 'listening');
  const { port } = store.address() as AddressInfo;

  const clock = new FakeClock(START_MS);
  const log = new QuietLog();
  const url = new URL(`http://127.0.0.1:${port}/api/v1/push`);
  const forward = { remoteWrite: { url, authorizationFile } };
  const forwarding = openForwarding({ database, clock, log, forward });
  forwarding.take(frames());
  await until('a wrong token is told', async () => {
    await clock.advance(10 * SECOND_MS);
    return forwarding.problems().length > 0;
  });
  expect(forwarding.problems()[0]).toMatch(/returned HTTP 401$/);
  writeFileSync(authorizationFile, 'Bearer s3cret\n');
  await until('it has them', async () => {
    await clock.advance(10 * SECOND_MS);
    return forwarding.stats().sent === 2;
  });
  const written = bodies.map(writtenSeries);
  expect(written).toEqual([
    [
      {
        labels: [
          ['__name__', 'disk_free'],
          ['mount', '/var'],
          ['node', 'db1.example.org'],
        ],
        times: [START_MS, START_MS + 1_000],
        values: [1.5, 2],
      },
    ],
  ]);
  expect(JSON.stringify(log.lines)).not.toMatch(/wrong|s3cret/);
  forwarding.stop();
  store.close();
  rmSync(directory, { recursive: true });
});
