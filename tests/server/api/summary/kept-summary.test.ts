import { AsyncLocalStorage } from 'node:async_hooks';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { loadOverview } from '@/app/(dashboard)/_components/load-overview';
import { AppError } from '@/common/base/errors';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import { createSummaryService } from '@/server/api/summary/summary-service';
import type { Sql } from '@/server/db/database';
import { refreshCheckCounts } from '@/server/monitoring/checks/check-status-store';
import { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import { FakeClock } from '../../../support/fake-clock';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { addNodes } from '../../fleet/nodes/fleet';

const clock = new FakeClock(Date.now());
let server: TestServer;
const run = (text: string) => server.database.query(text);
const nodeIds = ['a', 'b', 'c', 'd', 'e'];

/** A summary that has kept nothing, as after a restart. */
function newSummary(database: Sql = server.database) {
  const deployedMonitors = new DeployedMonitors(database);
  return createSummaryService({ ...server.services, database, deployedMonitors });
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

test('a failed refresh is an error, never the previous summary, and the next one recovers', async () => {
  const query = vi.fn(server.database.query);
  const summary = newSummary({ query });
  const before = await summary.get();
  await write(setCheck('a', 'load', CRITICAL));
  const busy = new AppError('BUSY', 'not now');
  query.mockRejectedValueOnce(busy);
  await expect(summary.get()).rejects.toBe(busy);
  // The fingerprint succeeds, and the aggregation fails.
  query.mockImplementationOnce(server.database.query).mockRejectedValueOnce(busy);
  await expect(summary.get()).rejects.toBe(busy);
  expect((await summary.get()).checks.critical).toBe(before.checks.critical + 1);
});

test('a summary that was read during a brief recovery is not kept', async () => {
  const query = vi.fn(server.database.query);
  const summary = newSummary({ query });
  query.mockImplementationOnce(async (text, values) => {
    const fingerprint = await server.database.query(text, values);
    await write(setCheck('b', 'load', OK));
    return fingerprint;
  });
  expect((await summary.get()).checks.critical).toBe(1);
  await write(setCheck('b', 'load', CRITICAL));
  expect((await summary.get()).checks.critical).toBe(2);
});

test('a caller does not share a read that started before its own change', async () => {
  const query = vi.fn(server.database.query);
  const summary = newSummary({ query });
  await summary.get();
  let later: ReturnType<typeof summary.get> | undefined;
  query.mockImplementationOnce(async (text, values) => {
    const fingerprint = await server.database.query(text, values);
    await write(setCheck('a', 'load', CRITICAL));
    later = summary.get();
    return fingerprint;
  });
  expect((await summary.get()).checks.critical).toBe(2);
  expect((await later)?.checks.critical).toBe(3);
});

test('every role gets the same summary, and a kept one still needs a sign-in', async () => {
  expect(await server.as(viewer).nodes.overview()).toEqual(await server.as(admin).nodes.overview());
  for (const read of [(api) => api.nodes.overview(), (api) => api.alerts.summary()])
    await expect(read(server.as(undefined))).rejects.toMatchObject({ code: 'UNAUTHORIZED' });
});

/** Loads the page and its layout for an admin who has not dismissed the checklist. */
async function statementsOfOverview(): Promise<number> {
  const api = server.as(admin);
  const page = new AsyncLocalStorage<string[]>();
  const statements: string[] = [];
  const { query } = server.database;
  const spy = vi.spyOn(server.database, 'query').mockImplementation((text, values) => {
    page.getStore()?.push(text);
    return query(text, values);
  });
  await page.run(statements, () =>
    Promise.all([loadOverview(api, true), api.demo.show(), api.alerts.summary()]),
  );
  spy.mockRestore();
  return statements.length;
}

test('budget: SQL statements per Overview, after a change of state and after a mere report', async () => {
  const budget = { changed: 34, unchanged: 23 };
  const measure = async () => {
    const changed = await statementsOfOverview();
    await write(
      `UPDATE "Node" SET "cpuPercent" = 5, "lastReportAt" = "lastReportAt" + interval '1 second'`,
      `UPDATE "NodeCheck" SET output = 'a new value'`,
    );
    return { changed, unchanged: await statementsOfOverview() };
  };
  expect(await measure()).toEqual(budget);
  const more = Array.from({ length: 600 }, (_, at) => ({ id: `n${at}`, ageMs: (at % 2) * 60_000 }));
  await addNodes(server, more, clock.wallMs());
  expect(await measure()).toEqual(budget);
});
