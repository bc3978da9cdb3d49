import { once } from 'node:events';
import { createServer } from 'node:http';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { VictoriaClient } from '@/server/metrics/victoria/victoria-client';
import { hasVictoria, TestVictoria } from '../../../support/test-victoria';

const NOW_MS = Date.now();
const read = (client: VictoriaClient, names: string[]) =>
  client.export(names, NOW_MS - 60_000, NOW_MS);

describe.skipIf(!hasVictoria)('an export from VictoriaMetrics', () => {
  let engine: TestVictoria;

  beforeAll(async () => {
    engine = await TestVictoria.start([
      '-search.maxExportSeries=2',
      '-search.maxSamplesPerQuery=3',
    ]);
    const points = { times: [4, 3, 2, 1].map((ago) => NOW_MS - 1_000 * ago), values: [1, 2, 3, 4] };
    await new VictoriaClient(engine.config).write(['a', 'b', 'c'].map((name) => [name, points]));
  });
  afterAll(() => engine?.[Symbol.asyncDispose]());

  test.each([
    [['a', 'b', 'c'], 'the number of matching timeseries exceeds 2'],
    [['a'], 'cannot select more than -search.maxSamplesPerQuery=3 samples'],
  ])('of %j names the exceeded limit', async (names, limit) => {
    const client = new VictoriaClient(engine.config);
    const attempt = () => engine.flush().then(() => read(client, names).catch((error) => error));
    await expect.poll(attempt, { timeout: 30_000 }).toMatchObject({
      code: 'INVALID',
      message: expect.stringContaining(`rejected the query: ${limit}`),
    });
  });

  test('at a wrong path is an outage', async () => {
    const client = new VictoriaClient({ ...engine.config, readUrl: `${engine.url}/wrong` });
    await expect(read(client, ['a'])).rejects.toMatchObject({ code: 'UNREACHABLE' });
  });
});

test.each([
  [
    400,
    'timeout exceeded: the timeout can be adjusted with `-search.maxExportDuration`',
    'INVALID',
  ],
  [400, 'cannot reach a storage node, and -search.denyPartialResponse is set', 'UNREACHABLE'],
  [503, 'increase -search.maxQueueDuration or -search.maxQueryDuration', 'UNREACHABLE'],
])('HTTP %d with "%s" is %s', async (status, text, code) => {
  await using server = createServer((_, response) => response.writeHead(status).end(text));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${server.address().port}`;
  const client = new VictoriaClient({ readUrl: url, writeUrl: url, queueBytesMax: 1 });
  await expect(read(client, ['a'])).rejects.toMatchObject({ code });
});
