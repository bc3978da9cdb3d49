import { afterAll, beforeAll, expect, test } from 'vitest';
import { apiToken } from '../../support/api-token';
import { admin, startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';

const PATIENCE = { timeout: 60_000, interval: 250 };
const PATH = 'prometheus/rules/queue.yml';
const RULES = `groups:
  - name: queue
    interval: 1s
    rules:
      - record: instance:queue_length:sum
        expr: sum by (instance) (queue_length)
      - alert: LongQueue
        expr: instance:queue_length:sum > 10
        for: 1s
        labels: { severity: page }
        annotations:
          summary: '{{ $value | humanize }} jobs on {{ $labels.instance }}'
`;

let server: TestServer;
let token: string;
beforeAll(async () => {
  server = await startTestServer();
  token = await apiToken(server, ['metrics:read']);
  await addNodes(server, [{ id: 'shop-1' }], Date.now());
  // Before the first query, because the server caches metric names.
  await write(1, 'jobs_done');
  await write(2, 'jobs_failed');
});
afterAll(() => server[Symbol.asyncDispose](), 60_000);

async function deploy(text: string | null, scope = 'global'): Promise<void> {
  const { revision: base } = await server.services.revisions.files(scope);
  await server
    .as(admin)
    .packs.push({ scope, base, reason: 'test', changes: [{ path: PATH, text }] });
}

async function write(value: number, name = 'queue_length'): Promise<void> {
  const labels = { __name__: name, instance: 'shop-1:9100' };
  await server.as(admin).metrics.write({ series: [{ labels, samples: [[Date.now(), value]] }] });
}

async function get(path: string) {
  const url = `${server.url}/api/prometheus/api/v1/${path}`;
  const response = await fetch(url, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
  });
  return (await response.json()).data;
}

async function incidents(): Promise<string[]> {
  const { rows } = await server.as(viewer).alerts.list({});
  return rows.filter(({ check }) => check?.startsWith('rules.')).map(({ title }) => title);
}

test('a deployed rule file records series, opens an incident and resolves it', async () => {
  await write(1_500);
  await deploy(RULES);
  await expect.poll(incidents, PATIENCE).toEqual(['shop-1: LongQueue: 1.5k jobs on shop-1:9100']);
  const labels = { alertname: 'LongQueue', instance: 'shop-1:9100', severity: 'page' };
  const alert = { labels, state: 'firing', annotations: { summary: '1.5k jobs on shop-1:9100' } };
  expect(await get('alerts')).toMatchObject({ alerts: [alert] });
  expect(await get('rules?type=alert')).toMatchObject({
    groups: [{ file: PATH, interval: 1, rules: [{ state: 'firing', health: 'ok', duration: 1 }] }],
  });
  const { result } = await get('query?query=instance:queue_length:sum');
  expect(result[0].metric).toEqual({
    __name__: 'instance:queue_length:sum',
    instance: 'shop-1:9100',
  });
  await write(0);
  await expect.poll(incidents, PATIENCE).toEqual([]);
}, 150_000);

test('a failing rule opens an incident, which ends when its file is removed', async () => {
  // The series differ only in their names, so recording them under one name is an error.
  await deploy(`groups: [{ name: a, rules: [{ record: b, expr: '{__name__=~"jobs_.*"}' }] }]`);
  await expect.poll(incidents, PATIENCE).toEqual([expect.stringContaining('EvaluationFailed')]);
  await deploy(null);
  await expect.poll(incidents, PATIENCE).toEqual([]);
  expect(await server.as(viewer).metrics.rules()).toEqual([]);
}, 150_000);

test('a preview shows what matches now and stores nothing', async () => {
  const text = 'groups: [{ name: a, rules: [{ alert: Always, expr: vector(3), for: 5m }] }]';
  const [group] = await server.as(viewer).metrics.previewRules({ text });
  expect(group?.rules[0]?.alerts).toMatchObject([{ state: 'pending', value: '3' }]);
  expect(await get('alerts')).toEqual({ alerts: [] });
});

test('an invalid file and a zone scope are rejected', async () => {
  await expect(deploy(RULES.replace('for: 1s', 'for: soon'))).rejects.toThrow(`${PATH}:9:14:`);
  await expect(deploy(RULES, 'zone:lyon')).rejects.toThrow('global scope');
});
