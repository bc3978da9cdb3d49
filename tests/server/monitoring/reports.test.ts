import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { startTestServer, type TestServer, viewer } from '../../support/test-server';
import { startTestAgent, type TestAgent } from '../ingest/test-agent';
import { changeOf, checkDocument, groupsDocument, keysOf, standingOf } from './reported';

let server: TestServer;
let agent: TestAgent;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());
beforeEach(async () => {
  agent = await startTestAgent(server);
  return () => agent[Symbol.asyncDispose]();
});

const texts = async () =>
  (await server.as(viewer).timeline.list({ nodeId: agent.nodeId, limit: 50 }))
    .filter(({ actor }) => actor === 'agent')
    .map(({ kind, text }) => `${kind}: ${text}`);

test('reported checks and groups are stored and updated by later reports', async () => {
  const { sink } = agent.uplink;
  sink.add('documents', checkDocument('linux.memory'));
  sink.add('documents', keysOf('check', ['linux.memory']));
  sink.add('documents', groupsDocument({ group: 'redis' }));
  sink.add('checks', standingOf('linux.memory'));
  const change = { atMs: agent.clock.wallMs(), change: 'added', group: 'redis' } as const;
  sink.add('groupChanges', { ...change, source: 'detected', detector: 'redis.redis' });
  await agent.deliver();
  const critical = { state: 'critical', output: '97 % used' } as const;
  sink.add('checkEvents', changeOf('linux.memory', 'ok', 'critical', '97 % used'));
  sink.add('checks', standingOf('linux.memory', critical));
  await agent.deliver();
  const { prisma } = server.database;
  const where = { nodeId: agent.nodeId };
  expect(await prisma.nodeCheck.findMany({ where })).toMatchObject([
    { check: 'linux.memory', state: 'critical', rank: 0, output: '97 % used' },
  ]);
  expect(await prisma.checkEvent.findMany({ where })).toMatchObject([
    { from: 'ok', to: 'critical' },
  ]);
  expect(await prisma.node.findUnique({ where: { id: agent.nodeId } })).toMatchObject({
    memberOf: ['redis'],
  });
  expect((await texts()).sort()).toEqual([
    'check-state: check linux.memory is critical: 97 % used',
    'group-added: joined the group redis: detected by redis.redis',
  ]);
});

test('removing a node deletes its check data', async () => {
  agent.uplink.sink.add('documents', checkDocument('linux.memory'));
  agent.uplink.sink.add('checkEvents', changeOf('linux.memory', 'ok', 'critical'));
  agent.uplink.sink.add('checks', standingOf('linux.memory'));
  await agent.deliver();
  const { prisma } = server.database;
  await prisma.node.delete({ where: { id: agent.nodeId } });
  const where = { nodeId: agent.nodeId };
  expect(await prisma.nodeCheck.count({ where })).toBe(0);
  expect(await prisma.checkEvent.count({ where })).toBe(0);
  expect(await prisma.nodeDocument.count({ where })).toBe(0);
});
