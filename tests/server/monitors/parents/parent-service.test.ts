import { afterAll, beforeAll, expect, test } from 'vitest';
import { FakeClock } from '../../../support/fake-clock';
import { findProblems } from '../../../support/problems';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';
import { addNodes } from '../../fleet/nodes/fleet';

const clock = new FakeClock(Date.now());
let server: TestServer;
const api = () => server.as(admin);
const HEARTBEAT = 'type: heartbeat\nperiod: 1d\n';

beforeAll(async () => {
  server = await startTestServer({ clock });
  const nodes = ['gw', 'web-1', 'web-2', 'db-1'].map((id) => ({ id, ageMs: 0 }));
  await addNodes(server, nodes, clock.wallMs());
  await api().monitors.save({ name: 'router', definition: { type: 'heartbeat', period: '1d' } });
});
afterAll(() => server[Symbol.asyncDispose]());

async function push(files: Record<string, string | null>): Promise<void> {
  const { revision: base } = await api().packs.files({ scope: 'global' });
  const changes = Object.entries(files).map(([name, text]) => ({
    path: `monitors/targets/${name}.yaml`,
    text,
  }));
  await api().packs.push({ scope: 'global', base, reason: 'test', changes });
}

const rename = (nodeId: string, displayName: string) =>
  api().nodes.edit({ nodeId, displayName, groups: [], collectorIntervalsMs: {} });

test('parents are set for many nodes at once, audited, and survive a rename', async () => {
  await rename('gw', 'Gateway');
  await api().parents.set({ children: ['node:web-1', 'node:web-2'], parents: ['node:gateway'] });
  await rename('gw', 'Edge');
  expect(await api().parents.get({ ref: 'node:web-2' })).toEqual({
    parents: [{ ref: 'node:gw', name: 'Edge' }],
    children: [],
  });
  expect((await api().parents.get({ ref: 'node:Edge' })).children).toHaveLength(2);
  const entries = await server.database.prisma.auditEntry.findMany({
    where: { action: 'node.parents' },
  });
  expect(entries).toMatchObject(
    ['node:web-1', 'node:web-2'].map((target) => ({
      target,
      before: { parents: [] },
      after: { parents: ['node:gw'] },
    })),
  );
});

test.each([
  [['node:gw'], ['node:gw'], 'must not form a cycle: Edge → Edge'],
  [['node:db-1', 'node:gw'], ['node:web-1'], 'must not form a cycle: Edge → web-1 → Edge'],
  [['node:db-1'], ['monitor:ruoter'], 'Monitor ruoter not found'],
  [['node:db-1', 'node:db-9'], ['node:gw'], 'Node db-9 not found'],
  [['node:db-1'], ['router'], 'expected node:NAME or monitor:NAME'],
])('%s behind %s is refused, and nothing changes', async (children, parents, message) => {
  const before = await api().parents.list();
  await expect(api().parents.set({ children, parents })).rejects.toThrow(message);
  expect(await api().parents.list()).toEqual(before);
});

test('a pushed file cannot name an unknown parent, or close a cycle through nodes', async () => {
  await api().parents.set({ children: ['node:gw'], parents: ['monitor:router'] });
  await expect(push({ job: `${HEARTBEAT}parents: [monitor:nas]` })).rejects.toThrow(
    'monitors/targets/job.yaml: parents: Monitor nas not found',
  );
  await expect(push({ router: `${HEARTBEAT}parents: [node:web-1]` })).rejects.toThrow(
    'cycle: router → web-1 → Edge → router',
  );
});

test('setting the parents of a monitor keeps the rest of its file', async () => {
  const around = (parents: string) => `# Runs at night\n${parents}\ntitle: 007\n${HEARTBEAT}`;
  await push({ nas: HEARTBEAT, job: around('parents:\n- monitor: nas\n- node:db-1') });
  expect((await api().parents.get({ ref: 'monitor:job' })).parents).toHaveLength(2);
  await api().parents.set({ children: ['monitor:job'], parents: ['monitor:nas'] });
  const { files } = await api().packs.files({ scope: 'global' });
  expect(files.find(({ path }) => path.endsWith('job.yaml'))?.text).toBe(
    around('parents: ["monitor:nas"]'),
  );
});

test('a removed parent is shown as missing, and does not block edits of its child', async () => {
  await push({ nas: null });
  await api().monitors.setPaused({ names: ['job'], paused: true });
  expect((await api().parents.get({ ref: 'monitor:job' })).parents).toEqual([
    { ref: 'monitor:nas', name: 'nas', isMissing: true },
  ]);
});

test('a job that reports its own failure counts as reachable', async () => {
  const where = { name: 'router' };
  const { token } = await server.database.prisma.monitor.findUniqueOrThrow({ where });
  await server.services.monitors.receiveHeartbeat(token, true);
  expect(await findProblems(server.database)).toMatchObject([
    { severity: 'critical', hasResponded: true },
  ]);
});
