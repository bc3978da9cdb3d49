import { afterAll, beforeAll, expect, test } from 'vitest';
import { admin, startTestServer, type TestServer } from '../../support/test-server';
import { AlertRig } from './alert-rig';

let rig: AlertRig;
let server: TestServer;

beforeAll(async () => {
  rig = await AlertRig.start();
  await rig.addNodes('db-1', 'db-2');
  await rig.database.query(
    `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence)
     SELECT id, 'check', 'linux.cpu', '{"summary": "CPU usage"}', now(), '', 1 FROM "Node"`,
  );
  await rig.look();
  await rig.check('db-1', 'linux.cpu', 'critical');
  await rig.check('db-2', 'linux.cpu', 'warning');
  await rig.look();
  server = await startTestServer({ database: rig.database, clock: rig.clock });
});
afterAll(async () => {
  await server?.[Symbol.asyncDispose]();
  await rig?.[Symbol.asyncDispose]();
});

/** One hour that begins this many hours from now. */
function hour(offset: number) {
  const timeOf = (hours: number) =>
    new Date(rig.clock.wallMs() + hours * 3_600_000).toISOString().slice(11, 16);
  return { hours: { from: timeOf(offset), until: timeOf(offset + 1), timeZone: 'UTC' } };
}

test.each([
  ['outside its hours', () => [hour(5), {}], [0, 2]],
  ['within its hours', () => [hour(-0.5), {}], [2, 0]],
  ['below a narrower route', () => [{ matcher: { severities: ['critical'] } }, {}], [1, 1]],
  ['below a catch-all', () => [{}, {}], [2, 0]],
  ['below a route that continues', () => [{ goesOn: true }, {}], [2, 2]],
])('a route %s counts the problems that reach it', async (_, edits, counts) => {
  await rig.database.query('DELETE FROM "AlertRoute"');
  const { routes } = server.as(admin);
  for (const edit of edits()) await routes.save({ name: 'a', matcher: {}, steps: [], ...edit });
  expect((await routes.list()).map(({ matching }) => matching)).toEqual(counts);
});

test("an alert on several nodes is titled with its check's summary", async () => {
  const { rows } = await server.as(admin).alerts.list({});
  expect(rows.map(({ title }) => title)).toEqual([
    'CPU usage: critical on db-1 and warning on db-2',
  ]);
});
