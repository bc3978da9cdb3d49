import { expect, test } from 'vitest';
import type { Clock } from '@/common/base/clock';
import { systemClock } from '@/common/node/system-clock';
import { apiToken } from '../../../support/api-token';
import { admin, startTestServer } from '../../../support/test-server';
import { ageQueue, TestVictoria } from '../../../support/test-victoria';

/** The alerts read a series that a later group records. */
const RULES = `groups:
  - name: alerts
    interval: 1s
    rules:
      - { alert: Long, expr: 'queue:sum > 10' }
      - { alert: Slow, expr: 'queue > 10', for: 9m }
      - { alert: Absent, expr: absent(queue) }
  - name: records
    interval: 1s
    rules: [{ record: 'queue:sum', expr: sum(queue) }]
`;

test('an outage raises its own alert, fails queries and changes no metric alert', async () => {
  let offsetMs = -3_600_000;
  const clock: Clock = {
    nowMs: () => systemClock.nowMs() + offsetMs + 3_600_000,
    wallMs: () => Date.now() + offsetMs,
    after: (delayMs, callback) => systemClock.after(delayMs, callback),
  };
  await using engine = await TestVictoria.start();
  await using server = await startTestServer({ clock, victoria: engine.config });
  const { database } = server;
  const api = server.as(admin);
  const headers = { authorization: `Bearer ${await apiToken(server, ['metrics:read'])}` };
  const get = (path: string) => fetch(`${server.url}/api/${path}`, { headers });
  const write = (value: number, name = 'queue', ageMs = 31_000) =>
    api.metrics.write({
      series: [{ labels: { __name__: name }, samples: [[clock.wallMs() - ageMs, value]] }],
    });
  const groups = () => api.metrics.rules();
  const alerts = async () =>
    (await groups()).flatMap(({ rules }) => rules).flatMap((rule) => rule.alerts);
  const states = async () =>
    (await alerts()).map(({ labels, state }) => `${labels.alertname} ${state}`);
  const incidents = async () => (await api.alerts.list({})).rows.map(({ check }) => check).sort();
  const outage = async () => (await api.health.server()).store.external?.outage;
  const stored = () => database.prisma.jobState.findUnique({ where: { job: 'sample-store' } });
  async function delivered(): Promise<void> {
    await expect.poll(() => database.prisma.sampleQueue.count({ where: { sentAt: null } })).toBe(0);
    await engine.flush();
  }

  await write(7, 'queue', 86_400_000);
  await write(20);
  // The server caches metric names.
  await write(0, 'queue:sum');
  await delivered();
  const changes = [{ path: 'prometheus/rules/queue.yml', text: RULES }];
  await api.packs.push({ scope: 'global', base: 0, reason: 'test', changes });
  await expect.poll(states).toEqual(['Long firing', 'Slow pending']);
  const [firing] = await alerts();
  for (const [from, expected] of [
    ['-10min', 20],
    ['-30d', 7],
  ]) {
    const [series] = await (
      await get(`graphite/render?target=*.*.*.queue&from=${from}&format=json`)
    ).json();
    expect(series.datapoints.map(([value]) => value)).toContain(expected);
  }

  await engine.kill();
  await expect.poll(outage).toContain('connection refused');
  await expect.poll(stored).toHaveProperty('state.outage');
  offsetMs += 480_000;
  await expect.poll(stored).toHaveProperty('state.outage.isDue', true);
  // Alerting reads the status periodically.
  offsetMs += 120_000;
  await write(30);
  await ageQueue(database, 600);
  for (const path of [
    'prometheus/api/v1/query?query=queue',
    'graphite/render?target=*.*.*.queue&format=json',
  ]) {
    const response = await get(path);
    expect([response.status, await response.text()]).toEqual([
      502,
      expect.stringContaining('VictoriaMetrics'),
    ]);
  }
  await expect.poll(incidents).toEqual(['rules.Long', 'server.sample-store']);
  const paused = await groups();

  await engine.resume();
  await expect.poll(outage).toContain('not yet readable');
  await delivered();
  expect(await groups()).toEqual(paused);
  await ageQueue(database, 21);
  await expect.poll(async () => (await alerts())[0]?.value).toBe('30');
  expect(await states()).toEqual(['Long firing', 'Slow pending']);
  expect((await alerts())[0]?.activeAtMs).toBe(firing?.activeAtMs);

  await write(1);
  await delivered();
  await expect.poll(states).toEqual([]);
  await expect.poll(outage).toBeNull();
  await expect.poll(stored).not.toHaveProperty('state.outage');
  offsetMs += 120_000;
  await expect.poll(incidents).toEqual([]);
}, 240_000);
