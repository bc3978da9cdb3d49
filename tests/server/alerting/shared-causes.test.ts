import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addDocument } from '../fleet/groups/reported-documents';
import { AlertRig } from './alert-rig';

const HOUR = 3_600_000;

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

test('checks that share a change or a role are grouped into one alert, with the reason', async () => {
  await rig.addNodes('a', 'b', 'c', 'd', 'new');
  const enrolledAt = new Date(rig.clock.wallMs() - HOUR);
  await rig.database.prisma.node.updateMany({
    where: { NOT: { id: 'new' } },
    data: { enrolledAt },
  });
  const enrolled = { enrolledAt: new Date(rig.clock.wallMs()) };
  await rig.database.prisma.node.updateMany({ where: { id: 'new' }, data: enrolled });
  const startedMs = rig.clock.wallMs();
  await rig.database.prisma.timelineEntry.createMany({
    data: ['a', 'b', 'new'].map((nodeId, index) => {
      const at = new Date(startedMs - index * 1_000);
      return { nodeId, at, kind: 'agent-started', actor: 'agent', text: 'started' };
    }),
  });
  for (const nodeId of ['c', 'd']) {
    await addDocument(server, nodeId, ['role', 'web.shop'], { checks: ['x.three', 'x.four'] });
  }
  await rig.check('a', 'x.one', 'critical');
  await rig.check('b', 'x.two', 'critical');
  await rig.check('c', 'x.three', 'critical');
  await rig.check('d', 'x.four', 'critical');
  await rig.check('new', 'x.five', 'critical');
  await rig.look();

  const { rows } = await server.as(viewer).alerts.list({});
  const shared = await Promise.all(
    rows.map(async ({ id, title }) => [
      title,
      (await server.as(viewer).alerts.one({ id })).shared.join('; '),
    ]),
  );
  expect(Object.fromEntries(shared)).toEqual({
    'x.one is critical on a and x.two is critical on b': 'their agents had just started',
    'x.four is critical on d and x.three is critical on c': 'they belong to web.shop',
    'x.five is critical on new': '',
  });
});
