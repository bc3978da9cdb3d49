import { afterAll, beforeAll, expect, test } from 'vitest';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@/common/base/duration';
import { formatExact } from '@/common/base/format';
import { scoreOf } from '@/common/compliance/compliance-view';
import { collectEvidence, type EvidenceQuery } from '@/common/compliance/evidence';
import { evidenceText } from '@/common/compliance/export/evidence-formats';
import { evidenceReport } from '@/common/compliance/export/evidence-report';
import { SNAPSHOT_RETENTION_MS } from '@/common/fleet/node-snapshot';
import { addWaiver } from '@/server/compliance/waiver-store';
import { startSnapshotRecorder } from '@/server/history/snapshot-recorder';
import { HELD } from '@/server/platform/jobs/claims';
import { createBus } from '@/server/platform/live/bus';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';
import { startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';
import { report, rulesDocument } from './reported';

const clock = new FakeClock(Math.floor(Date.now() / 1_000) * 1_000);
const NOW_MS = clock.wallMs();
const THEN_MS = NOW_MS - 10 * DAY_MS;
const HOSTILE = '=cmd|"x", <script>alert(1)</script>';
let server: TestServer;

const evidence = (query: EvidenceQuery = {}) =>
  collectEvidence(query, (page) => server.as(viewer).compliance.evidence(page));

async function resultsOf(query: EvidenceQuery = {}): Promise<string[]> {
  const { results } = evidenceReport(await evidence(query));
  return results.map(({ nodeId, rule, result }) => `${nodeId} ${rule} ${result}`).sort();
}

beforeAll(async () => {
  server = await startTestServer({ clock });
  const { database } = server;
  const nodes = [
    { id: 'a', ageMs: 0, groups: ['web'] },
    { id: 'b', ageMs: 0, name: HOSTILE },
    { id: 'silent', ageMs: DAY_MS },
    { id: 'empty', ageMs: 0 },
    { id: 'held', ageMs: 0, admission: 'quarantined' },
    { id: 'gone', ageMs: 0, admission: 'revoked' },
  ] as const;
  await addNodes(server, nodes, NOW_MS);
  for (const id of ['a', 'silent', 'held', 'gone'])
    await report(server, id, [rulesDocument('site.files', { passwd: 'compliant' })]);
  const event = { rules: 'site.files', rule: 'passwd', from: 'compliant', to: 'drifted' } as const;
  await report(
    server,
    'b',
    [
      rulesDocument('site.files', { passwd: 'drifted', shadow: 'drifted' }),
      rulesDocument('site.generators.motd', { motd: 'error' }),
    ],
    [{ ...event, atMs: THEN_MS - HOUR_MS, text: 'it was 777', changes: [] }],
  );
  const then = new FakeClock(THEN_MS);
  const recorder = startSnapshotRecorder({
    entries: createTimelineStore(database),
    bus: createBus(),
    database,
    clock: then,
    log: new QuietLog(),
    claim: HELD,
  });
  await recorder.wake();
  await recorder.stop();
  await database.prisma.nodeEvent.createMany({
    data: [
      ...['a', 'b', 'silent'].map((nodeId) => ({ nodeId, at: new Date(THEN_MS), state: 'live' })),
      { nodeId: 'a', at: new Date(THEN_MS + DAY_MS), state: 'unwatched' },
    ],
  });
  await report(server, 'a', [rulesDocument('site.files', { passwd: 'drifted' })]);
  await addWaiver(database, {
    ...{ id: 'w', rules: 'site.files', rule: 'shadow', nodeId: 'b', group: '' },
    ...{ reason: HOSTILE, owner: '@ops', createdBy: 'Ada' },
    ...{ createdMs: NOW_MS - HOUR_MS, expiresMs: NOW_MS + DAY_MS },
  });
});
afterAll(() => server[Symbol.asyncDispose]());

test('the export has the score of the page, and lists every node without a report', async () => {
  expect(await resultsOf()).toEqual([
    'a passwd failing',
    'b passwd failing',
    'b shadow waived',
    'silent passwd no-report',
  ]);
  const { score, nodes } = evidenceReport(await evidence());
  const page = scoreOf((await server.as(viewer).compliance.overview({ rulesOnly: true })).counts);
  expect(score).toEqual({ percent: 0, passed: page.kept, counted: page.counted });
  expect(nodes.flatMap(({ nodeId, missing }) => (missing ? `${nodeId} ${missing}` : []))).toEqual([
    'empty no-results',
    'held quarantined',
    'silent not-reporting',
  ]);
  expect(evidenceText(await evidence(), 'csv')).toMatch(/,empty,empty,.*,no-report,/);
});

test('generators are left out only on request, and a group selects its members', async () => {
  const { compliance, history } = server.as(viewer);
  const errors = async (rulesOnly: boolean) => [
    (await compliance.overview({ rulesOnly })).counts.error,
    (await compliance.groups({ by: 'pack', rulesOnly }))[0]?.counts.error,
    (await compliance.matrix({ rulesOnly })).rows.filter(({ rule }) => rule === 'motd').length,
    (await history.compliance({ atMs: THEN_MS + MINUTE_MS, rulesOnly })).counts.error,
  ];
  expect([await errors(false), await errors(true)]).toEqual([
    [1, 1, 1, 1],
    [0, 0, 0, 0],
  ]);
  expect((await compliance.overview()).counts.error).toBe(1);
  expect((await compliance.overview({ group: 'web' })).rows).toMatchObject([
    { counts: { drifted: 1 } },
  ]);
  expect((await compliance.matrix({ group: 'web' })).nodes).toEqual([{ id: 'a', name: 'a' }]);
  expect(await resultsOf({ group: 'web' })).toEqual(['a passwd failing']);
  await expect(evidence({ group: 'wbe' })).rejects.toThrow('Group wbe had no members');
});

test('a past export has the results and waivers of that time, and the stored evidence', async () => {
  const atMs = THEN_MS + HOUR_MS;
  expect(await resultsOf({ atMs })).toEqual([
    'a passwd compliant',
    'b passwd failing',
    'b shadow failing',
    'silent passwd compliant',
  ]);
  const csv = evidenceText(await evidence({ atMs }), 'csv');
  expect(csv).toContain(`passwd,failing,${new Date(THEN_MS - HOUR_MS).toISOString()},it was 777`);
  expect(csv).toContain('shadow,failing,,The evidence is no longer stored.');
});

test('a time without a running server is not compliant', async () => {
  expect(await resultsOf({ atMs: THEN_MS + 2 * DAY_MS })).toContain('a passwd no-report');
});

test.each([THEN_MS - 1, NOW_MS + MINUTE_MS])('time %d is outside the history', async (atMs) => {
  await expect(evidence({ atMs })).rejects.toThrow(
    `Choose a time from ${formatExact(THEN_MS, 'UTC')}`,
  );
});

test('a snapshot that outlived the retention is not used', async () => {
  const atMs = NOW_MS - SNAPSHOT_RETENTION_MS - DAY_MS;
  const at = new Date(atMs - DAY_MS);
  await server.database.prisma.nodePast.create({
    data: { nodeId: 'a', part: 'node', at, wholeAt: at, changes: '{"admission":"active"}' },
  });
  await expect(evidence({ atMs })).rejects.toThrow('No results are recorded');
});

test('text from users and nodes stays text, and rule versions are left out', async () => {
  const found = await evidence();
  const [csv, html, json] = (['csv', 'html', 'json'] as const).map((format) =>
    evidenceText(found, format),
  );
  expect(csv).toContain(`,'@ops,"'=cmd|""x"", <script>`);
  expect(csv).not.toMatch(/(?:^|,)"?[=@]/m);
  expect(html).toContain('&lt;script&gt;');
  expect(html).not.toContain('<script');
  expect(JSON.parse(json ?? '').waivers).toMatchObject([{ reason: HOSTILE, scope: HOSTILE }]);
  expect(`${csv}${html}${json}`).not.toContain('0123456789ab');
});

test('a CSV file with accents starts with a byte order mark, and an ASCII one does not', async () => {
  const found = await evidence();
  const renamed = JSON.parse(JSON.stringify(found).replaceAll('"silent"', '"hôte"'));
  expect(evidenceText(renamed, 'csv')).toMatch(/^\ufeffas_of,/);
  expect(evidenceText(found, 'csv')).toMatch(/^as_of,/);
});

test('a fleet of several pages is exported completely', async () => {
  const ids = Array.from({ length: 194 }, (_, at) => `many-${at}`);
  await addNodes(
    server,
    ids.map((id) => ({ id, groups: ['many'] })),
    NOW_MS,
  );
  const { nodes } = await evidence({ group: 'many' });
  expect(nodes.map(({ id }) => id).sort()).toEqual(ids.sort());
});
