import { afterAll, beforeAll, expect, test } from 'vitest';
import { SEARCH_KINDS } from '@/common/admin/search';
import { NO_CHECKS } from '@/common/base/check-counts';
import { FakeClock } from '../../../support/fake-clock';
import { startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { addDocument } from '../../fleet/groups/reported-documents';
import { addNodes } from '../../fleet/nodes/fleet';

const clock = new FakeClock(Date.now());
let server: TestServer;
const api = () => server.as({ ...viewer, role: 'admin' });

/** Lets the server's jobs run while the nodes keep reporting. */
async function summaryLater() {
  await server.database.prisma.node.updateMany({
    data: { lastReportAt: new Date(clock.wallMs()) },
  });
  await clock.advance(2_000);
  return api().alerts.summary();
}

beforeAll(async () => {
  server = await startTestServer({ clock });
  await addNodes(
    server,
    [
      { id: 'db-1', ageMs: 0 },
      { id: 'web-1', ageMs: 0 },
    ],
    clock.wallMs(),
  );
  await addDocument(server, 'db-1', ['rules', 'linux.ssh'], {
    rules: [{ name: 'root-login', title: 'Root cannot sign in' }],
  });
  await api().monitors.save({
    name: 'backup',
    definition: { type: 'heartbeat', title: 'Nightly dump', period: '1h' },
  });
  await api().monitors.save({
    name: 'old',
    definition: { type: 'tcp', target: '127.0.0.1:9', paused: true },
  });
  await api().packs.createCheck({
    kind: 'query',
    name: 'lag',
    summary: 'Replica lag',
    direction: 'above',
    warning: 1,
    query: 'label_replace(vector(5), "node", "db-1", "", "")',
  });
  await summaryLater();
  const { token } = await server.database.prisma.monitor.findUniqueOrThrow({
    where: { name: 'backup' },
  });
  await server.services.monitors.receiveHeartbeat(token, true);
});
afterAll(() => server[Symbol.asyncDispose]());

test('the summary, the alert list and node health agree on a monitor and a metric rule', async () => {
  const alerts = { ...NO_CHECKS, critical: 1, warning: 1 };
  await expect.poll(summaryLater, { timeout: 30_000 }).toEqual({
    sections: expect.objectContaining({
      monitors: [{ state: 'down', handling: null, count: 1 }],
      metricRules: [{ state: 'warning', handling: null, count: 1 }],
    }),
    alerts,
    unhandled: alerts,
    checks: NO_CHECKS,
    monitors: { ...NO_CHECKS, critical: 1 },
    metricRules: { ...NO_CHECKS, warning: 1 },
  });
  const { rows } = await api().alerts.list({});
  expect(rows).toHaveLength(2);
  expect((await api().nodes.overview()).nodes.map(({ serverAlert }) => serverAlert)).toEqual([
    'warning',
    null,
  ]);
  expect(await api().search.find({ query: 'lag', kinds: ['alert'] })).toMatchObject([
    { key: rows[1]?.id },
  ]);

  await api().alerts.acknowledge({ id: rows[0]?.id ?? '' });
  await expect.poll(summaryLater).toMatchObject({ alerts, unhandled: { critical: 0, warning: 1 } });
  const { attention, handled } = await api().nodes.overview();
  expect(attention.filter(({ kind }) => kind !== 'server')).toMatchObject([
    { kind: 'metric-rule' },
  ]);
  expect(handled).toMatchObject([{ kind: 'monitor', handling: 'acknowledged' }]);
  expect((await api().nodes.overview({ attention: 'nodes' })).attention).toEqual([]);
  expect(await api().monitors.page({ status: 'down' })).toMatchObject({
    names: ['backup'],
    counts: { down: 1 },
    labels: { acknowledged: 1, paused: 1 },
  });
  expect((await api().monitors.page({ label: 'down' })).names).toEqual([]);
});

test.each([
  ['nightly', 'monitor backup'],
  ['monitors.backup', 'monitor backup'],
  ['127.0.0.1', 'monitor old'],
  ['rules.lag', 'metric-rule lag'],
  ['root sign', 'compliance-rule linux.ssh root-login'],
])('a search for %j finds %s, but only for a client that knows the kind', async (query, hit) => {
  const hits = await api().search.find({ query, kinds: [...SEARCH_KINDS] });
  expect(hits.map(({ kind, key }) => `${kind} ${key}`)).toContain(hit);
  expect(await api().search.find({ query })).toEqual([]);
});

test.each([
  [{}, 2, 2, 1],
  [{ checks: ['monitors.backup'] }, 0, 1, 0],
  [{ checks: ['monitors.*'] }, 0, 2, 0],
  [{ checks: ['rules.lag'] }, 2, 0, 1],
  [{ checks: ['redis.*'] }, 0, 0, 0],
  [{ nodeIds: ['db-1'] }, 1, 0, 0],
])(
  'a silence of %j covers %i nodes, %i monitors and %i rules',
  async (matcher, nodes, monitors, metricRules) => {
    const edit = { matcher, reason: 'test', startsMs: clock.wallMs(), durationMs: 60_000 };
    expect(await api().silences.preview(edit)).toMatchObject({ nodes, monitors, metricRules });
  },
);
