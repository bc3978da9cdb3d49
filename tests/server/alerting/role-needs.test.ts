import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RoleDescriptor } from '@/common/monitoring/role';
import { startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addDocument } from '../fleet/groups/reported-documents';
import { AlertRig } from './alert-rig';

let rig: AlertRig;
let server: TestServer;
beforeAll(async () => {
  rig = await AlertRig.start();
  server = await startTestServer({ database: rig.database, clock: rig.clock });
});
afterAll(async () => {
  await server?.[Symbol.asyncDispose]();
  await rig?.[Symbol.asyncDispose]();
});

function cardOf(id: string, checks: string[], needs: string[]): RoleDescriptor {
  return {
    ...{ id, pack: 'x', level: 'core', path: '', summary: id, group: '', healthyIf: 'True' },
    ...{ needs, checks, health: 'passing', reason: '', sinceMs: 0 },
  };
}

test('an alert inhibited by a role dependency does not notify and shows its cause', async () => {
  await rig.addNodes('db-1', 'web-1');
  await rig.addChannel('ops');
  await rig.route('ops');
  const shop = cardOf('web.shop', ['http.shop'], ['db.main']);
  await addDocument(server, 'web-1', ['role', 'web.shop'], shop);
  // From an agent that predates role dependencies.
  const { needs: _, ...main } = cardOf('db.main', ['mysql.answers'], []);
  await addDocument(server, 'db-1', ['role', 'db.main'], main);
  await rig.check('db-1', 'mysql.answers', 'critical');
  await rig.check('web-1', 'http.shop', 'critical');
  await rig.look();
  await rig.pass(60_000);

  const titles = rig.receiver.messages.flatMap(({ incidents }) =>
    incidents.map((one) => one.title),
  );
  expect(titles).toEqual(['mysql.answers is critical on db-1']);
  const held = 'it depends on db.main, where mysql.answers is critical on db-1';
  const { rows } = await server.as(viewer).alerts.list({ standings: ['held'] });
  expect(rows).toMatchObject([{ title: 'http.shop is critical on web-1', held }]);
  const checks = await server.as(viewer).checks.list({ nodeId: 'web-1' });
  expect(checks.rows).toMatchObject([{ check: 'http.shop', held }]);
  const { definitions } = await server.as(viewer).roles.get({ role: 'web.shop' });
  expect(definitions).toMatchObject([{ needs: ['db.main'] }]);
});
