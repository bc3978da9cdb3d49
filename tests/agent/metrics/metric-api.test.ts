import { request } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { LocalApi } from '@/agent/api/local/local-api';
import { createLocalClient, type LocalClient } from '@/agent/api/local/local-client';
import { type LocalServer, openLocalServer } from '@/agent/api/local/local-server';
import { lazyMetricApi } from '@/agent/metrics/metric-api';
import { gauge } from './gauge';
import { HOUR_MS, START_MS, StoreRig } from './store-rig';

const START = START_MS / 1_000;
const MINUTE_MS = 60_000;
/** A disk name may contain dots but is one segment. */
const DISK = {
  ...gauge('disk./srv/my.disk.used'),
  metric: 'disk.used',
  labels: { mount: '/srv/my.disk' },
};

let rig: StoreRig;
let server: LocalServer;
let client: LocalClient;
let socketPath: string;

beforeAll(async () => {
  rig = new StoreRig();
  // Two days of hourly samples, then the latest ten minutes.
  await rig.collect(
    [gauge('load.load1'), DISK],
    { durationMs: 48 * HOUR_MS, stepMs: MINUTE_MS },
    (_, at) => at + 1,
  );
  await rig.reopen();
  await rig.collect([gauge('load.load1'), DISK], { durationMs: 10 * MINUTE_MS }, (wallMs, at) =>
    at === 0 ? (wallMs / 10_000) % 60 : 7,
  );
  socketPath = join(rig.directory, 'agent.sock');
  server = await openLocalServer(socketPath, rig.log);
  server.serve({ metrics: openApi(rig) } as LocalApi);
  client = createLocalClient(socketPath);
});

afterAll(async () => {
  await server.close();
  await rig.end();
});

function openApi({ store, clock }: StoreRig) {
  return lazyMetricApi({
    store,
    clock,
    sink: { samples: (atMs, samples) => store.take(atMs, samples) },
    node: () => 'db1.example.org',
    isCollector: (name) => name === 'load',
  });
}

/** Sends a request as Grafana would if it could reach the socket. */
function ask(
  path: string,
  form?: Record<string, string>,
): Promise<{ status: number; text: string }> {
  const method = form === undefined ? 'GET' : 'POST';
  return new Promise((resolve, reject) => {
    const outgoing = request({ socketPath, path, method, agent: false }, (answer) => {
      const pieces: Buffer[] = [];
      answer.on('data', (piece) => pieces.push(piece));
      answer.on('end', () => {
        resolve({ status: answer.statusCode ?? 0, text: Buffer.concat(pieces).toString() });
      });
    });
    outgoing.on('error', reject);
    outgoing.end(form && `${new URLSearchParams(form)}`);
  });
}

const json = async (path: string, form?: Record<string, string>) =>
  JSON.parse((await ask(path, form)).text);

describe('names', () => {
  const names = ['db1_example_org.disk._srv_my_disk.used', 'db1_example_org.load.load1'];

  test('are listed by prefix, in the original and CLI formats', async () => {
    expect(await json('/list/')).toEqual(names);
    expect(await json('/list/db1_example_org.l')).toEqual(names.slice(1));
    expect((await client.metrics.list('')).map(({ name }) => name)).toEqual(names);
  });

  test('can be browsed as a tree', async () => {
    expect(await json('/_ui_list')).toEqual([
      { title: 'db1_example_org', key: 'db1_example_org', folder: true, lazy: true },
    ]);
    expect(await json('/_ui_list/db1_example_org.load')).toEqual([
      { title: 'load1', key: 'db1_example_org.load.load1', folder: false, lazy: false },
    ]);
  });

  test('are matched by patterns, segment by segment', async () => {
    const found = await json('/metrics/find?query=*.l*.*');
    expect(found.map(({ id, leaf }: { id: string; leaf: number }) => [id, leaf])).toEqual([
      ['*.l*.load1', 1],
    ]);
    expect(await json('/metrics/expand?query=*.*.*')).toEqual({
      results: ['db1_example_org.disk._srv_my_disk', 'db1_example_org.load.load1'],
    });
  });
});

describe('samples', () => {
  const until = START + 48 * 3_600 + 590;

  test('are rendered raw, and older ones as hourly rollups', async () => {
    const [load] = await json('/render', {
      target: '*.load.load1',
      from: String(until - 30),
      until: String(until),
    });
    expect(load.datapoints).toEqual([
      [57, until - 20],
      [58, until - 10],
      [59, until],
    ]);
    const [disk] = await json(
      `/render?target=*.disk.*.used&from=${START - 1}&until=${START + 7_200}`,
    );
    expect(disk.datapoints).toEqual([0, 1, 2].map((hour) => [2, START + hour * 3_600]));
    const { text } = await ask(
      `/render?target=*.disk.*.used&format=csv&from=${until - 10}&until=${until}`,
    );
    expect(text).toMatch(/^db1_example_org\.disk\._srv_my_disk\.used,2026-11-04 10:09:50,7\r\n$/);
  });

  test('support PromQL, with Prometheus-style errors for invalid queries', async () => {
    const query = { query: 'max_over_time(disk_used{mount=~"/srv.*"}[5m])', time: String(until) };
    expect(await json('/api/v1/query', query)).toEqual({
      status: 'success',
      data: {
        resultType: 'vector',
        result: [
          { metric: { node: 'db1.example.org', mount: '/srv/my.disk' }, value: [until, '7'] },
        ],
      },
    });
    expect(await json('/api/v1/label/__name__/values')).toEqual({
      status: 'success',
      data: ['disk_used', 'load_load1'],
    });
    const { status, text } = await ask('/api/v1/query?query=sum(');
    expect([status, JSON.parse(text).status]).toEqual([400, 'error']);
  });

  test('can be submitted under names that no collector uses', async () => {
    expect((await client.metrics.put('shop.orders', 3, START_MS + 5)).name).toBe(
      'db1_example_org.shop.orders',
    );
    const range = { from: String(START), until: 'now' };
    const dump = await client.metrics.dump('db1_example_org.shop.orders', range);
    expect(dump).toMatchObject({ unit: 'count', samples: [[START_MS + 5, 3]] });
    await expect(client.metrics.put('load.mine', 3, undefined)).rejects.toThrow(
      'load is a collector',
    );
    await expect(client.metrics.put('shop orders', 3, undefined)).rejects.toThrow(
      'Expected {"name"',
    );
    await expect(client.metrics.dump('db1.nothing', range)).rejects.toThrow('opsbro ts list');
  });
});

test('an agent reports when sample storage is disabled', async () => {
  const { clock } = rig;
  const none = lazyMetricApi({
    ...{ store: undefined, clock, sink: { samples: () => undefined } },
    ...{ node: () => 'box', isCollector: () => false },
  });
  await expect(none()).rejects.toThrow('Local sample storage is unavailable. See store.enabled');
});
