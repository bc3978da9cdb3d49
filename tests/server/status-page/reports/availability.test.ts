import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { asCsv } from '@/common/base/csv';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { reportCsvRows } from '@/common/monitoring/availability-report';
import { readMonitorHistory } from '@/server/monitors/monitor-history';
import { FakeClock } from '../../../support/fake-clock';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { addNodes } from '../../fleet/nodes/fleet';
import { seedHistory } from './seed-history';

const NOW = Date.parse('2026-04-10T12:00Z');
const clock = new FakeClock(NOW);
let server: TestServer;

beforeAll(async () => {
  server = await startTestServer({ clock });
});
afterAll(() => server[Symbol.asyncDispose]());
beforeEach(async () => {
  await server.database.query('TRUNCATE "Monitor", "AlertSilence", "Node" CASCADE');
});

const report = (query = {}) =>
  server.as(viewer).reports.availability({ month: '2026-03', ...query });
const seed = (name: string, states: Record<string, string>, checkedMs = NOW) =>
  seedHistory(server, name, states, checkedMs);

test('an outage is split at midnight in the chosen time zone', async () => {
  await seed('shop', {
    '2025-01-01': 'warning',
    '2026-03-31T21:00Z': 'critical',
    '2026-04-01T01:00Z': 'ok',
  });
  expect(await report({ month: 'previous' })).toMatchObject({
    month: '2026-03',
    warnings: [],
    rows: [{ upMs: 741 * HOUR_MS, downMs: 3 * HOUR_MS, outages: 1, coveragePercent: 100 }],
  });
  // March loses an hour to daylight saving time.
  expect((await report({ timeZone: 'Europe/Paris' })).rows).toMatchObject([
    { upMs: 742 * HOUR_MS, downMs: HOUR_MS, unknownMs: 0 },
  ]);
  expect((await report({ timeZone: 'Asia/Kolkata' })).rows).toMatchObject([
    { availabilityPercent: 100, outages: 0 },
  ]);
  expect(await report({ month: 'current' })).toMatchObject({
    endMs: NOW,
    warnings: ['The month is not over.'],
    rows: [{ downMs: HOUR_MS }],
  });
});

test.each([
  ['a late first result', { '2026-03-01': 'pending', '2026-03-22': 'ok' }, NOW],
  ['a pause', { '2026-01-01': 'ok', '2026-03-11': 'pending' }, NOW],
  ['an unknown result', { '2026-01-01': 'unknown', '2026-03-22': 'ok' }, NOW],
  ['a server outage', { '2026-01-01': 'ok', '2026-03-02': 'stale', '2026-03-23': 'ok' }, NOW],
  ['results that never resume', { '2026-01-01': 'ok' }, Date.parse('2026-03-11') - 1],
])('missing data is not uptime: %s', async (_, states, checkedMs) => {
  await seed('shop', states, checkedMs);
  expect(await report()).toMatchObject({
    warnings: ['Data is missing in 1 of 1 rows; see their coverage.'],
    rows: [{ upMs: 10 * DAY_MS, downMs: 0, unknownMs: 21 * DAY_MS }],
  });
});

test.each([
  ['a monitor', 'shop', { '2026-03-22': 'ok' }, { upMs: 10 * DAY_MS, unknownMs: 0 }],
  ['a role', 'role:web.shop', { '2026-03-22': 'ok' }, { upMs: 10 * DAY_MS, unknownMs: 0 }],
  [
    'one that starts down',
    'shop',
    { '2026-03-30': 'critical' },
    { downMs: 2 * DAY_MS, unknownMs: 0, coveragePercent: 100 },
  ],
  [
    'one with a later gap',
    'shop',
    { '2026-03-22': 'ok', '2026-03-27': 'stale' },
    { upMs: 5 * DAY_MS, unknownMs: 5 * DAY_MS, coveragePercent: 50 },
  ],
  ['one without a result', 'shop', { '2026-03-30': 'unknown' }, { unknownMs: 2 * DAY_MS }],
])('no data is missing before the creation of %s', async (_, name, states, expected) => {
  await seed(name, states);
  const sinceMs = Date.parse(Object.keys(states)[0] ?? '');
  expect((await report()).rows).toMatchObject([{ ...expected, sinceMs }]);
  expect((await report({ month: '2026-02' })).rows).toEqual([]);
});

test('a new monitor has neither earlier maintenance nor earlier gaps, on any page', async () => {
  await seed('shop', { '2026-04-09T12:00Z': 'ok' });
  const past = { reason: 'move', startsMs: Date.parse('2026-04-02'), duration: '2h' };
  const recurrence = { rule: 'FREQ=WEEKLY', timeZone: 'UTC' };
  await server.as(admin).silences.create({
    ...past,
    recurrence,
    kind: 'maintenance',
    matcher: { checks: ['monitors.shop'] },
  });
  const spent = { upMs: DAY_MS, maintenanceMs: 0, unknownMs: 0 };
  expect(await report({ month: 'current' })).toMatchObject({
    warnings: ['The month is not over.'],
    rows: [spent],
  });
  const history = (await readMonitorHistory(server.database, ['shop'], NOW)).get('shop');
  expect(history?.availability).toMatchObject([spent, spent, spent, spent]);
});

test('no data is missing before a node was enrolled', async () => {
  const { prisma } = server.database;
  const at = new Date('2026-03-22');
  await addNodes(server, [{ id: 'a' }], NOW);
  await prisma.node.updateMany({ data: { enrolledAt: at } });
  await prisma.nodeEvent.create({ data: { nodeId: 'a', at, state: 'live' } });
  expect(asCsv(reportCsvRows(await report()).slice(1))).toContain(',100,100,0,864000,0,0,0,true');
});

test('history that was dropped at the limit of state changes is missing', async () => {
  await seed('shop', { '2026-03-22': 'ok' });
  await server.database.query(
    `INSERT INTO "MonitorEvent" (name, at, state)
     SELECT 'shop', '2026-04-02'::timestamptz + i * interval '1 s', 'ok' FROM generate_series(2, 20000) i`,
  );
  expect((await report()).rows).toMatchObject([{ unknownMs: 21 * DAY_MS }]);
});

test('a month beyond the history has no availability and says why', async () => {
  await seed('shop', { '2025-03-02': 'ok' });
  expect((await report({ month: '2025-04' })).warnings).toEqual([]);
  const { rows, warnings } = await report({ month: '2025-02' });
  expect(rows).toMatchObject([{ availabilityPercent: null, coveragePercent: 0 }]);
  expect(warnings).toContain('History is retained for 13 months.');
});

test('only planned maintenance of the same subject excuses downtime', async () => {
  for (const name of ['shop', 'role:web.shop'])
    await seed(name, {
      '2026-01-01': 'ok',
      '2026-03-08T01:00Z': 'critical',
      '2026-03-08T05:00Z': 'ok',
    });
  const weekly = {
    reason: 'patching',
    startsMs: Date.parse('2026-03-01T02:00Z'),
    duration: '2h',
    recurrence: { rule: 'FREQ=WEEKLY', timeZone: 'UTC' },
  };
  await server
    .as(admin)
    .silences.create({ ...weekly, kind: 'maintenance', matcher: { roles: ['web.shop'] } });
  await server.as(admin).silences.create({ ...weekly, matcher: {} });
  expect((await report()).rows).toMatchObject([
    { kind: 'monitor', downMs: 4 * HOUR_MS, maintenanceMs: 0 },
    { kind: 'role', id: 'web.shop', downMs: 2 * HOUR_MS, maintenanceMs: 10 * HOUR_MS, outages: 1 },
  ]);
  expect((await report({ kind: 'role' })).rows).toHaveLength(1);
  expect((await report({ search: 'WEB' })).rows).toHaveLength(1);
});

test('nodes of that month are reported, and their names are not formulas in CSV', async () => {
  const { prisma } = server.database;
  await addNodes(server, [{ id: 'a', name: '=SUM(1,2)' }, { id: 'later' }], NOW);
  await prisma.node.updateMany({ data: { enrolledAt: new Date(NOW) } });
  await prisma.node.update({ where: { id: 'a' }, data: { enrolledAt: new Date(0) } });
  const states = { '2026-02-01': 'live', '2026-03-03': 'down', '2026-03-04': 'unwatched' };
  await prisma.nodeEvent.createMany({
    data: Object.entries(states).map(([at, state]) => ({ nodeId: 'a', at: new Date(at), state })),
  });
  expect(asCsv(reportCsvRows(await report()).slice(1))).toBe(
    `2026-03,UTC,node,a,"'=SUM(1,2)",66.666,9.677,1,172800,86400,0,2419200,false\r\n`,
  );
});

test.each([
  [{ month: '2026-05' }, 'has not started'],
  [{ month: '2026-13' }, 'expected a month such as'],
  [{ timeZone: 'Paris' }, 'Unknown time zone'],
])('%o is rejected', async (query, message) => {
  await expect(report(query)).rejects.toThrow(message);
});
