import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import type { RoleDescriptor } from '@/common/monitoring/role';
import { PassiveMonitors } from '@/server/monitors/passive-monitors';
import { FakeClock } from '../../../support/fake-clock';
import { startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { addDocument } from '../../fleet/groups/reported-documents';
import { addNodes } from '../../fleet/nodes/fleet';

const clock = new FakeClock(Date.now());
const SINCE = 1_700_000_000_000;
let server: TestServer;

const role = (over: Partial<RoleDescriptor> = {}): RoleDescriptor => ({
  id: 'web.shop',
  pack: 'web',
  level: 'global',
  path: '/packs/web/roles/shop.yaml',
  summary: 'The shop answers.',
  group: 'web',
  healthyIf: '{{checks.http.shop.state}} == "ok"',
  needs: [],
  checks: ['http.shop'],
  health: 'passing',
  reason: '',
  sinceMs: SINCE,
  ...over,
});

beforeAll(async () => {
  server = await startTestServer({ clock });
  await addNodes(
    server,
    [
      ...['a', 'b', 'c'].map((id) => ({ id, ageMs: 1_000 })),
      { id: 'd', ageMs: 3_600_000 },
      { id: 'e', ageMs: 1_000, admission: 'revoked' },
    ],
    clock.wallMs(),
  );
  const failing = {
    health: 'failing',
    reason: 'http.shop is critical',
    sinceMs: SINCE - 5,
  } as const;
  const told: readonly (readonly [string, RoleDescriptor])[] = [
    ['a', role()],
    ['b', role(failing)],
    ['c', role({ health: 'unknown', reason: 'http.shop has not run', level: 'local' })],
    ['d', role({ ...failing, sinceMs: 1 })],
    ['e', role()],
    ['a', role({ id: 'db.main', pack: 'db' })],
  ];
  for (const [nodeId, card] of told) await addDocument(server, nodeId, ['role', card.id], card);
  await addDocument(server, 'a', ['role', '*'], ['web.shop', 'db.main']);
  await addDocument(server, 'a', ['role', 'odd.form'], { id: 'odd.form' });
});
afterAll(() => server[Symbol.asyncDispose]());

test('failing roles come first, and stale nodes are counted separately', async () => {
  const [first, second] = await server.as(viewer).roles.list();
  expect(first).toEqual({
    id: 'web.shop',
    pack: 'web',
    summary: 'The shop answers.',
    passing: 1,
    failing: 1,
    unknown: 1,
    silent: 1,
    failingSinceMs: SINCE - 5,
    ...{ name: 'web.shop', dnsName: 'web.shop.service.opsbro', isDetected: false },
    ...{ serving: 0, ports: [] },
  });
  expect(second).toMatchObject({ id: 'db.main', passing: 1, failing: 0, failingSinceMs: null });
});

test('a role lists failing members first, then unknown ones, and stale nodes last, without revoked ones', async () => {
  const page = await server.as(viewer).roles.get({ role: 'web.shop' });
  expect(page.members.map(({ nodeId, health }) => [nodeId, health])).toEqual([
    ['b', 'failing'],
    ['c', 'unknown'],
    ['a', 'passing'],
    ['d', 'failing'],
  ]);
  expect(page.members[0]).toEqual({
    nodeId: 'b',
    name: 'b',
    peers: null,
    admission: 'active',
    lastReportMs: clock.wallMs() - 1_000,
    health: 'failing',
    reason: 'http.shop is critical',
    sinceMs: SINCE - 5,
    ...{ role: 'web.shop', zone: 'default', isGossiping: false },
    ...{ endpoints: [], targets: [], excludedBy: 'failing' },
  });
  expect(page).toMatchObject({ passing: 1, failing: 1, unknown: 1, silent: 1 });
});

test('differing role definitions are listed with their node counts', async () => {
  const { definitions } = await server.as(viewer).roles.get({ role: 'web.shop' });
  expect(definitions.map(({ level, nodeCount }) => [level, nodeCount])).toEqual([
    ['global', 3],
    ['local', 1],
  ]);
});

test('members are paged', async () => {
  expect((await server.as(viewer).roles.get({ role: 'web.shop', page: 1 })).members).toEqual([]);
});

test.each(['web.nothing', 'odd.form', '*'])(
  '%s is rejected as a role with a readable error',
  async (id) => {
    await expect(server.as(viewer).roles.get({ role: id })).rejects.toMatchObject({
      code: 'NOT_FOUND',
      message: `No node has role ${id}.`,
    });
  },
);

test('after a server outage, a role is down only once its agents have had time to reconnect', async () => {
  const restarted = new FakeClock(clock.wallMs() + 3_600_000);
  const record = vi.fn();
  const recorder = { record, measuredRoles: () => [], status: () => undefined };
  const passive = new PassiveMonitors(
    { database: server.database, clock: restarted } as never,
    recorder as never,
  );
  const states = async () => {
    await passive.evaluateRoles();
    return record.mock.calls.map(([, result]) => result.state);
  };
  expect(await states()).toEqual([]);
  await restarted.advance(RETURN_MS_MAX);
  expect(await states()).toContain('critical');
});
