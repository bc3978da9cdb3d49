import type { Log } from '@/common/base/log';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Report } from '@/common/protocol/report';
import { addEvidence } from '@/server/alerting/incidents/evidence-store';
import { saveRules } from '@/server/compliance/node-rule-store';
import { addRuleEvents } from '@/server/compliance/rule-event-store';
import type { Sql } from '@/server/db/database';
import type { DocumentStore } from '@/server/fleet/nodes/document-store';
import { saveMemberOf } from '@/server/fleet/nodes/node-group-store';
import { readReported } from '@/server/fleet/nodes/reported-document';
import { addCheckEvents } from '@/server/monitoring/checks/check-event-store';
import { refreshCheckCounts, saveStatuses } from '@/server/monitoring/checks/check-status-store';
import type { Origin } from '@/server/platform/report-origin';

export interface MonitoringWriterDeps {
  readonly documents: Pick<DocumentStore, 'save'>;
  readonly log: Log;
}

export interface Arrival {
  readonly origin: Origin;
  readonly report: Report;
}

/**
 * Writes reported documents, checks and groups in the caller's transaction. It accepts at most one
 * report per node.
 */
export type WriteMonitoring = (sql: Sql, arrivals: readonly Arrival[]) => Promise<void>;

/** Checks are batched, because they change on hundreds of nodes at once. Configuration is not. */
export function createMonitoringWriter(deps: MonitoringWriterDeps): WriteMonitoring {
  return async (sql, arrivals) => {
    const toCount: string[] = [];
    for (const arrival of arrivals) {
      const hasList = await writeSetUp(deps, sql, arrival);
      if (hasList || arrival.report.checks.length > 0) toCount.push(arrival.origin.nodeId);
    }
    await saveStatuses(
      sql,
      arrivals.map(({ origin, report }) => ({ origin, statuses: report.checks })),
    );
    if (toCount.length > 0) await refreshCheckCounts(sql, toCount);
    await addCheckEvents(
      sql,
      arrivals.map(({ origin, report }) => ({ nodeId: origin.nodeId, events: report.checkEvents })),
    );
  };
}

/** @returns whether the node reported its check list, which may have removed checks */
async function writeSetUp(
  { documents, log }: MonitoringWriterDeps,
  sql: Sql,
  { origin, report }: Arrival,
): Promise<boolean> {
  const { nodeId } = origin;
  const { valid, illFormed } = readReported(report.documents);
  if (illFormed > 0) log.warn('invalid documents', { nodeId, documents: illFormed });
  await documents.save(sql, origin, valid);
  if (valid.some(({ kind }) => kind === 'groups')) await saveMemberOf(sql, nodeId);
  if (valid.some(({ kind }) => kind === 'rules')) await saveRules(sql, nodeId);
  await addRuleEvents(sql, nodeId, report.ruleEvents);
  await addEvidence(sql, nodeId, report.checkEvidence);
  return valid.some(({ kind, key }) => kind === 'check' && key === ALL_KEYS);
}
