import { afterAll, beforeAll, expect, test } from 'vitest';
import { DAY_MS } from '@/common/base/duration';
import type { ComplianceState } from '@/common/compliance/compliance';
import type { ReportedRule, ReportedRuleEvent } from '@/common/compliance/reported-rules';
import { createDocumentStore } from '@/server/fleet/nodes/document-store';
import { createMonitoringWriter } from '@/server/ingest/monitoring-writer';
import { EMPTY_REPORT } from '../../support/empty-report';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';
import { startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';

const clock = new FakeClock(Date.now());
const NOW_MS = clock.wallMs();
const BACKENDS = 'shop.generators.backends';
const MANY = Array.from({ length: 13 }, (_, at) => `web-${at + 10}`);
let server: TestServer;
let sequence = 0;

async function report(
  nodeId: string,
  id: string,
  fields: Partial<ReportedRule> & { state: ComplianceState },
  ruleEvents: ReportedRuleEvent[] = [],
): Promise<void> {
  const rule = { name: id.split('.').at(-1), type: 'generator', why: '', reason: '', ...fields };
  const json = JSON.stringify({
    ...{ id, pack: 'shop', level: 'local', path: '/packs/shop/x.yaml', summary: 'Backends.' },
    ...{ mode: 'enforce', intervalMs: 5_000 },
    rules: [{ ...rule, sinceMs: NOW_MS, differences: [] }],
  });
  const documents = createDocumentStore(server.database);
  const write = createMonitoringWriter({ documents, log: new QuietLog() });
  const origin = { nodeId, atMs: NOW_MS, epoch: 'run', currentEpoch: 'run', sequence: ++sequence };
  const sent = { ...EMPTY_REPORT, documents: [{ kind: 'rules', key: id, json } as const] };
  await server.database.transaction((sql) =>
    write(sql, [{ origin, report: { ...sent, ruleEvents } }]),
  );
}

function event(agoMs: number, ...changes: string[]): ReportedRuleEvent {
  const about = { rules: BACKENDS, rule: 'backends', text: '' };
  return { ...about, atMs: NOW_MS - agoMs, from: 'compliant', to: 'fixed', changes };
}

beforeAll(async () => {
  server = await startTestServer({ clock });
  const live = ['lb-1', 'lb-2', 'db-1', ...MANY].map((id) => ({ id, ageMs: 1_000 }));
  await addNodes(server, [...live, { id: 'lb-3', ageMs: DAY_MS }], NOW_MS);
  const target = '/etc/haproxy/haproxy.cfg';
  await report('lb-1', BACKENDS, { state: 'compliant', target }, [event(9_000, 'old'), event(1)]);
  await report('lb-2', BACKENDS, { state: 'error', target }, [event(5_000, 'new')]);
  await report('lb-3', BACKENDS, { state: 'compliant' });
  await report('db-1', BACKENDS, { state: 'not-eligible', target: '/unused' });
  await report('db-1', 'shop.generators', { state: 'drifted', type: 'motd' });
  for (const id of MANY) await report(id, 'shop.generators.about', { state: 'compliant' });
});
afterAll(() => server[Symbol.asyncDispose]());

test('a generator has its path, its nodes worst first, and its last write', async () => {
  const [first] = await server.as(viewer).compliance.generators();
  expect(first).toMatchObject({
    ...{ rules: BACKENDS, rule: 'backends', summary: 'Backends.' },
    targets: ['/etc/haproxy/haproxy.cfg'],
    counts: { error: 1, 'no-report': 1, compliant: 1, 'not-eligible': 1, drifted: 0 },
    nodes: [
      { nodeId: 'lb-2', status: 'error' },
      { nodeId: 'lb-3', status: 'no-report' },
      { nodeId: 'lb-1', status: 'compliant' },
    ],
    lastChange: { nodeName: 'lb-2', atMs: NOW_MS - 5_000, changes: ['new'] },
  });
});

test('the generators of older agents are listed without a path, and rules are not', async () => {
  const [, ...others] = await server.as(viewer).compliance.generators();
  expect(others).toMatchObject([
    { rules: 'shop.generators.about', targets: [], counts: { compliant: 13 }, lastChange: null },
  ]);
  expect(others[0]?.nodes.map(({ nodeName }) => nodeName)).toEqual(MANY.slice(0, 12));
});
