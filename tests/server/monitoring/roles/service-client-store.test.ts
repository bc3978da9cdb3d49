import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import {
  expireServiceClients,
  findServiceClients,
  saveServiceClients,
} from '@/server/monitoring/roles/service-client-store';
import { startTestServer, type TestServer } from '../../../support/test-server';
import { addNodes } from '../../fleet/nodes/fleet';

const DAY_MS = 86_400_000;
const NOW_MS = Date.now();
const WEB = { nodeId: 'web', roleId: 'redis.service' };
const APP = { nodeId: 'app', roleId: 'redis.service' };
let server: TestServer;

beforeAll(async () => {
  server = await startTestServer();
  await addNodes(server, [{ id: 'web' }, { id: 'app' }, { id: 'old' }], NOW_MS);
});
beforeEach(() => server.database.query('DELETE FROM "ServiceClient"'));
afterAll(() => server[Symbol.asyncDispose]());

test('a node has one row for each service, with its last use', async () => {
  await saveServiceClients(server.database, [WEB, APP, WEB], NOW_MS - 5_000);
  await saveServiceClients(server.database, [WEB], NOW_MS);
  expect(await findServiceClients(server.database)).toEqual([
    { ...WEB, lastUsedMs: NOW_MS },
    { ...APP, lastUsedMs: NOW_MS - 5_000 },
  ]);
});

test('a use expires after a week', async () => {
  await saveServiceClients(server.database, [WEB], NOW_MS - 6.9 * DAY_MS);
  await saveServiceClients(server.database, [APP], NOW_MS - 7.1 * DAY_MS);
  await expireServiceClients(server.database, NOW_MS);
  expect(await findServiceClients(server.database)).toMatchObject([WEB]);
});

test('a removed node loses its rows, and gets no new ones', async () => {
  const old = { ...WEB, nodeId: 'old' };
  await saveServiceClients(server.database, [old], NOW_MS);
  await server.database.prisma.node.delete({ where: { id: 'old' } });
  await saveServiceClients(server.database, [old, WEB], NOW_MS);
  expect(await findServiceClients(server.database)).toMatchObject([WEB]);
});
