import { afterAll, beforeAll, expect, test } from 'vitest';
import { alertmanagerMessage } from '@/common/alerting/alertmanager';
import { apiToken } from '../../support/api-token';
import { findProblems } from '../../support/problems';
import { startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';

const PATIENCE = { timeout: 30_000, interval: 250 };

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose](), 60_000);

/** As Alertmanager 0.28 sends it: https://prometheus.io/docs/alerting/latest/configuration/#webhook_config */
function webhook(status: 'firing' | 'resolved', description = 'p99 is 4.1 s') {
  const labels = { alertname: 'HighLatency', instance: 'shop-1:9100', severity: 'page' };
  return {
    ...{ version: '4', groupKey: '{}:{alertname="HighLatency"}', truncatedAlerts: 0, status },
    ...{ receiver: 'opsbro', groupLabels: { alertname: 'HighLatency' }, commonLabels: labels },
    ...{ commonAnnotations: {}, externalURL: 'http://alertmanager:9093' },
    alerts: [
      {
        ...{ status, labels, annotations: { description }, fingerprint: 'd1a5bcd1b9e4a7f2' },
        startsAt: '2026-01-31T02:10:00.000Z',
        endsAt: status === 'firing' ? '0001-01-01T00:00:00Z' : '2026-01-31T02:31:00.000Z',
        generatorURL: 'http://prometheus:9090/graph?g0.expr=up',
      },
    ],
  };
}

async function send(token: string, body: object, query = '') {
  const response = await fetch(`${server.url}/api/alertmanager${query}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  return { status: response.status, answer: await response.json() };
}

async function titles(): Promise<readonly string[]> {
  const { rows } = await server.as(viewer).alerts.list({});
  return rows.map(({ title, severity }) => `${severity}: ${title}`);
}

test('an Alertmanager alert stays open until resolved, regardless of its size', async () => {
  await addNodes(server, [{ id: 'shop-1' }], Date.now());
  const token = await apiToken(server, ['alertmanager:write']);
  const firing = webhook('firing', 'LABELS = map[…] '.repeat(500));
  expect(await send(token, firing)).toEqual({ status: 200, answer: { accepted: 1, taken: 1 } });
  await expect
    .poll(titles, PATIENCE)
    .toEqual([expect.stringMatching(/^critical: shop-1: HighLatency: LABELS.{100,240}$/)]);
  // The alert belongs to the node, so its silences, maintenance and group routes apply.
  const { rows } = await server.as(viewer).alerts.list({ nodeId: 'shop-1' });
  expect(rows).toMatchObject([{ node: { name: 'shop-1' } }]);
  const { members } = await server.as(viewer).alerts.one({ id: rows[0]?.id ?? '' });
  expect(members[0]?.link).toBe('http://prometheus:9090/graph?g0.expr=up');
  expect(await send(token, webhook('resolved'))).toMatchObject({ status: 200 });
  await expect.poll(titles, PATIENCE).toEqual([]);
});

test.each(['javascript:alert(1)', 'graph', '', undefined, 7])(
  'an alert with the URL %j has no link',
  (generatorURL) => {
    const [alert] = webhook('firing').alerts;
    const read = alertmanagerMessage.parse({ alerts: [{ ...alert, generatorURL }] });
    expect(read.alerts[0]?.generatorURL).toBe('');
  },
);

test('a scoped token is required, and errors are explained', async () => {
  expect(await send('nothing', webhook('firing'))).toMatchObject({ status: 401 });
  const reader = await apiToken(server, ['*:read']);
  expect(await send(reader, webhook('firing'))).toMatchObject({ status: 403 });
  const token = await apiToken(server, ['alertmanager:write']);
  const { status, answer } = await send(token, { alerts: 'none' });
  expect([status, answer.error]).toEqual([400, expect.stringContaining('alerts')]);
});

test('silenced alerts close when their group omits them or their repeats stop', async () => {
  await server.database.query('DELETE FROM "AlertExternal"');
  const token = await apiToken(server, ['alertmanager:write']);
  const message = (...names: string[]) => ({
    ...webhook('firing'),
    alerts: names.map((alertname) => ({
      ...webhook('firing').alerts[0],
      labels: { alertname },
      fingerprint: alertname,
    })),
  });
  const open = async (hours = 0) =>
    (await findProblems(server.database, Date.now() + hours * 3_600_000))
      .map(({ check }) => check.replace('alertmanager.', ''))
      .sort();

  await send(token, message('A', 'B'));
  await send(token, { ...message('C'), groupKey: 'other' });
  await send(token, { ...message('A'), truncatedAlerts: 1 });
  expect(await open()).toEqual(['A', 'AlertsTruncated', 'B', 'C']);
  await send(token, message('A'), '?repeat_interval=4h');
  expect(await open(8)).toEqual(['A', 'C']);
  expect(await open(9)).toEqual(['C']);
  expect(await send(token, message('A'), '?repeat_interval=soon')).toMatchObject({ status: 400 });
});
