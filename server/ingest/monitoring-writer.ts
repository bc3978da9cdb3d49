import type { Log } from '@/common/base/log';
import { ALL_KEYS, type DocumentKind } from '@/common/protocol/node-document';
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

/** The number of statements does not depend on the number of reports, except for evidence. */
export function createMonitoringWriter(deps: MonitoringWriterDeps): WriteMonitoring {
  return async (sql, arrivals) => {
    const withList = await writeDocuments(deps, sql, arrivals);
    const withChecks = arrivals.filter(({ report }) => report.checks.length > 0);
    const toCount = new Set([...withList, ...withChecks.map(({ origin }) => origin.nodeId)]);
    await addRuleEvents(
      sql,
      ...arrivals.map(({ origin, report }) => ({
        nodeId: origin.nodeId,
        events: report.ruleEvents,
      })),
    );
    for (const { origin, report } of arrivals)
      await addEvidence(sql, origin.nodeId, report.checkEvidence);
    await saveStatuses(
      sql,
      arrivals.map(({ origin, report }) => ({ origin, statuses: report.checks })),
    );
    if (toCount.size > 0) await refreshCheckCounts(sql, [...toCount]);
    await addCheckEvents(
      sql,
      arrivals.map(({ origin, report }) => ({ nodeId: origin.nodeId, events: report.checkEvents })),
    );
  };
}

/** @returns the nodes that reported their check list, which may have removed checks */
async function writeDocuments(
  { documents: store, log }: MonitoringWriterDeps,
  sql: Sql,
  arrivals: readonly Arrival[],
): Promise<readonly string[]> {
  const reports = arrivals.map(({ origin, report }) => {
    const { valid, illFormed } = readReported(report.documents);
    if (illFormed > 0)
      log.warn('invalid documents', { nodeId: origin.nodeId, documents: illFormed });
    return { origin, documents: valid };
  });
  const keysOf = (wanted: DocumentKind) =>
    reports.flatMap(({ origin: { nodeId }, documents }) => {
      const keys = documents.filter(({ kind }) => kind === wanted).map(({ key }) => key);
      return keys.length === 0 ? [] : [{ nodeId, keys }];
    });
  await store.save(sql, reports);
  await saveMemberOf(sql, ...keysOf('groups').map(({ nodeId }) => nodeId));
  await saveRules(sql, keysOf('rules'));
  return keysOf('check').flatMap(({ nodeId, keys }) => (keys.includes(ALL_KEYS) ? [nodeId] : []));
}
