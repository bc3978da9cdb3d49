import { AsyncResource } from 'node:async_hooks';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { loadOverview } from '@/app/(dashboard)/_components/load-overview';
import { overviewQueryOf } from '@/app/(dashboard)/_components/overview-params';
import { AppError } from '@/common/base/errors';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import { createSummaryService } from '@/server/api/summary/summary-service';
import type { Sql, Transactional } from '@/server/db/database';
import { refreshCheckCounts } from '@/server/monitoring/checks/check-status-store';
import { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import { FakeClock } from '../../../support/fake-clock';
import { onPostgres } from '../../../support/test-postgres';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { signedIn } from '../../access/auth/browser';
import { addNodes } from '../../fleet/nodes/fleet';
import { databaseWorkOf } from './database-work';

const clock = new FakeClock(Date.now());
let server: TestServer;
const run = (text: string) => server.database.query(text);
const nodeIds = ['a', 'b', 'c', 'd', 'e'];

/** A summary that has kept nothing, as after a restart. */
function newSummary(database: Transactional = server.database) {
  const deployedMonitors = new DeployedMonitors(database);
  return createSummaryService({ ...server.services, database, deployedMonitors });
}

/** A new summary. `after` runs a step once, after the next matching statement of a snapshot. */
function interruptedSummary() {
  let pending: { pattern: RegExp; next: () => Promise<void> } | undefined;
  const watched = (sql: Sql): Sql => ({
    ...sql,
    async query<Row>(text, values) {
      const result = await sql.query<Row>(text, values);
      const due = pending?.pattern.test(text) ? pending : undefined;
      if (due !== undefined) pending = undefined;
      await due?.next();
      return result;
    },
  });
  const summary = newSummary({
    query: server.database.query,
    prisma: server.database.prisma,
    transaction: (work) => server.database.transaction((sql) => work(watched(sql))),
  });
  const after = (pattern: RegExp, next: () => Promise<void>) => {
    // Runs outside the transaction, like another request.
    pending = { pattern, next: AsyncResource.bind(next) };
  };
  return { summary, after };
}

/** On the embedded database, a write waits for the end of a snapshot. */
async function unlessBlocked(written: Promise<void>): Promise<void> {
  if (!onPostgres) return;
  await written;
}

const both = (summary) => Promise.all([summary.overview(), summary.get()]);
const setCheck = (id: string, check: string, columns: string) =>
  `UPDATE "NodeCheck" SET ${columns} WHERE "nodeId" = '${id}' AND "check" = '${check}'`;
const CRITICAL = `state = 'critical', rank = 0`;
const OK = `state = 'ok', rank = 5`;
const SILENCED = `'{"by": "silence", "kind": "silence", "who": "Ada", "reason": "", "untilMs": 1}'`;

function addAlert(id: number, nodeId: string, kind: string, check: string): string[] {
  const key = kind === 'node' ? `node:${nodeId}` : `${kind}:${id}`;
  const condition = JSON.stringify({ kind, key, nodeId, check, groups: [], sinceMs: 0, text: '' });
  return [
    `INSERT INTO "AlertIncident" (id, cause, title, severity, rank, worst, "openedAt", "isSettled",
       "joinedAt", standing, open, members)
     VALUES (${id}, '', 'alert ${id}', 'critical', 0, 'critical', now(), false, now(), 'needs-you', 1, 1)`,
    `INSERT INTO "AlertMember" ("incidentId", key, "nodeId", "nodeName", "check", severity, rank,
       condition, "changedAt", worst, "isGone")
     VALUES (${id}, '${key}', '${nodeId}', '', '${check}', 'critical', 0, '${condition}', now(), 'critical', false)`,
  ];
}

/** Writes without an event, like a server whose events are lost. */
async function write(...statements: string[]): Promise<void> {
  for (const statement of statements) await run(statement);
  await refreshCheckCounts(server.database, nodeIds);
}

beforeAll(async () => {
  server = await startTestServer({ clock });
});
afterAll(() => server[Symbol.asyncDispose]());

/** a is healthy, b fails, c is acknowledged, d is silenced and offline, and e needs set-up. */
beforeEach(async () => {
  // The server's own problems depend on the host.
  const { health } = server.services;
  const degraded = { ...health.server(), problems: ['The disk is nearly full.'] };
  vi.spyOn(health, 'server').mockReturnValue(degraded);
  for (const table of ['Node', 'AlertMember', 'AlertIncident', 'AlertSilence'])
    await run(`DELETE FROM "${table}"`);
  const nodes = nodeIds.map((id) => ({
    id,
    ageMs: id === 'd' ? 3_600_000 : 0,
    collectorsFailing: id === 'e' ? 1 : 0,
  }));
  await addNodes(server, nodes, clock.wallMs());
  await write(
    `INSERT INTO "NodeCheck" ("nodeId", "check", pack, state, rank, since, applies, reason, output,
       "isFlapping", "changePercent", epoch, sequence)
     SELECT id, own, 'own', 'ok', 5, now(), true, '', '', false, 0, '', 1
     FROM "Node", unnest('{disk,load}'::text[]) own`,
    `INSERT INTO "NodeCollector" ("nodeId", collector, state, status, "statusAt")
     VALUES ('e', 'redis', 'missing-configuration', '{}', now())`,
    setCheck('b', 'load', CRITICAL),
    setCheck('c', 'disk', `${CRITICAL}, items = '[{"state": "critical"}, {"state": "ok"}]'`),
    ...addAlert(1, 'c', 'check', 'disk'),
    `UPDATE "AlertIncident" SET ack = '{"by": "Ada"}', standing = 'acknowledged'`,
    ...addAlert(2, 'd', 'node', ''),
    `UPDATE "AlertMember" SET hold = ${SILENCED} WHERE "incidentId" = 2`,
  );
});

const setNode = (id: string, columns: string) => `UPDATE "Node" SET ${columns} WHERE id = '${id}'`;

const CHANGES: Record<string, string[]> = {
  'a check fails': [setCheck('a', 'load', CRITICAL)],
  'a check recovers': [setCheck('b', 'load', OK)],
  'another check fails instead': [setCheck('b', 'load', OK), setCheck('b', 'disk', CRITICAL)],
  'another node fails instead': [setCheck('b', 'load', OK), setCheck('a', 'load', CRITICAL)],
  'a check fails again': [setCheck('b', 'load', `since = since + interval '1 minute'`)],
  'an output changes': [setCheck('b', 'load', `output = 'load is 12'`)],
  'a check stops applying': [setCheck('b', 'load', 'applies = false')],
  'a second item of an acknowledged check fails': [
    setCheck('c', 'disk', `items = '[{"state": "critical"}, {"state": "critical"}]'`),
  ],
  'an acknowledgement ends': [`UPDATE "AlertIncident" SET ack = NULL, standing = 'needs-you'`],
  'a silence ends': [`UPDATE "AlertMember" SET hold = NULL`],
  'an alert closes': [`UPDATE "AlertIncident" SET "closedAt" = now() WHERE id = 1`],
  'an alert becomes less severe than its check': [
    `UPDATE "AlertMember" SET severity = 'warning', rank = 1 WHERE "incidentId" = 1`,
  ],
  'a parent fails': [
    `UPDATE "AlertMember" SET hold = '{"by": "unreachable", "parent": "gw", "untilMs": null}'
     WHERE "incidentId" = 2`,
  ],
  'an external alert opens': addAlert(3, 'a', 'external', 'latency'),
  'a check of an offline node alerts': addAlert(3, 'd', 'check', 'load'),
  'peers confirm a failure': [
    setNode('a', `"peerState" = 'dead', "peerConfirmedAt" = "lastReportAt"`),
  ],
  'a device stops responding': [setNode('a', `"deviceState" = 'down'`)],
  'a node is quarantined': [setNode('a', `admission = 'quarantined'`)],
  'a node is renamed': [setNode('b', `name = 'web'`)],
  'a node is removed': [`DELETE FROM "Node" WHERE id = 'a'`],
  'a clock drifts': [setNode('a', '"clockSkewMs" = 60000')],
  'a collector fails': [setNode('a', '"collectorsFailing" = 1')],
  'a collector fails after its set-up': [`UPDATE "NodeCollector" SET state = 'error'`],
  'vitals change': [setNode('a', '"cpuPercent" = 99')],
};

test.each(Object.entries(CHANGES))('the summary is current at once after %s', async (_, change) => {
  const { summary } = server.services;
  const before = await both(summary);
  await write(...change);
  const after = await both(summary);
  expect(after).not.toEqual(before);
  expect(after).toEqual(await both(newSummary()));
});

async function healthOfNodes(): Promise<string[]> {
  const { nodes } = (await server.as(viewer).alerts.summary()).sections;
  return nodes.map(({ state, handling, count }) => `${count} ${state} ${handling ?? ''}`.trim());
}

test('a node that goes silent is counted without any write or event', async () => {
  clock.freeze(STALE_AFTER_MS);
  expect(await healthOfNodes()).toContain('1 healthy');
  clock.freeze(1);
  expect(await healthOfNodes()).toEqual(['4 no-data', '1 down silenced']);
});

test('maintenance shows at once, and ends on time without any write or event', async () => {
  await write(setNode('a', '"collectorsFailing" = 1'));
  expect(await healthOfNodes()).toContain('1 collector-failing');
  const window = { kind: 'maintenance', reason: 'kernel', durationMs: 60_000 } as const;
  await server.as(admin).silences.create({ ...window, matcher: { nodeIds: ['a'] } });
  await run(`UPDATE "Node" SET "lastReportAt" = "lastReportAt" + interval '1 minute'`);
  expect(await healthOfNodes()).toContain('1 collector-failing maintenance');
  clock.freeze(60_000);
  expect(await healthOfNodes()).toContain('1 collector-failing');
});

test.each([/AS fingerprint/, /WITH worst/, /"isAcknowledged"/])(
  'a failure at %s is an error, never the previous summary, and the next read recovers',
  async (statement) => {
    const { summary, after } = interruptedSummary();
    const before = await summary.get();
    await write(setCheck('a', 'load', CRITICAL));
    const busy = new AppError('BUSY', 'not now');
    after(statement, () => Promise.reject(busy));
    await expect(summary.get()).rejects.toBe(busy);
    expect((await summary.get()).checks.critical).toBe(before.checks.critical + 1);
  },
);

test('a brief recovery during a read is not kept as the state before it', async () => {
  const { summary, after } = interruptedSummary();
  let recovery: Promise<void> | undefined;
  after(/AS fingerprint/, async () => {
    recovery = write(setCheck('b', 'load', OK));
    await unlessBlocked(recovery);
  });
  expect((await summary.get()).checks.critical).toBe(2);
  await recovery;
  await write(setCheck('b', 'load', CRITICAL));
  expect((await summary.get()).checks.critical).toBe(2);
});

test('a caller does not share a read that started before its own change', async () => {
  const { summary, after } = interruptedSummary();
  await summary.get();
  let later: ReturnType<typeof summary.get> | undefined;
  after(/AS fingerprint/, async () => {
    const written = write(setCheck('a', 'load', CRITICAL));
    later = written.then(() => summary.get());
    await unlessBlocked(written);
  });
  expect((await summary.get()).checks.critical).toBe(2);
  expect((await later)?.checks.critical).toBe(3);
});

test.each([
  ['health', ['b', 'e']],
  ['name', ['a', 'b']],
  ['cpu', ['a', 'c']],
  ['memory', ['a', 'd']],
  ['disk', ['a', 'e']],
  ['load', ['c', 'd']],
] as const)('a limit by %s selects rows, and changes no problem or total', async (sort, ids) => {
  await write(
    setNode('a', '"cpuPercent" = 1, "memoryPercent" = 1, "diskPercent" = 1'),
    setNode('c', '"cpuPercent" = 1, load1 = 1'),
    setNode('d', '"memoryPercent" = 1, load1 = 1'),
    setNode('e', '"diskPercent" = 1, "clockSkewMs" = 60000'),
  );
  const { nodes } = server.as(viewer);
  const whole = await nodes.overview();
  expect(whole.handled.map(({ nodeId }) => nodeId)).toContain('d');
  expect(await nodes.overview({ sort, limit: 2 })).toEqual({
    ...whole,
    nodes: ids.map((id) => whole.nodes.find((node) => node.id === id)),
    leftOut: 3,
  });
});

test('a large fleet is sorted as a whole, with numbers in natural order', async () => {
  const more = Array.from({ length: 600 }, (_, at) => ({ id: `n${at}`, ageMs: 0, cpuPercent: at }));
  await addNodes(server, more, clock.wallMs());
  await run(setNode('n599', "admission = 'revoked'"));
  const first = async (sort: 'name' | 'cpu', limit: number) =>
    (await server.as(viewer).nodes.overview({ sort, limit })).nodes;
  expect((await first('cpu', 2)).map(({ id, health }) => `${id} ${health.state}`)).toEqual([
    'n598 healthy',
    'n599 revoked',
  ]);
  expect((await first('name', 8)).map(({ id }) => id)).toEqual([...nodeIds, 'n0', 'n1', 'n2']);
});

test('only approved agents that have reported are counted as agents', async () => {
  const others = [{ id: 'new' }, { id: 'waiting', ageMs: 0, admission: 'pending' as const }];
  await addNodes(server, others, clock.wallMs());
  const agents = async () => (await server.as(viewer).nodes.overview({ limit: 1 })).agents;
  expect(await agents()).toBe(5);
  await run(setNode('a', `"deviceState" = 'live'`));
  expect(await agents()).toBe(4);
});

test('every role gets the same summary, and a kept one still needs a sign-in', async () => {
  expect(await server.as(viewer).nodes.overview()).toEqual(await server.as(admin).nodes.overview());
  for (const read of [(api) => api.nodes.overview(), (api) => api.alerts.summary()])
    await expect(read(server.as(undefined))).rejects.toMatchObject({ code: 'UNAUTHORIZED' });
});

test('budget: database work per Overview, after a change of state and after a mere report', async () => {
  const { browser } = await signedIn(server, 'Grace', 'admin');
  const query = overviewQueryOf({ display: 'clean', by: 'table', sort: 'health' });
  /** The session, the layout and the page of an admin who has not dismissed the checklist. */
  const load = async () => {
    const actor = await server.services.auth.actorOf(new Headers({ cookie: browser.cookie }), '');
    const api = server.as(actor?.user);
    await Promise.all([loadOverview(api, query, true), api.demo.show(), api.alerts.summary()]);
  };
  const measure = async () => {
    const changed = await databaseWorkOf(load);
    await write(
      `UPDATE "Node" SET "cpuPercent" = 5, "lastReportAt" = "lastReportAt" + interval '1 second'`,
      `UPDATE "NodeCheck" SET output = 'a new value'`,
    );
    return { changed, unchanged: await databaseWorkOf(load) };
  };
  const budget = {
    changed: { statements: 36, waits: 4 },
    unchanged: { statements: 27, waits: 4 },
  };
  await run('DELETE FROM "TimelineEntry"');
  expect(await measure()).toMatchObject(budget);
  const more = Array.from({ length: 480 }, (_, at) => ({ id: `n${at}`, ageMs: 0 }));
  await addNodes(server, more, clock.wallMs());
  const large = await measure();
  expect(large).toMatchObject(budget);
  // Healthy nodes outside the table are not read.
  expect(large.unchanged.rows).toBeLessThan(40);
  const silent = Array.from({ length: 300 }, (_, at) => ({ id: `s${at}`, ageMs: 60_000 }));
  await addNodes(server, silent, clock.wallMs());
  // Silent nodes now fill the list, so the statement for failing collectors does not run.
  expect(await measure()).toMatchObject({
    changed: { ...budget.changed, statements: 35 },
    unchanged: { ...budget.unchanged, statements: 26 },
  });
});

test('attention can list the problems of nodes and checks, whether handled or not', async () => {
  await write(
    setCheck('a', 'disk', CRITICAL),
    setCheck('b', 'load', `state = 'warning', rank = 1`),
  );
  const listed = async () =>
    (await server.as(viewer).nodes.overview({ attention: 'nodes' })).attention;
  const others = [
    { kind: 'check-critical', check: 'disk', nodes: 2 },
    { kind: 'check-warning', check: 'load', nodes: 1 },
    { kind: 'collectors-failing', nodeId: 'e' },
  ];
  expect(await listed()).toMatchObject([{ kind: 'node-stale', nodeId: 'd' }, ...others]);
  await server.as(admin).silences.create({
    kind: 'maintenance',
    matcher: { nodeIds: ['d'] },
    reason: 'Move',
    startsMs: clock.wallMs(),
    durationMs: 3_600_000,
  });
  await write('DELETE FROM "AlertMember" WHERE "incidentId" = 2');
  expect(await listed()).toMatchObject(others);
});
