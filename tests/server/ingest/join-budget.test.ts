import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Report } from '@/common/protocol/report';
import { packFrame } from '@/common/protocol/sample-frame';
import { PgliteEngine } from '@/server/db/pglite-engine';
import { createMemberRecorder } from '@/server/fleet/membership/member-event-store';
import { createDocumentStore } from '@/server/fleet/nodes/document-store';
import type { CheckedReport } from '@/server/ingest/checked-report';
import { createMonitoringWriter } from '@/server/ingest/monitoring-writer';
import { createReportWriter } from '@/server/ingest/report-writer';
import { noVitals } from '@/server/ingest/vitals';
import { createCollectorStore } from '@/server/monitoring/collectors/collector-store';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { SimulatedLink } from '../../bench/fleet/simulated-link';
import { EMPTY_REPORT } from '../../support/empty-report';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';
import { onPostgres } from '../../support/test-postgres';
import { startTestServer, type TestServer } from '../../support/test-server';
import {
  changeOf,
  checkDocument,
  dashboardDocument,
  groupsDocument,
  packDocument,
  rulesDocument,
  standingOf,
  withKeys,
} from '../monitoring/reported';
import { seriesOf, statusOf } from './test-agent';

// Raise a budget only with a reason: each statement is a round trip for every node of a fleet.
/** Includes the alert configuration and the unmerged fallback logs, which nodes that join together read once. */
const SESSION_STATEMENTS_MAX = 42;
const FIRST_REPORT_STATEMENTS_MAX = 19;

const clock = new FakeClock(Date.now());
const NAMES = Array.from({ length: 20 }, (_, index) => `p${index}`);
const CHECKS = NAMES.map((name) => `${name}.health`);
const SLOTS = NAMES.map((_, slot) => slot);

/** Has every section that a default agent sends as it starts. */
const FIRST_REPORT: Report = {
  ...EMPTY_REPORT,
  atMs: clock.wallMs(),
  statuses: NAMES.map((name) => statusOf(name)),
  facts: [{ collector: 'system', json: '{"kernel":"6.1"}' }],
  events: [{ kind: 'agent-started', atMs: 1_000, text: 'started' }],
  documents: [
    ...withKeys(CHECKS.map((id) => checkDocument(id))),
    ...withKeys(NAMES.map((name) => packDocument(name))),
    ...withKeys(NAMES.map((name) => dashboardDocument(name))),
    ...withKeys([rulesDocument('site.files', NAMES)]),
    groupsDocument({ group: 'linux' }),
  ],
  checks: CHECKS.map((id) => standingOf(id)),
  checkEvents: CHECKS.map((id) => changeOf(id, 'pending', 'ok')),
  ruleEvents: NAMES.map((rule) => ({
    ...{ rules: 'site.files', rule, atMs: 1_000, from: 'compliant', to: 'drifted' },
    ...{ text: '', changes: [] },
  })),
};

describe.skipIf(onPostgres)('a new node', () => {
  let server: TestServer;
  let nodes = 0;
  beforeAll(async () => {
    server = await startTestServer({ clock });
    await join(await enrol());
  });
  afterAll(() => server[Symbol.asyncDispose]());

  async function enrol(): Promise<SimulatedLink> {
    nodes += 1;
    const hostname = `node-${nodes}`;
    const link = new SimulatedLink(hostname);
    await server.services.nodes.enrol({ id: link.nodeId, hostname, publicKey: link.publicKey });
    return link;
  }

  /** Opens a session, applies its configuration and announces its series. */
  async function join(link: SimulatedLink): Promise<void> {
    const connection = await link.open({ url: server.url, serverKey: server.fingerprint });
    const self = { mayRelay: false, addresses: [], isLone: true };
    await Promise.all([
      new Promise((resolve) => connection.desired(resolve)),
      new Promise((resolve) => connection.enforcement(resolve)),
      new Promise((resolve) => connection.alerts(resolve)),
      new Promise((resolve) => connection.zones(self, resolve)),
      new Promise((resolve) => connection.packs(resolve)),
    ]);
    await connection.confirmZones({ held: [], self });
    await connection.reportAppliedPacks({ scopes: [] });
    const series = NAMES.map((name, slot) => ({ slot, ...seriesOf(`${name}.value`) }));
    await connection.announce({ epoch: link.epoch, series });
    await link.report([packFrame(clock.wallMs(), SLOTS, SLOTS)], clock.wallMs());
    link.close();
  }

  async function statementsOf(work: () => Promise<unknown>): Promise<string[]> {
    using ask = vi.spyOn(PgliteEngine.prototype, 'ask');
    await work();
    return ask.mock.calls.map(([request]) => ('text' in request ? request.text.slice(0, 80) : ''));
  }

  async function firstReportsOf(count: number): Promise<string[]> {
    const { database } = server;
    const entries = createTimelineStore(database);
    const documents = createDocumentStore(database);
    const writer = createReportWriter({
      entries,
      collectors: createCollectorStore(database),
      writeMonitoring: createMonitoringWriter({ documents, log: new QuietLog() }),
      recordMembers: createMemberRecorder(entries),
    });
    const batch: CheckedReport[] = [];
    while (batch.length < count) {
      const { nodeId, epoch } = await enrol();
      const report = { ...FIRST_REPORT, epoch };
      batch.push({ nodeId, report, currentEpoch: epoch, vitals: noVitals() } as CheckedReport);
    }
    return database.transaction((sql) =>
      statementsOf(() => writer.write(sql, batch, clock.wallMs())),
    );
  }

  test('opens its session and creates its series within the statement budget', async () => {
    const link = await enrol();
    const statements = await statementsOf(() => join(link));
    expect(statements.length, statements.join('\n')).toBeLessThanOrEqual(SESSION_STATEMENTS_MAX);
  });

  test('shares the statements of its first report with the other nodes of its batch', async () => {
    await firstReportsOf(1);
    const statements = await firstReportsOf(1);
    expect(statements.length, statements.join('\n')).toBeLessThanOrEqual(
      FIRST_REPORT_STATEMENTS_MAX,
    );
    expect(await firstReportsOf(8)).toEqual(statements);
  });

  test('stores no copy of definitions that another node has', async () => {
    await firstReportsOf(2);
    const { prisma } = server.database;
    const copies = { kind: { in: ['check', 'pack', 'dashboard'] }, key: { not: '*' } };
    expect(await prisma.nodeDocument.count({ where: copies })).toBe(0);
    expect(await prisma.sharedDocument.count()).toBe(3 * NAMES.length);
  });
});
