import type { ComplianceState } from '@/common/compliance/compliance';
import type { ReportedRuleEvent } from '@/common/compliance/reported-rules';
import type { NodeDocument } from '@/common/protocol/node-document';
import { createDocumentStore } from '@/server/fleet/nodes/document-store';
import { createMonitoringWriter } from '@/server/ingest/monitoring-writer';
import { EMPTY_REPORT } from '../../support/empty-report';
import { QuietLog } from '../../support/quiet-log';
import type { TestServer } from '../../support/test-server';

let sequence = 0;

/** Ingests a node's documents and rule events. */
export async function report(
  { database, services }: TestServer,
  nodeId: string,
  documents: NodeDocument[],
  ruleEvents: ReportedRuleEvent[] = [],
): Promise<void> {
  const write = createMonitoringWriter({
    documents: createDocumentStore(database),
    log: new QuietLog(),
  });
  const atMs = services.clock.wallMs();
  const origin = { nodeId, atMs, epoch: 'run', currentEpoch: 'run', sequence: ++sequence };
  await database.transaction((sql) =>
    write(sql, [{ origin, report: { ...EMPTY_REPORT, documents, ruleEvents } }]),
  );
}

export function rulesDocument(
  id: string,
  states: Readonly<Record<string, ComplianceState>>,
): NodeDocument {
  const rules = Object.entries(states).map(([name, state]) => ({
    ...{
      name,
      type: 'file-rights',
      version: '0123456789ab',
      why: '',
      state,
      sinceMs: 1_000,
      reason: '',
    },
    differences: state === 'drifted' ? [{ what: 'mode', expected: '644', found: '666' }] : [],
  }));
  const file = { id, pack: 'site', level: 'local', path: '/x.yaml', summary: '', mode: 'audit' };
  return { kind: 'rules', key: id, json: JSON.stringify({ ...file, intervalMs: 60_000, rules }) };
}
