import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import type { Availability } from '@/common/monitoring/availability';
import { startStalenessWatch } from '@/server/fleet/nodes/staleness-watch';
import { type Claim, HELD } from '@/server/platform/jobs/claims';
import { createBus } from '@/server/platform/live/bus';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { FakeClock } from '../../support/fake-clock';
import { quietLog } from '../../support/test-database';
import { admin, startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';

const HOUR = 3_600_000;
const clock = new FakeClock(Date.now());
let server: TestServer;
beforeAll(async () => {
  // Freeze the server's own watcher; the tests start theirs.
  const still = { nowMs: () => clock.nowMs(), wallMs: () => clock.wallMs(), after: () => () => {} };
  server = await startTestServer({ clock: still });
  await addNodes(server, [{ id: 'web' }, { id: 'db' }], clock.wallMs());
});
afterAll(() => server[Symbol.asyncDispose]());

/** Their next report is due within 90 seconds. */
async function report(...ids: string[]): Promise<void> {
  const lastReportAt = new Date(clock.wallMs() + RETURN_MS_MAX);
  await server.database.prisma.node.updateMany({
    where: { id: { in: ids } },
    data: { lastReportAt },
  });
}

function startWatch(claim: Claim, database = server.database) {
  const tools = { database, entries: createTimelineStore(database), bus: createBus(), clock };
  return startStalenessWatch({ ...tools, log: quietLog, claim });
}

/** Starts a server, runs one staleness check and stops it. */
async function look(...reporting: string[]): Promise<void> {
  const watch = startWatch(HELD);
  await server.database.query('SELECT 1');
  await report(...reporting);
  await clock.advance(RETURN_MS_MAX);
  await watch.stop();
}

/** Availability over the last day, in hours. */
function spent([day]: readonly Availability[]) {
  const hours = (ms = 0) => Math.round(ms / HOUR);
  return [hours(day?.upMs), hours(day?.downMs), hours(day?.maintenanceMs), hours(day?.unknownMs)];
}

test('availability separates up, down, maintenance and unmonitored time for nodes and checks', async () => {
  const ofWeb = () => server.as(viewer).nodes.availability({ nodeId: 'web' });
  const ofCheck = (nodeId?: string) =>
    server.as(viewer).checks.availability({ check: 'linux.load', ...(nodeId && { nodeId }) });
  await look('web', 'db');
  const stands = { state: 'ok', rank: 5, since: new Date(clock.wallMs()), output: '' };
  const rest = { pack: 'linux', applies: true, reason: '', isFlapping: false, changePercent: 0 };
  const check = { check: 'linux.load', epoch: 'e', sequence: 1n, ...stands, ...rest };
  await server.database.prisma.nodeCheck.createMany({
    data: [
      { nodeId: 'web', ...check },
      { nodeId: 'db', ...check },
    ],
  });
  clock.freeze(6 * HOUR);
  await report('web', 'db');
  await look('web', 'db');
  // `web` does not report for three hours, the last part of them in maintenance.
  clock.freeze(HOUR);
  await report('db');
  await look('db');
  await server.as(admin).silences.create({
    ...{ kind: 'maintenance', reason: 'new disk', matcher: { nodeIds: ['web'] } },
    ...{ startsMs: clock.wallMs(), durationMs: 2 * HOUR },
  });
  clock.freeze(2 * HOUR);
  await report('db');
  await look('web', 'db');
  expect(spent(await ofWeb())).toEqual([6, 1, 2, 15]);
  // No server for four hours.
  clock.freeze(4 * HOUR);
  await look('web', 'db');
  clock.freeze(HOUR);
  await report('web', 'db');
  expect(spent(await ofWeb())).toEqual([7, 1, 2, 14]);
  expect(spent(await ofCheck('web'))).toEqual([7, 0, 2, 15]);
  expect(spent(await ofCheck())).toEqual([17, 0, 2, 29]);
  await expect(server.as(viewer).nodes.availability({ nodeId: 'xyz' })).rejects.toThrow(
    /Node .* not found/,
  );
});

test('a new leader preserves the observations of the previous one', async () => {
  await addNodes(server, [{ id: 'cache' }], clock.wallMs());
  await look('cache');
  // No server for an hour; then two start, and one runs the check.
  clock.freeze(HOUR);
  const claim = { ...HELD, isHeld: false };
  const second = startWatch(claim);
  await look('cache');
  await clock.advance(3 * HOUR);
  await report('cache');
  claim.isHeld = true;
  await clock.advance(RETURN_MS_MAX);
  await second.stop();
  const found = await server.as(viewer).nodes.availability({ nodeId: 'cache' });
  expect(spent(found)).toEqual([3, 0, 0, 21]);
});

test.each([
  ['hung', {}],
  ['had no database', { state: 'recovering' }],
  ['had a full disk', { full: true }],
] as const)('no downtime is recorded because the server %s', async (what, trouble) => {
  const id = what.replaceAll(' ', '-');
  await addNodes(server, [{ id }], clock.wallMs());
  await look(id);
  clock.freeze(2 * HOUR);
  await report(id);
  let health = {};
  const { database } = server;
  const watch = startWatch(HELD, {
    ...database,
    health: () => ({ ...database.health(), ...health }),
  });
  await clock.advance(RETURN_MS_MAX);
  await vi.waitFor(() => expect(clock.pendingTimers).toBe(1), 60_000);
  health = trouble;
  if (what === 'hung') clock.freeze(3 * HOUR);
  else await clock.advance(3 * HOUR);
  health = {};
  // Agents back off before reconnecting.
  await clock.advance(RETURN_MS_MAX / 2);
  await report(id);
  await clock.advance(RETURN_MS_MAX);
  await watch.stop();
  clock.freeze(HOUR);
  const found = await server.as(viewer).nodes.availability({ nodeId: id });
  expect(spent(found)).toEqual([3, 0, 0, 21]);
});

test('extending recurring maintenance does not change past occurrences', async () => {
  await addNodes(server, [{ id: 'mail' }], clock.wallMs());
  const worked = async () => {
    const [, week] = await server.as(viewer).nodes.availability({ nodeId: 'mail' });
    return (week?.maintenanceMs ?? 0) / HOUR;
  };
  const { id } = await server.as(admin).silences.create({
    ...{ kind: 'maintenance', reason: 'backup', matcher: { nodeIds: ['mail'] } },
    ...{ startsMs: clock.wallMs() - 72.5 * HOUR, durationMs: HOUR },
    recurrence: { rule: 'FREQ=DAILY', timeZone: 'UTC' },
  });
  expect(await worked()).toBe(3.5);
  await server.as(admin).silences.extend({ id, untilMs: clock.wallMs() + HOUR });
  await server.as(admin).silences.extend({ id, untilMs: clock.wallMs() + 2 * HOUR });
  expect(await worked()).toBe(3.5);
  clock.freeze(24 * HOUR);
  expect(await worked()).toBe(3 + 2.5 + 0.5);
});
