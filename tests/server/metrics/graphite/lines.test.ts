import { once } from 'node:events';
import { connect } from 'node:net';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { LineReader } from '@/server/metrics/graphite/lines/line-reader';
import { openLinePort } from '@/server/metrics/graphite/lines/open-line-port';
import { MetricNames } from '@/server/metrics/graphite/metric-names';
import { noReceivedCounts } from '@/server/metrics/storage/received-counts';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, quietLog, type TestDatabase } from '../../../support/test-database';
import { crowdedLabels, openStore, START_MS } from '../storage/store-fixture';

const START = START_MS / 1_000;
const clock = new FakeClock(START_MS + 60_000);

let database: TestDatabase;
let store: SampleStore;

beforeAll(async () => {
  database = await openTestDatabase();
  store = await openStore(database, { clock });
});
afterAll(() => database.close());

/** Sends each text on a connection of its own, and returns what was answered and counted. */
async function send(...texts: readonly string[]) {
  const counts = noReceivedCounts();
  const port = await openLinePort(
    { host: '127.0.0.1', port: 0 },
    { database, clock, log: quietLog, store, counts },
  );
  let answer = '';
  for (const text of texts) {
    const socket = connect(port.port, '127.0.0.1');
    socket.on('data', (bytes) => {
      answer += bytes.toString();
    });
    socket.end(text);
    await once(socket, 'close');
  }
  await port.close();
  const refused = Object.values(counts.refused).reduce((sum, count) => sum + count);
  return { samples: counts.samples, refused, answer };
}

async function found(pattern: string): Promise<Record<string, number[]>> {
  const names = new MetricNames({ database, store, clock });
  const metrics = (await names.find(pattern, { sinceMs: 0, countMax: 100 })).flatMap(
    ({ name, source }) => (source === undefined ? [] : [{ name, id: source.seriesId }]),
  );
  const ids = metrics.map(({ id }) => id);
  const samples = await store.samples(ids, START_MS, START_MS + 120_000);
  return Object.fromEntries(
    metrics.map(({ name, id }) => [name, [...(samples.get(id)?.values ?? [])]]),
  );
}

test('lines keep their names regardless of sender, and invalid lines are counted', async () => {
  const first = await send(
    `web1.cpu.user 1.5 ${START}\nweb1.cpu.user 2.5 ${START + 10}\nweb2.cpu.user -3 ${START}\n`,
    `web1.cpu.user 4e1 -1\r\n\tuptime  7\n\nweb1.cpu.user one ${START}\nweb1..cpu 1 ${START}`,
  );
  expect(first).toEqual({ samples: 5, refused: 2, answer: '' });
  expect(await found('web*.cpu.*')).toEqual({
    'web1.cpu.user': [1.5, 2.5, 40],
    'web2.cpu.user': [-3],
  });
  expect(await found('lines.*')).toEqual({ 'lines.uptime': [7] });
  expect(await send(`web2.cpu.user 5 ${START + 20}`)).toMatchObject({ samples: 1, refused: 0 });
  expect(await found('web2.cpu.*')).toEqual({ 'web2.cpu.user': [-3, 5] });
});

test('tags become PromQL labels', async () => {
  const line = (value: number) => `disk.used;mount=/var;host=a ${value} ${START + value}\n`;
  expect(await send(line(1) + line(2))).toMatchObject({ samples: 2, refused: 0 });
  const { rows } = await database.query(`SELECT labels FROM "Series" WHERE labels ? 'mount'`);
  expect(rows).toEqual([{ labels: { host: 'a', mount: '/var' } }]);
});

test('an unstorable name does not block other lines', async () => {
  const cutInHalf = `m;a=${'x'.repeat(256)};b=${'x'.repeat(77)}😀`;
  const crowded = ['m', ...crowdedLabels().map((tag) => tag.join('='))].join(';');
  expect(await send(`${cutInHalf} 1\nweb3.up 1\n`)).toMatchObject({ samples: 2, refused: 0 });
  expect(await send(`${crowded} 1\nweb4.up 1\n`)).toMatchObject({ samples: 1, refused: 1 });
});

test('pickle is rejected with an alternative, and an endless line is cut off', async () => {
  const { answer } = await send('\0\0\x01\x02(lp0');
  expect(answer).toMatch(/^The pickle protocol is not supported\. Send lines/);
  expect(await send('x'.repeat(100_000))).toMatchObject({ samples: 0, answer: '' });
});

test('parsing is independent of chunking and yields the nearest double', async () => {
  const value = fc.oneof(fc.double({ noNaN: true, noDefaultInfinity: true }), fc.integer());
  const lines = fc.array(fc.tuple(fc.stringMatching(/^[a-z]{1,9}(\.[a-z]{1,9})*$/), value), {
    minLength: 1,
  });
  await fc.assert(
    fc.property(lines, fc.integer({ min: 1, max: 50 }), (sent, size) => {
      const heard: unknown[] = [];
      const reader = new LineReader({
        take: (...line) => heard.push(line),
        refuse: (line) => heard.push(line),
      });
      const bytes = Buffer.from(
        sent.map(([name, number]) => `${name} ${number} 1700000000\n`).join(''),
      );
      for (let start = 0; start < bytes.length; start += size) {
        reader.read(bytes.subarray(start, start + size));
      }
      expect(heard).toEqual(sent.map(([name, number]) => [name, number + 0, 1_700_000_000]));
    }),
  );
});
