import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import { serviceText } from '@/common/packs/service-health';
import { rolesSql } from '@/server/monitoring/roles/roles-sql';
import { saveServiceClients } from '@/server/monitoring/roles/service-client-store';
import { PassiveMonitors } from '@/server/monitors/passive-monitors';
import { withServices } from '@/server/packs/status/service-health-queries';
import { findMemberships } from '@/server/patching/patch-fleet-queries';
import { FakeClock } from '../../../support/fake-clock';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { addDocument } from '../../fleet/groups/reported-documents';
import { addNodes } from '../../fleet/nodes/fleet';

const clock = new FakeClock(Date.now());
let server: TestServer;

const redis = (address: string, more = {}) => ({
  ...{ id: 'redis.service', name: 'redis', pack: 'redis', level: 'core', path: '/a/pack.yaml' },
  ...{ summary: 'Redis', group: '', healthyIf: 'True', needs: [], checks: ['redis.answers'] },
  ...{ health: 'passing', reason: '', sinceMs: 1, isDetected: true },
  endpoints: [{ address, port: 6379 }],
  ...more,
});

/** By node: its role, the age of its last report, and why its agent stopped. */
const NODES = {
  serving: [redis('0.0.0.0')],
  loopback: [redis('127.0.0.1', { path: '/b/pack.yaml' })],
  failing: [redis('0.0.0.0', { health: 'failing', reason: 'refused' })],
  draining: [redis('0.0.0.0', { isDraining: true })],
  restarting: [redis('198.51.100.7'), 50_000, 'agent stopped: SIGTERM'],
  stopped: [redis('0.0.0.0'), 70_000, 'agent stopped: SIGTERM'],
  rebooting: [redis('0.0.0.0'), 50_000, 'agent stopped: host shutdown'],
};

beforeAll(async () => {
  server = await startTestServer({ clock });
  const nodes = Object.entries(NODES).map(([id, [, ageMs = 1_000]]) => ({ id, ageMs }));
  await addNodes(server, nodes, clock.wallMs());
  await server.database.query(`UPDATE "Node" SET "gossipAddresses" = '{192.0.2.1:6768}'`);
  for (const [id, [role, ageMs, text]] of Object.entries(NODES)) {
    await addDocument(server, id, ['role', role.id], role);
    if (text === undefined) continue;
    await server.database.query(
      `INSERT INTO "TimelineEntry" (at, kind, "nodeId", actor, text) VALUES ($1, 'agent-stopped', $2, 'agent', $3)`,
      [new Date(clock.wallMs() - ageMs), id, text],
    );
  }
  const { name: _name, isDetected: _isDetected, ...plain } = redis('0.0.0.0');
  await addDocument(server, 'serving', ['role', 'shop.web'], {
    ...plain,
    id: 'shop.web',
    needs: ['redis.service'],
  });
  await addDocument(server, 'serving', ['rules', 'shop.generators.cache'], {
    services: ['redis'],
    rules: [{ name: 'cache' }],
  });
});
afterAll(() => server[Symbol.asyncDispose]());

test('a service says who serves it, and why the others are out', async () => {
  const { roles } = server.as(viewer);
  const page = await roles.get({ role: 'redis' });
  expect(
    Object.fromEntries(page.members.map(({ nodeId, excludedBy }) => [nodeId, excludedBy])),
  ).toEqual({
    ...{ serving: null, restarting: null, loopback: 'loopback', failing: 'failing' },
    ...{ draining: 'draining', stopped: 'node-down', rebooting: 'node-down' },
  });
  expect(page).toMatchObject({
    ...{ id: 'redis.service', dnsName: 'redis.service.opsbro', serving: 2, ports: [6379] },
    neededBy: ['shop.web'],
    generators: [{ rules: 'shop.generators.cache', rule: 'cache' }],
  });
  expect(await roles.get({ role: 'redis.service' })).toEqual(page);
  expect(await roles.resolve({ role: 'redis' })).toMatchObject([
    { nodeId: 'restarting', address: '198.51.100.7', port: 6379 },
    { nodeId: 'serving', address: '192.0.2.1', port: 6379 },
  ]);
  await expect(roles.resolve({ role: 'rediss' })).rejects.toThrow('No node has role rediss');
});

test('a service lists its clients, the most recent first, with the services that they run', async () => {
  const [database, nowMs] = [server.database, clock.wallMs()];
  await addNodes(server, [{ id: 'batch' }], nowMs);
  await saveServiceClients(database, [{ nodeId: 'batch', roleId: 'redis.service' }], nowMs - 9_000);
  await saveServiceClients(database, [{ nodeId: 'serving', roleId: 'redis.service' }], nowMs);
  await saveServiceClients(database, [{ nodeId: 'failing', roleId: 'other.service' }], nowMs);
  const { roles } = server.as(viewer);
  expect(await roles.get({ role: 'redis' })).toMatchObject({
    clientCount: 2,
    clients: [
      { nodeId: 'serving', name: 'serving', lastUsedMs: nowMs, services: ['redis', 'shop.web'] },
      { nodeId: 'batch', name: 'batch', lastUsedMs: nowMs - 9_000, services: [] },
    ],
  });
  expect(await roles.get({ role: 'shop.web' })).toMatchObject({ clientCount: 0, clients: [] });
});

test('one definition under several paths is one variant', async () => {
  const { definitions } = await server.as(viewer).roles.get({ role: 'redis' });
  expect(definitions).toMatchObject([{ nodeCount: 7 }]);
});

test('detected services are listed on request, and reach neither patch runs nor alerts', async () => {
  const { roles } = server.as(viewer);
  expect((await roles.list()).map(({ name }) => name)).toEqual(['shop.web']);
  expect((await roles.list({ detected: true })).map(({ name }) => name)).toEqual([
    'redis',
    'shop.web',
  ]);
  expect(await findMemberships(server.database, clock.wallMs())).toMatchObject([
    { role: 'shop.web' },
  ]);
  const { rows } = await server.database.query(
    `SELECT ${rolesSql('node')} AS roles FROM "Node" node WHERE id = 'serving'`,
  );
  expect(rows).toEqual([{ roles: ['shop.web'] }]);
});

test('a recent list is reused only on request', async () => {
  const names = async (maxAgeMs?: number) =>
    (await server.as(viewer).roles.list({ detected: true, maxAgeMs })).map(({ name }) => name);
  const before = await names();
  const cache = redis('0.0.0.0', { id: 'cache.service', name: 'cache' });
  await addDocument(server, 'serving', ['role', cache.id], cache);
  expect(await names(60_000)).toEqual(before);
  expect(await names()).toEqual(['redis', 'cache', 'shop.web']);
  await server.database.query(`DELETE FROM "NodeDocument" WHERE key = '${cache.id}'`);
  await clock.advance(10);
  expect(await names(60_000)).toEqual(['redis', 'cache', 'shop.web']);
  expect(await names(5)).toEqual(before);
});

test.each([
  ['alone on loopback', '127.0.0.1:6768', 1, { isGossiping: false, address: '192.0.2.9' }],
  ['alone on IPv6 loopback', '[::1]:6768', 1, { isGossiping: false, address: '192.0.2.9' }],
  ['with peers on loopback', '127.0.0.2:6768', 3, { isGossiping: true, address: '127.0.0.2' }],
  ['alone on the network', '192.0.2.8:6768', 1, { isGossiping: true, address: '192.0.2.8' }],
])('the address of a node that gossips %s', async (name, socket, alive, expected) => {
  const id = name.replaceAll(' ', '-').toLowerCase();
  await addNodes(server, [{ id, ageMs: 1_000 }], clock.wallMs());
  await server.database.query(
    `UPDATE "Node" SET "gossipAddresses" = $2, "lastAddress" = '192.0.2.9', addresses = '{192.0.2.9}' WHERE id = $1`,
    [id, [socket]],
  );
  await addDocument(server, id, ['membership', ''], { counts: { alive, left: 2 } });
  await addDocument(server, id, ['role', `a.${id}`], redis('0.0.0.0', { id: `a.${id}`, name: id }));
  const [member] = (await server.as(viewer).roles.get({ role: id })).members;
  expect({ isGossiping: member.isGossiping, address: member.targets[0].address }).toEqual(expected);
});

test('a healthy member needs set-up only while a collector of its own pack does', async () => {
  const { roles } = server.as(viewer);
  const lacksSetting = (nodeId, pack) =>
    server.database.query(
      `INSERT INTO "NodeCollector" ("nodeId", collector, status, state, "statusAt")
       VALUES ($1, $2, jsonb_build_object('pack', $2::text), 'missing-configuration', now())`,
      [nodeId, pack],
    );
  await lacksSetting('loopback', 'redis');
  await lacksSetting('draining', 'nginx');
  const page = await roles.get({ role: 'redis' });
  const nodes = [{ nodeId: 'loopback', isLive: true }];
  const [{ services }] = await withServices(server.database, nodes);
  await server.database.query('DELETE FROM "NodeCollector"');
  expect(services.map(serviceText)).toEqual(['redis needs set-up']);
  expect(page.needingSetUp).toBe(1);
  expect(page.members.filter(({ needsSetUp }) => needsSetUp)).toMatchObject([
    { nodeId: 'loopback' },
  ]);
  expect(await roles.get({ role: 'redis' })).not.toHaveProperty('needingSetUp');
});

test('the availability of a detected service is recorded', async () => {
  const started = new FakeClock(clock.wallMs() - RETURN_MS_MAX);
  const record = vi.fn();
  const recorder = { record, measuredRoles: () => [], status: () => undefined };
  const deps = { database: server.database, clock: started };
  const passive = new PassiveMonitors(deps as never, recorder as never);
  await started.advance(RETURN_MS_MAX);
  await passive.evaluateRoles();
  const states = record.mock.calls.map(([{ name }, { state }]) => `${name} ${state}`);
  expect(states).toContain('role:redis.service warning');
});

test('a detected service can be added to the status page', async () => {
  expect(await server.as(admin).statusPage.candidates()).toContainEqual({
    kind: 'role',
    id: 'redis.service',
    label: 'redis',
  });
});

test('a retired node is no member of its services', async () => {
  const { roles } = server.as(viewer);
  const admit = (admission) =>
    server.database.query(`UPDATE "Node" SET admission = $1 WHERE id = 'stopped'`, [admission]);
  const before = await roles.get({ role: 'redis' });
  await admit('revoked');
  const after = await roles.get({ role: 'redis' });
  await admit('active');
  expect(after.members.map(({ nodeId }) => nodeId)).not.toContain('stopped');
  expect(after.silent).toBe(before.silent - 1);
});
