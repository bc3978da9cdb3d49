import { afterAll, beforeAll, expect, test } from 'vitest';
import { openAlertClient } from '@/agent/cli/alert-client';
import type { Environment } from '@/agent/platform/env';
import { alertRoute } from '@/common/alerting/alert-route';
import { apiToken } from '../../support/api-token';
import { admin, startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addDocument } from '../fleet/groups/reported-documents';
import { AlertRig } from './alert-rig';

const HOUR = 3_600_000;

let rig: AlertRig;
let server: TestServer;
beforeAll(async () => {
  rig = await AlertRig.start();
  server = await startTestServer({ database: rig.database, clock: rig.clock });
  await rig.addNodes('shop-1', 'shop-2', 'db-1');
  for (const nodeId of ['shop-1', 'shop-2']) {
    await addDocument(server, nodeId, ['role', 'web.shop'], { checks: ['http.shop'] });
  }
  await addDocument(server, 'db-1', ['role', 'db.main'], { checks: [] });
});
afterAll(async () => {
  await server?.[Symbol.asyncDispose]();
  await rig?.[Symbol.asyncDispose]();
});

test('routes and silences match node roles', async () => {
  for (const nodeId of ['shop-1', 'db-1']) await rig.check(nodeId, 'linux.disks', 'critical');
  await rig.look();
  const matcher = { roles: ['web.shop'], group: '' };
  await server.as(admin).routes.save(alertRoute.parse({ name: 'shop', matcher, steps: [] }));
  const routes = await server.as(viewer).routes.list();
  expect(routes.find(({ name }) => name === 'shop')).toMatchObject({ matching: 1 });

  const times = { startsMs: rig.clock.wallMs(), durationMs: HOUR };
  const preview = (roles: string[]) =>
    server.as(viewer).silences.preview({ matcher: { roles }, reason: 'why', ...times });
  expect(await preview(['web.shop'])).toMatchObject({ nodes: 2, conditionsTotal: 1 });
  expect(await preview(['web.*', 'db.main'])).toMatchObject({ nodes: 3, conditionsTotal: 2 });
  expect(await preview(['mail.*'])).toMatchObject({ nodes: 0, conditionsTotal: 0 });
});

test('the CLI puts all nodes with a role into maintenance', async () => {
  // It starts by the caller's clock, shortly before the server evaluates it.
  rig.clock.jumpWall(Date.now() + HOUR / 2 - rig.clock.wallMs());
  const token = await apiToken(server, ['*:read', 'silences:write']);
  const environment = { remote: { token, url: server.url } } as unknown as Environment;
  const door = openAlertClient({
    environment,
    agent: () => Promise.reject(new Error('no agent is asked')),
  });
  const wish = { kind: 'maintenance', reason: 'release', durationMs: HOUR, checks: [] } as const;
  const { id } = await door.silence({ ...wish, node: undefined, roles: ['web.shop'], group: '' });
  const { rows } = await server.as(viewer).nodes.list({ sort: 'name' });
  const maintained = rows.filter(({ maintenance }) => maintenance !== null);
  expect(maintained.map(({ id: nodeId }) => nodeId)).toEqual(['shop-1', 'shop-2']);
  const found = await server.as(viewer).nodes.availability({ nodeId: 'shop-1' });
  expect(found[0]?.maintenanceMs).toBeGreaterThan(0);
  await server.as(admin).silences.end({ id });
});
