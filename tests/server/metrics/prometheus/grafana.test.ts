import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { WALL_MS_MAX } from '@/common/base/moment';
import { apiToken } from '../../../support/api-token';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { startTestServer, type TestServer } from '../../../support/test-server';
import { addNamedNode, collect, gauge } from '../graphite/fleet';
import { HOUR_MS, openStore, START_MS } from '../storage/store-fixture';

const NOW_MS = START_MS + HOUR_MS;
const NOW = NOW_MS / 1_000;

let database: TestDatabase;
let server: TestServer;
let token: string;

beforeAll(async () => {
  database = await openTestDatabase();
  const clock = new FakeClock(NOW_MS);
  const store = await openStore(database, { clock });
  const fleet = { store, database };
  await addNamedNode(database, { id: 'a1', name: 'web' });
  await addNamedNode(database, { id: 'b2', name: 'db1.example.org' });
  const traffic = (device: string) =>
    gauge(`net.${device}.recv_bytes/s`, {
      metric: 'net.recv_bytes/s',
      labels: { interface: device },
      help: 'Bytes received.',
    });
  const [first = 0, second = 0] = await store.resolve(database, 'a1', [
    traffic('eth0'),
    traffic('eth0.7'),
  ]);
  const [other = 0] = await store.resolve(database, 'b2', [traffic('eth0')]);
  const fromMs = NOW_MS - 60_000;
  await collect(fleet, first, fromMs, [1, 2, 3, 4, 5, 6]);
  await collect(fleet, second, fromMs, [10, 20, 30, 40, 50, 60]);
  await collect(fleet, other, fromMs, [100, 100, 100, 100, 100, 100]);
  await store.close();
  server = await startTestServer({ database, clock });
  token = await apiToken(server, ['metrics:read']);
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await database.close();
});

/** As Grafana's back end sends it. */
async function ask(path: string, form?: Record<string, string>) {
  const authorization = `Basic ${Buffer.from(`grafana:${token}`).toString('base64')}`;
  const response = await fetch(`${server.url}/api/prometheus/api/v1/${path}`, {
    headers: { authorization },
    ...(form !== undefined && { method: 'POST', body: new URLSearchParams(form) }),
  });
  return { status: response.status, body: await response.json() };
}

describe('Grafana’s Prometheus source', () => {
  test('passes its health check', async () => {
    const { body } = await ask('query', { query: '1+1', time: String(NOW) });
    expect(body).toEqual({ status: 'success', data: { resultType: 'scalar', result: [NOW, '2'] } });
  });

  test('gets series over time, by labels', async () => {
    const { body } = await ask('query_range', {
      query: 'sum by (node) (net_recv_bytes_s{interface=~"eth0.*"})',
      start: String(NOW - 30),
      end: String(NOW),
      step: '15',
    });
    expect(body.data).toEqual({
      resultType: 'matrix',
      result: [
        {
          metric: { node: 'db1.example.org' },
          values: [
            [NOW - 30, '100'],
            [NOW - 15, '100'],
            [NOW, '100'],
          ],
        },
        {
          metric: { node: 'web' },
          values: [
            [NOW - 30, '33'],
            [NOW - 15, '55'],
            [NOW, '66'],
          ],
        },
      ],
    });
  });

  test('gets the last values, with all labels', async () => {
    const { body } = await ask(
      `query?query=${encodeURIComponent('topk(1, net_recv_bytes_s{node="web"})')}`,
    );
    expect(body.data).toEqual({
      resultType: 'vector',
      result: [
        {
          metric: { __name__: 'net_recv_bytes_s', node: 'web', interface: 'eth0.7' },
          value: [NOW, '60'],
        },
      ],
    });
  });

  test('finds names, labels and their values, of all series or of some', async () => {
    const data = async (path: string) => (await ask(path)).body.data;
    expect(await data('labels')).toEqual(['__name__', 'interface', 'node']);
    expect(await data('label/__name__/values')).toEqual(['net_recv_bytes_s']);
    const some = `match[]=${encodeURIComponent('{node="web"}')}&start=${NOW - 60}&end=${NOW}`;
    expect(await data(`label/interface/values?${some}`)).toEqual(['eth0', 'eth0.7']);
    expect(await data(`series?${some}`)).toHaveLength(2);
    expect(await data('metadata')).toEqual({
      net_recv_bytes_s: [{ type: 'gauge', help: 'Bytes received.', unit: 'count' }],
    });
  });

  test('gets the raw samples of a range vector', async () => {
    const { body } = await ask('query', { query: 'net_recv_bytes_s{interface="eth0.7"}[25s]' });
    expect(body.data).toMatchObject({
      resultType: 'matrix',
      result: [
        {
          values: [
            [expect.closeTo(NOW - 20, 1), '50'],
            [expect.closeTo(NOW - 10, 1), '60'],
          ],
        },
      ],
    });
  });

  test('gets a warning when limit truncates a result', async () => {
    const warnings = ['results truncated due to limit'];
    expect((await ask('labels?limit=2')).body).toEqual({
      status: 'success',
      data: ['__name__', 'interface'],
      warnings,
    });
    expect((await ask('query?query=net_recv_bytes_s&limit=1')).body).toMatchObject({
      data: { result: [{}] },
      warnings,
    });
    expect((await ask('labels?limit=3')).body.warnings).toBeUndefined();
    expect((await ask('labels?limit=-1')).status).toBe(400);
  });

  test.each([
    ['info(net)', 'Character 1: info is not supported.'],
    ['a + on(node) fill(0) b', 'Character 14: fill(0) is not supported.'],
    ['max_over_time(a[1y:1s])', 'Character 1: The subquery has 31536000 steps'],
    ['sum(a', 'Character 6: Invalid PromQL syntax.'],
    [
      'net_recv_bytes_s[5m] + 1',
      'Character 1: Expected a function such as rate(…) around a range.',
    ],
    ['a{b=~"("}', 'Invalid pattern'],
    ['', 'Invalid PromQL syntax'],
  ])('gets an error with a position for %s', async (query, error) => {
    const { status, body } = await ask('query', { query });
    expect(status).toBe(400);
    expect(body).toMatchObject({ status: 'error', errorType: 'bad_data' });
    expect(body.error).toContain(error);
  });

  test('gets an empty result for an unknown metric over any range', async () => {
    const { body } = await ask('query_range', {
      query: 'no_such_metric',
      start: '0',
      end: String(WALL_MS_MAX / 1_000),
      step: '100000000',
    });
    expect(body.data).toEqual({ resultType: 'matrix', result: [] });
  });

  test('is rejected with too many steps or without a token', async () => {
    const { body } = await ask('query_range', {
      query: 'a',
      start: '0',
      end: String(NOW),
      step: '1',
    });
    expect(body.error).toContain('exceeding the limit of 11000: increase the step');
    expect((await fetch(`${server.url}/api/prometheus/api/v1/labels`)).status).toBe(401);
  });
});
