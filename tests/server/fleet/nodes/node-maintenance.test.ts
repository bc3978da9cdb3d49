import { afterAll, beforeAll, expect, test } from 'vitest';
import { FakeClock } from '../../../support/fake-clock';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { addNodes } from './fleet';

const HOUR = 3_600_000;
const clock = new FakeClock(Date.now());
let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ clock });
  await addNodes(
    server,
    ['a', 'b', 'c'].map((id) => ({ id, ageMs: 0 })),
    clock.wallMs(),
  );
});
afterAll(() => server[Symbol.asyncDispose]());

type Edit = Parameters<ReturnType<TestServer['as']>['silences']['create']>[0];

/** Creates a one-hour silence that starts now. */
function silence(matcher: Edit['matcher'], more: Partial<Edit> = {}) {
  const times = { startsMs: clock.wallMs(), durationMs: HOUR };
  const edit = { kind: 'maintenance', reason: 'new kernel', matcher, ...times, ...more } as const;
  return server.as(admin).silences.create(edit);
}

async function inMaintenance(): Promise<readonly string[]> {
  const { rows } = await server.as(viewer).nodes.list({ sort: 'name' });
  return rows.filter(({ maintenance }) => maintenance !== null).map(({ id }) => id);
}

test('a node is in maintenance while a maintenance silence matches the node itself', async () => {
  await silence({ nodeIds: ['b'] }, { kind: 'silence' });
  await silence({ nodeIds: ['b'], checks: ['linux.*'] });
  await silence({ nodeIds: ['b'] }, { startsMs: clock.wallMs() + 2 * HOUR });
  expect(await inMaintenance()).toEqual([]);
  await silence({ nodeIds: ['a'] });
  const untilMs = clock.wallMs() + HOUR;
  const maintenance = { untilMs, by: admin.name, reason: 'new kernel' };
  expect(await inMaintenance()).toEqual(['a']);
  expect(await server.as(viewer).nodes.find({ nodeId: 'a' })).toMatchObject({ maintenance });
  clock.freeze(HOUR);
  expect(await inMaintenance()).toEqual([]);
  clock.freeze(HOUR);
  expect(await inMaintenance()).toEqual(['b']);
});

test('a node that is down for maintenance needs no attention', async () => {
  clock.freeze(24 * HOUR);
  await silence({ nodeIds: ['c'] });
  const attention = (await server.as(viewer).nodes.overview()).attention.filter(
    ({ kind }) => kind !== 'server',
  );
  expect(attention.map(({ nodeId }) => nodeId).toSorted()).toEqual(['a', 'b']);
});
